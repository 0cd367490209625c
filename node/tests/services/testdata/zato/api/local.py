"""Services that need a real node, but no other server. Each check responds with ok."""

from zato.common.exception import BadRequest
from zato.common.soap.common import SOAPFault
from zato.common.soap.message import SOAPMessage
from zato.server.service import Service


class Check(Service):
    name = "api.check"

    def handle(self):
        self.response.payload = getattr(self, "check_" + self.request.http.params.name)() or "ok"

    def check_kvdb(self):
        k = self.redis
        k.set("a", 1, ex=3600), k.set("b", 1), k.lpush("l", "x", 1, "x", "é", "x")
        assert 3000 < k.ttl("a") <= 3600 and (k.ttl("b"), k.ttl("c")) == (-1, -2)
        assert (k.hsetnx("h", "f", 1), k.hsetnx("h", "f", 2), k.hget("h", "f")) == (1, 0, "1")
        assert (k.lrem("l", -1, "x"), k.lrange("l", 0, -1)) == (1, ["x", "é", "x", "1"])
        assert (k.lrem("l", "x"), k.lrem("l", 0, "é"), k.lrem("l", 1, 1), k.llen("l")) == (2, 1, 1, 0)

    def check_hash(self):
        hashed = self.crypto.hash_secret("a")
        assert hashed.startswith("$pbkdf2-sha512$120000$") and self.crypto.verify_hash(b"a", hashed)

    def check_channel(self):
        return [self.channel.security.type, self.channel.data_format, self.time.now("ZZ"), self.time.utcnow("ZZ")]

    def check_rest(self):
        assert self.rest.My_Price.get().data == "12.50" and self.rest["JSON price"].get().data == 12.5
        try:
            assert self.rest.get("http://" + self.wsgi_environ["HTTP_HOST"] + "/price").text == "12.5"
        except RuntimeError as error:
            assert "requires the requests library" in str(error)

    def unused(self):
        self.rest.get("http://127.0.0.1/"), self.rest["$NAME"]

    def check_invoke(self):
        assert self.invoke("other.raw", {"id": 7}) == {"id": 7} and self.invoke("helpers.echo", [1]) == [1]

    def check_soap(self):
        order = SOAPMessage()
        order.namespace, order["ref"], order.items.sku, order.quantity = "urn:stock", "r1", ["lamp", "<desk>"], 2
        response = self.soap["Stock"].invoke("Reserve", order)
        result = response.ReserveResponse
        assert (response.addressing.action, response.attachments) == (None, [])
        assert (result.last, str(result.total), result.total["ref"], result.seen) == ("<desk>", "22", "r1", "Reserve 1.1"), result
        try:
            self.soap["Stock"].invoke("Reserve", SOAPMessage())
        except SOAPFault as fault:
            assert fault.code == "Client" and "no items" in fault.reason, fault
        else:
            raise AssertionError("no fault")

    def check_background(self):
        self.patterns.fanout.invoke({"api.double": {"n": 2}, "api.flaky": {"key": "once"}}, "api.record", "api.record", cid="F")
        self.patterns.parallel.invoke({Double: {"n": 3}}, ["api.record"], cid="P")
        retry = self.patterns.invoke_retry
        retry.invoke("api.flaky", {"key": "a"}, async_fallback=True, callback="api.record", repeats=2, seconds=0.01, cid="R")
        retry.invoke_async("api.flaky", {"key": "b"}, callback="api.record", repeats=2, seconds=0.01, cid="X")
        self.invoke_async("api.double", {"n": 4}, callback="api.record", cid="A")

    def check_recorded(self):
        return {"seen": sorted(self.kvdb.lrange("seen", 0, -1))}


class Double(Service):
    name = "api.double"

    def handle(self):
        self.response.payload.n = 2 * self.request.raw["n"]


class Flaky(Service):
    name = "api.flaky"

    def handle(self):
        if self.kvdb.incr("flaky" + self.request.input.key) < 3:
            raise ValueError("not yet")
        self.response.payload = "third"


class Record(Service):
    name = "api.record"

    def handle(self):
        given = self.request.input
        results = sorted(str(one.get("exception") or one.get("response", one)) for one in given.get("data", [given]))
        self.kvdb.rpush("seen", f"{self.in_reply_to or self.cid} {self.channel.type} {' '.join(results)}")


class Reserve(Service):
    name = "api.reserve"

    def handle(self):
        order, result = self.request.payload, SOAPMessage()
        if not order.quantity:
            raise BadRequest(self.cid, "no items")
        result.last, result.seen = order.items.sku[-1], f"{self.request.soap.operation} {self.request.soap.soap_version}"
        result.total["text"], result.total["ref"] = order.quantity * 2, order["ref"]
        if self.request.soap.attachments:
            result.seen = f"{self.request.soap.addressing.message_id} {self.request.soap.attachments[0].data.decode()}"
        self.response.payload = result
