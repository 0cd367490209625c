"""Runs the same calls through suds and through the connection. The partner is soapMirror in values_test.go."""

from collections.abc import Iterator
from copy import deepcopy
from datetime import date, datetime, time, timezone
from decimal import Decimal
from pathlib import Path
from typing import Any
from xml.etree.ElementTree import fromstring

from suds import WebFault, null
from suds.client import Client
from suds.sudsobject import asdict
from zato.server.service import Service

RESPONSES = (
    "<text> a </text><count>3</count><big>9007199254740993</big><price>2.50</price><ratio>2</ratio><flag>1</flag>",
    "<count>0</count><price>0</price><ratio>-INF</ratio><flag>false</flag><data>AP8=</data><class>c</class>",
    "<day>2027-04-03+02:00</day><clock>08:05:00Z</clock><at>2027-04-03T08:05:00.1234567-03:30</at>",
    "<clock>08:05:00.5</clock><at>2027-04-03T23:59:59.9999999</at>",
    '<text/><price/><day/><color/><party/><any/><maybe i:nil="true"/>',
    "<color>red</color><small>7</small><amount>1.50</amount><sizes>1 2</sizes><inline>4</inline>",
    '<money currency="EUR">1.50</money><next><money>2.0</money><next><price>1</price></next></next>',
    '<party i:type="Person"><name>A</name><born>1990-01-02</born></party>',
    '<order unit="g" due="2027-04-03" rank="1"><items>1.5</items></order>',
    '<order unit="" level="2"><note/></order><any><a b="1">2</a><c>3</c><c>4</c></any>',
    "",
)


def shape(value: Any) -> Any:
    if isinstance(value, list):
        return [shape(item) for item in value]
    if hasattr(value, "__keylist__"):
        return {name: shape(getattr(value, name)) for name in asdict(value)}
    return (type(value), value.isoformat()) if isinstance(value, date | time) else repr(str(value) if isinstance(value, str) else value)


def tree(node: Any) -> Any:
    return node.tag, {name: value.rpartition(":")[2] for name, value in node.attrib.items()}, node.text, [tree(child) for child in node]


def requests(client: Any) -> Iterator[Any]:
    at = datetime(2027, 4, 3, 8, 5, tzinfo=timezone.utc)
    yield {"text": True, "big": 2**60, "price": Decimal("1E+3"), "flag": 1, "day": at, "clock": time(8, 5), "at": at, "maybe": None}
    yield {"text": at, "data": "AP8=", "color": client.factory.create("Color").red, "sizes": "1 2", "maybe": null()}
    order, person, money = map(client.factory.create, ("ns0:Order", "{urn:t}Person", "Money"))
    yield {"order": order}
    order.buyer.name, order._due, order.fax = "A", at.date(), "1"
    order.items.append(Decimal("2.5"))
    person.name, person.born, money.value, money._currency = "B", at.date(), Decimal("1.5"), "EUR"
    yield {"money": money, "party": person, "order": order}
    yield client.service.One(f"<r>{RESPONSES[7]}</r>")


def results(client: Any) -> Iterator[Any]:
    for xml in RESPONSES:
        yield shape(client.service.One(f"<r>{xml}</r>"))
    for xml in ("", "<day>2027-04-03</day>"):
        yield shape([client.service.Many(xml), client.service.Two(xml=xml)])
    yield client.service.Nothing("")
    party = client.service.One(f"<r>{RESPONSES[7]}</r>").party
    yield type(party).__name__, party[0], party["born"], "name" in party, len(party), list(party), dict(party), client.dict(party)
    for name in ("Order", "Person", "Money", "Color", "All", "Show", "Order.buyer"):
        yield shape(client.factory.create(name))
    for request in requests(client):
        yield tree(fromstring(client.service.Show(request)).find("{*}Body"))
    try:
        yield client.service.One("fault")
    except WebFault as error:
        yield error.fault.faultcode.rpartition(":")[2], error.fault.faultstring, shape(error.fault.detail)


class Compare(Service):
    name = "compare"

    def handle(self) -> None:
        suds = Client(Path(__file__).with_name("types.wsdl").as_uri(), location=self.request.payload["url"], cache=None)
        with self.outgoing.soap["Types"].conn.client() as client:
            pairs = zip(results(client), results(suds), strict=True)
            differences = [f"got {got}, want {want}" for got, want in pairs if got != want]
            result = deepcopy(client.service.One(f"<r><day>soon</day>{RESPONSES[8]}</r>"))
        self.response.payload = {"differences": differences, "result": result, "day": result.get("day")}
