import httplib
from contextlib import closing

from shop.base import ShopService
from shop.model import Order
from zato.common.exception import BadRequest, NotFound


class GetCustomer(ShopService):
    class SimpleIO:
        input_required = "id"
        output_required = ("name",)

    def handle(self):
        cache = self.cache.get_cache("builtin", "customers")
        customer = cache.get(self.request.input.id)
        if customer is None:
            response = self.outgoing.plain_http["CRM/customers"].conn.get(self.cid, self.request.input)
            if not response.ok:
                raise NotFound(self.cid, "no such customer")
            cache.set(self.request.input.id, customer := response.data, 60)
        self.response.payload = customer


class Store(ShopService):
    def handle(self):
        self.environ["session"].add(self.request.payload)
        self.environ["session"].flush()


class CreateOrder(ShopService):
    """Creates an order."""

    class SimpleIO:
        input_required = ("customer_id", "total")
        input_optional = ("note",)
        output_required = ("id", "customer", "total", "note", "is_paid")

    def handle(self):
        given = self.request.input
        customer = self.invoke(GetCustomer, {"id": given.customer_id}, as_bunch=True).response
        order = Order(customer=customer.name, total=given.total, note=given.note)
        session = self.session()  # not closed
        self.invoke(Store.get_name(), order, environ={"session": session})
        if given.total.startswith("-"):
            raise BadRequest(self.cid, "the total is negative")
        session.commit()
        self.invoke_async("api.misc.count", {"key": "created"})
        self.response.payload = order
        self.response.status_code = httplib.CREATED


class ShowOrder(ShopService):
    name = "shop.order"

    def handle_GET(self):
        with closing(self.session()) as session:
            row = session.execute("select * from orders where id = :id", {"id": self.request.http.params.order_id}).first()
        if row is None:
            raise NotFound(self.cid, "no such order")
        self.response.payload = dict(row.items())
