from dataclasses import dataclass
from datetime import date, datetime
from types import SimpleNamespace

from kit import assigning, failure, received, request, sent, service
from zato.common.typing_ import intnone, list_, list_field, optional, strlist, strnone
from zato.server.service import AsIs, Boolean, Date, DateTime, Dict, Float, Integer, List, ListOfDicts, Model


def test_boolean_prefixes_win():
    names = [prefix + "_id" for prefix in ("is", "needs", "should", "by", "has", "may")]
    assert [*received("3.2", dict.fromkeys(names, "false"), input_required=names).values()] == [False] * 6


def test_none_and_bad_integers():
    assert received("3.2", {"id": None, "a": None}, input_required=("id", "a")) == {"id": None, "a": None}
    assert failure(received, "3.2", {"id": "x"}, input_required="id") == 400
    assert failure(sent, "3.2", {"id": "x"}, output_required="id") == 500


def test_types():
    kinds = (AsIs("id"), Integer("i"), Boolean("b"), Float("f"), Date("d"), DateTime("t"), List("l"), Dict("m"), ListOfDicts("ms"))
    body = {"id": "x", "i": "1", "b": "true", "f": "1.5", "d": "2026-01-02", "t": "2026-01-02T03:04:05", "l": 1, "m": {"a": 1}, "ms": [{}]}
    got = received("3.2", body, input_required=kinds)
    assert [*got.values()] == ["x", 1, True, 1.5, datetime(2026, 1, 2), datetime(2026, 1, 2, 3, 4, 5), [1], {"a": 1}, [{}]]
    assert sent("3.2", got, output_required=kinds) == {**body, "i": 1, "b": True, "f": 1.5, "l": [1]}


def test_forms_of_declaration():
    for declared in (("a", "-b"), ["a", "-b"], {"a", "-b"}, ("a", AsIs("-b"))):
        assert received("3.2", {"a": "1"}, input=declared) == {"a": "1", "b": ""}


def test_parameters_override_the_body():
    assert received("3.2", {"id": 1, "dropped": 1}, {"id": "2", "extra": "3"}, input_required="id") == {"id": 2, "extra": "3"}


def test_secrets_are_not_encrypted():
    assert received("3.2", {"password": "p"}, input_required="password").password == "p"


def test_output_sources():
    def attribute(self):
        self.response.payload.a, self.response.payload.other = 1, 2

    def appending(self):
        self.response.payload.append({"a": 1, "other": 2})

    def slicing(self):
        self.response.payload[:] = (SimpleNamespace(a=n) for n in [1])

    handlers = (attribute, assigning({"a": 1, "other": 2}), assigning(SimpleNamespace(a=1, other=2)), appending, slicing)
    got = [request(service(handle, {"output_required": "a"})).body["response"] for handle in handlers]
    assert got == [{"a": "1"}] * 3 + [[{"a": "1"}]] * 2
    assert request(service(sio={"output_required": "a", "output_repeated": True})).body == {"response": []}


def test_strings_and_lists_bypass_the_declaration():
    for payload in ("text", [{"other": 1}]):
        assert request(service(assigning(payload), {"output_required": "a"})).body == payload


def test_error_status_needs_no_output():
    reply = request(service(lambda self: setattr(self.response, "status_code", 404), {"output_required": "a"}))
    assert (reply.status, reply.body) == (404, "")


def test_undeclared_output():
    assert request(service(assigning({"at": date(2026, 1, 2)}))).body == {"at": "2026-01-02"}
    assert request(service(assigning(b"\xff"))).body == b"\xff"
    reply = request(service(lambda self: "ignored"))
    assert (reply.status, reply.body) == (200, "")


def test_xml_input():
    cls = service(lambda self: setattr(self.response, "payload", {"id": self.request.input.id}), {"input_required": "id"})
    assert request(cls, '<r xmlns="urn:x"><id>7</id></r>', format="xml").body == {"id": 7}
    assert failure(request, cls, "<r>", format="xml") == 400


@dataclass(init=False)
class Line(Model):
    count: int
    price: float
    tags: strlist = None


@dataclass(init=False)
class Order(Model):
    day: date
    lines: list_[Line]
    note: strnone
    limit: "intnone"
    main: optional[Line]
    state: str = "new"


def test_models():
    body = {"day": "2026-01-02", "lines": [{"count": "2", "price": "1.5"}]}
    for profile in ("3.2", "4.1"):
        cls = service(lambda self: setattr(self.response, "payload", self.request.input), input=Order, output=Order)
        want = {"day": "2026-01-02", "lines": [{"count": 2, "price": "1.5", "tags": None}], "note": "", "limit": 0, "main": None, "state": "new"}
        assert request(cls, body, profile=profile).body == want
    assert received("4.1", body, input=Order).day == date(2026, 1, 2)
    assert request(service(lambda self: setattr(self.response.payload, "count", 1), output=Line)).body["count"] == 1


def test_default_factory_without_init():
    @dataclass(init=False)
    class Page(Model):
        rows: strlist = list_field()

    assert request(service(lambda self: self.response.payload.rows.append("a"), output=Page)).body == {"rows": ["a"]}


def test_missing_model_field():
    try:
        received("4.1", {"day": "2026-01-02", "lines": [{"price": 1}]}, input=Order)
    except Exception as error:
        assert error.status == 400 and "/lines[0]/count" in error.message
    else:
        raise AssertionError("it did not fail")
