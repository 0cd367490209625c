"""Tests as they are written for Zato's own kit."""

from contextlib import closing
from dataclasses import dataclass

from zato_testing import ServiceTestCase
from zato_testing.test_case import ServiceTestCase as SameClass

from zato.common.exception import NotFound
from zato.server.service import Model, RESTAdapter, Service


class Stock(Service):
    name = "kit.stock"
    input = "sku", "-site"
    output = "count", "-site"

    def handle(self):
        response = self.out.rest["erp.stock.api"].conn.get(self.cid, {"sku": self.request.input.sku})
        if response.status_code == 404:
            raise NotFound(self.cid, response.headers["X-Reason"])
        self.response.payload.count = response.data["count"]
        self.response.status_code = 201


class Report(Service):
    def handle(self):
        counts = [self.invoke("kit.stock", sku=sku)["count"] for sku in self.request.input.skus]
        self.invoke_async(Remember, {"total": sum(counts)})
        self.response.payload = {"counts": counts, "limit": self.config.shop.limits["items"]}


class Remember(Service):
    def handle(self):
        cache = self.cache.get_cache("builtin", "totals")
        self.response.payload = {"before": cache.get("total"), "raw": self.request.raw_request}
        cache.set("total", self.request.input.total)


@dataclass(init=False)
class Item(Model):
    sku: str
    count: int


class Reserve(RESTAdapter):
    input = Item
    conn_name, method, model = "erp", "POST", Item

    def get_request(self):
        return {"sku": self.request.input.sku}


class Lookup(Service):
    def handle(self):
        with self.out.ldap["staff"].conn.get() as conn:
            conn.search("dc=example", "(cn=*)")
            people = conn.entries
        with closing(self.out.sql["erp"].session()) as session:
            self.response.payload = [people[0]["cn"], session.execute("select n from t").fetchone().n]


class Kit(ServiceTestCase):
    config = "limits.ini"

    def test_payload_and_status(self):
        assert SameClass is ServiceTestCase
        self.set_response("erp.stock.api", {"count": 4})
        for service in (self.invoke(Stock, {"sku": "a"}), self.invoke("kit.stock", sku="a")):
            self.assertEqual((service.response.payload.count, service.request.input.site), (4, None))
            self.assertResponsePayload(service, {"count": 4})
            self.assertResponseStatusCode(service, 201)
            self.assertRaises(AssertionError, self.assertResponsePayload, service, {"count": 5})
            self.assertRaises(AssertionError, self.assertResponseStatusCode, service, 200)

    def test_errors(self):
        self.assertRaisesRegex(KeyError, "erp.stock.api", self.invoke, Stock, sku="a")
        self.set_response("erp.stock.api", {}, method="POST")
        self.assertRaisesRegex(KeyError, "no response for GET", self.invoke, Stock, sku="a")
        self.set_response("rest:erp.stock.api", {}, status_code=404, headers={"x-reason": "sold out"})
        self.assertRaisesRegex(NotFound, "sold out", self.invoke, Stock, sku="a")
        self.assertRaisesRegex(ValueError, "kit.unknown", self.invoke, "kit.unknown")

    def test_nested_calls_share_responses_and_caches(self):
        self.set_response("erp.stock.api", {"count": 100}, request=[{"sku": 7}, {"params": {"sku": "b"}}])
        self.set_response("erp.stock.api", {1: {"count": 1}, 2: {"count": 2}})
        self.assertResponsePayload(self.invoke(Report, skus=["a", 7, "a", "b", "a"]), {"counts": [1, 100, 2, 100, 2], "limit": "3"})
        self.assertResponsePayload(self.invoke(Remember, {"total": 0}, "text"), {"before": 205, "raw": "text"})

    def test_each_test_has_its_own_state(self):
        self.assertIsNone(self.invoke(Remember, total=1).response.payload.before)
        self.set_config("shop.limits.items", 9)
        self.assertEqual(self.invoke(Report, skus=[]).response.payload.limit, 9)

    def test_adapter_and_model(self):
        self.set_response("erp", {"sku": "a", "count": "2"}, method="post", request={"sku": "a"})
        self.assertEqual(self.invoke(Reserve, {"sku": "a"}).response.payload.count, 2)

    def test_ldap_and_sql(self):
        self.set_response("ldap:staff", [{"cn": "Ada"}])
        self.set_response("sql:erp", [{"n": 5}])
        self.assertResponsePayload(self.invoke(Lookup), ["Ada", 5])
