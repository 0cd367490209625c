import json

from zato.server.service import Service


class Accept(Service):
    name = "flow.accept"

    def handle(self):
        self.pubsub.publish("/orders/new", data=self.request.payload)


class Forward(Service):
    name = "flow.forward"

    def handle(self):
        assert self.channel.type == "publish"
        self.outgoing.amqp.send(json.loads(self.request.payload), "Broker", "/", "orders", {"content_type": "text/plain"}, {"tenant": "acme"})


class Store(Service):
    name = "flow.store"

    def handle(self):
        order = self.request.payload
        if order["quantity"] == 0:
            return self.request.amqp.reject()
        with self.outgoing.soap.get("Stock").conn.client() as client:
            total = client.service.Reserve(order["sku"], quantity=order["quantity"])
        ftp = self.outgoing.ftp.get("Archive")
        ftp.setcontents("/done/order.txt", "{} {}".format(self.request.amqp.msg.headers["tenant"], total))


class Reserve(Service):
    name = "flow.reserve"

    class SimpleIO:
        input_required = ("sku", "quantity")
        output_required = ("total",)

    def handle(self):
        self.response.payload.total = "{}x{}".format(self.request.input.quantity, self.request.input.sku)
