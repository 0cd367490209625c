from contextlib import closing

from shop.base import ShopService
from shop.model import Order
from zato.server.service import Service


class Count(Service):
    input = "key"

    def handle(self):
        self.kvdb.conn.incr(self.request.input.key)


class Sweep(ShopService):
    def handle(self):
        assert self.channel.type == "scheduler"
        with closing(self.session()) as session:
            unpaid = session.query(Order).filter_by(is_paid=False).limit(self.request.payload["limit"]).all()
        self.kvdb.conn.set("swept", f"{self.user_config.shop.money.currency} {len(unpaid)}")


class Stats(Service):
    def handle(self):
        self.response.payload = {key: self.kvdb.conn.get(key) for key in ("created", "swept", "resent")}


class Relay(Service):
    def handle(self):
        headers = {name[5:].replace("_", "-"): value for name, value in self.wsgi_environ.items() if name.startswith("HTTP_")}
        headers["Content-Length"] = self.wsgi_environ.get("CONTENT_LENGTH")
        response = self.out.rest["CRM/customers"].conn.post(self.cid, self.request.raw_request, {"id": 9, "x": 1}, headers=headers)
        self.response.payload = response.text


class Raw(Service):
    def handle(self):
        parts = self.request.raw_request.hex(), self.wsgi_environ.get("HTTP_AUTHORIZATION"), self.request.http.POST.get("a")
        self.response.payload = " ".join(map(str, parts))
        if "fail" in self.request.http.GET:
            if self.kvdb.conn.setnx("failed", 1):
                raise RuntimeError("the first attempt fails")
            self.kvdb.conn.set("resent", self.response.payload)


class Mail(Service):
    """Uses API that is not supported."""

    class SimpleIO:
        input_required = ("to",)

    def handle(self):
        recipient = self.request.input.to
        self.logger.info("sending to %s", recipient)
        self.sms.twilio.get("default").conn.send(recipient)
