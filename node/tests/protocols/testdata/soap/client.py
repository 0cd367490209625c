"""Calls the channels with zeep, which knows them only from their published WSDL."""

import sys
from decimal import Decimal
from typing import Any, Callable

import zeep
from lxml import etree
from zeep.exceptions import Fault
from zeep.plugins import HistoryPlugin
from zeep.wsse.username import UsernameToken

base = sys.argv[1]


def equal(got: object, want: object) -> None:
    assert got == want, f"got {got!r}, want {want!r}"


def fault(call: Callable[[], Any]) -> Fault:
    try:
        call()
    except Fault as e:
        return e
    raise AssertionError("no fault")


history = HistoryPlugin()
client = zeep.Client(base + "/orders?wsdl", plugins=[history])
for port, sender, receiver in ("Port11", "soap:Client", "soap:Server"), ("Port12", "soap:Sender", "soap:Receiver"):
    orders = client.bind("Orders", port)
    price = {"_value_1": Decimal("12345678901234567890.10"), "currency": "EUR"}
    response = orders.Echo(
        id=2**63 - 1,
        rush=True,
        customer=client.get_type("{urn:types}Company")(name="Müller & <Söhne>", vat="DE1"),
        line=[{"sku": "A", "price": price, "part": {"sku": "B"}}],
        street="Main St",
        city="Graz",
        _soapheaders={"Session": {"number": 7}},
    )
    order = response.body
    equal((order.id, order.rush, order.customer.name, order.customer.vat), (2**63 - 1, True, "Müller & <Söhne>", "DE1"))
    equal((str(order.line[0].price._value_1), order.line[0].part.sku, order.city), ("12345678901234567890.10", "B", "Graz"))
    equal(response.header.Session.number, 7)
    equal(orders.Add(2, 3), 5)
    equal(orders.Notify("hello"), None)

    content = b"\x00" + bytes(range(256)) * 40
    file = orders.Upload(name="f", content=content)
    equal((file.name, file.content), (f"f {len(content)}", content))
    assert history.last_received["http_headers"]["Content-Type"].startswith("multipart/related")

    e = fault(lambda: orders.Echo(id=1, note="stock"))
    equal((e.code, e.message), (sender, "not enough <items>"))
    equal(client.get_element("{urn:orders}OutOfStock").parse(e.detail[0], client.wsdl.types).left, 2)
    e = fault(lambda: orders.Echo(id=1, note="crash"))
    equal(e.code, receiver)
    assert b"secret" not in etree.tostring(history.last_received["envelope"])
    e = fault(lambda: orders.Add(-1, 3))
    assert e.code == sender and "/a" in e.message, e.message


def who(token: UsernameToken | None) -> Any:
    secured.wsse = token
    return secured.service.Echo(id=1, note="who").body.note


secured = zeep.Client(base + "/secured?wsdl")
password = 'p<&>"ß'
equal(who(UsernameToken("ada", password)), "ada Echo 1.1")
equal(who(UsernameToken("ada", password, use_digest=True, nonce="once")), "ada Echo 1.1")
for token, message in (
    (UsernameToken("ada", password, use_digest=True, nonce="once"), "already been used"),
    (UsernameToken("ada", "wrong", use_digest=True), "invalid credentials"),
    (UsernameToken("bob", password), "invalid credentials"),
    (None, "is required"),
):
    e = fault(lambda: who(token))
    assert e.code == "wsse:FailedAuthentication" and message in e.message, (e.code, e.message)
