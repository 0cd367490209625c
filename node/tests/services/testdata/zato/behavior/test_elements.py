"""The values of SimpleIO elements in each profile. Expectations were read from Zato's source; an int from 400 is a status."""

import decimal
import uuid
from collections.abc import Callable
from datetime import date, datetime
from typing import Any

from kit import PROFILES, assigning, failure, received, request, sent, service
from signalbox.zato import ignored
from signalbox.zato.dispatch import Runner
from zato.server.service import CSV, UTC, UUID, AsIs, Bool, Date, DateTime, Decimal, Dict, Float, Int, List, ListOfDicts, Opaque, Text

AT, ID, ROW, LOGIN = datetime(2027, 4, 3, 8, 5), uuid.UUID(int=1), {"login": "u", "hash": "x"}, {"login": "u"}


def check(convert: Callable[..., Any], side: str, *rows: tuple[Any, ...]) -> None:
    """A row has an element, a value, and the result in each profile. The value ... is absent, and the result ... is not checked."""
    for element, value, *results in rows:
        name = getattr(element, "name", element)
        for profile, want in zip(PROFILES, results, strict=True):
            try:
                got = convert(profile, {} if value is ... else {name: value}, **{side: element}).get(name, "omitted")
            except Exception as error:
                got = getattr(error, "status", 500)
            assert want is ... or repr(got) == repr(want), f"{profile} {type(element).__name__} {value!r}: got {got!r}, want {want!r}"


def test_input() -> None:
    check(
        received,
        "input_optional",
        (Date("a"), "2027-04-03", "2027-04-03", datetime(2027, 4, 3), "2027-04-03"),
        (Date("a"), "03.04.2027", "03.04.2027", ..., "03.04.2027"),
        (DateTime("a"), "0000-00-00", "0000-00-00", 400, "0000-00-00"),
        (Int("a"), 2.7, 400, 2, 2),
        (Int("a"), "", None, "", ...),
        ("owner_id", "", None, "", ""),
        ("a", "", "", "", ""),
        (Text("a"), "", None, "", ""),
        (Text("a"), 1, "1", "1", 1),
        (Bool("a"), "", None, False, False),
        (Bool("a"), None, False, False, None),
        (Bool("a"), "on", True, True, False),
        (Bool("a"), 2, 400, True, False),
        (Int("is_a"), "1", True, 1, 1),
        (AsIs("is_a"), "", "", "", ""),
        (Float("a"), "1.5", 1.5, 1.5, "1.5"),
        (Float("a"), None, None, 0.0, None),
        (Decimal("a"), "1.50", ..., decimal.Decimal("1.50"), "1.50"),
        (UUID("a"), ID.hex, ..., ID, ID.hex),
        (UTC("a"), "08:05+00:00", "08:05", "08:05", "08:05+00:00"),
        (CSV("a"), "x,y", ["x", "y"], ["x", "y"], "x,y"),
        (CSV("a"), "", None, [""], ""),
        (List("a"), None, None, [], None),
        (List("a"), "", None, [""], ""),
        (Dict("a"), [1], [1], 400, [1]),
        (Dict("a", "login"), ROW, LOGIN, LOGIN, LOGIN),
        (Dict("a", "login"), [ROW], 400, 400, 400),
        (Dict("a", "zip"), ROW, 400, 400, 400),
        (Dict("a", "zip", default=0), ROW, {"zip": 0}, 400, ...),
        (Dict("a", "-zip", Int("n"), Dict("u", "login")), {"n": "1", "u": ROW}, ..., {"zip": "", "n": 1, "u": LOGIN}, ...),
        (ListOfDicts("a", "login"), [ROW], [ROW], [LOGIN], [LOGIN]),
        (Int("a", default=5), ..., 5, 5, None),
        (Bool("a", default=True), ..., True, False, None),
    )
    assert received("3.2", {"a": ROW}, input=Dict("a")).a.login == "u"


def test_output() -> None:
    check(
        sent,
        "output_optional",
        (Date("a"), AT, "2027-04-03", "2027-04-03", "2027-04-03T08:05:00"),
        (Date("a", "%d.%m.%Y %H"), AT, "03.04.2027 08", ..., ...),
        (Date("a", "%d"), date(1899, 1, 2), "1899-01-02", ..., ...),
        (DateTime("a", format="%H%M"), AT, "0805", "2027-04-03T08:05:00", ...),
        (Date("a"), str(AT), str(AT), "2027-04-03", str(AT)),
        (DateTime("a"), AT.timestamp(), AT.timestamp(), AT.isoformat(), AT.timestamp()),
        (Dict("a", "login"), ROW, LOGIN, LOGIN, LOGIN),
        (Dict("a", "zip"), ROW, 500, 500, 500),
        (ListOfDicts("a", "login"), [ROW], [ROW], [LOGIN], [LOGIN]),
        ("a_count", "7", 7, 7, "7"),
        ("a_count", ..., None, "omitted", "omitted"),
        (Int("a", default=5), ..., 5, "omitted", "omitted"),
        ("is_a", None, False, False, None),
        (Opaque("is_a"), 1, True, 1, 1),
        (Decimal("a"), 1.5, ..., "1.5", 1.5),
        (CSV("a"), ["x", "y"], "x,y", "x,y", ["x", "y"]),
        (Text("a", encoding="latin-1"), b"\xe9", ..., "é", ...),
    )


def test_options() -> None:
    assert [received(p, {}, input_optional=Int("a", default=1), default_value=2).a for p in PROFILES[:2]] == [2, 1]
    assert received("3.2", {}, input="-a", default_value=1, default_input_value=2).a == 2
    assert received("3.0", {"a": "1"}, {"b": "2"}, input_optional=("a", "b"), use_channel_params_only=True) == {"a": "", "b": "2"}
    skip = type("SkipEmpty", (), {"input": True, "force_empty_input": "c"})
    assert received("3.2", {"a": 0, "d": 1}, input=("a", "-b", "-c", "d"), SkipEmpty=skip) == {"c": "", "d": "1"}
    assert sent("3.0", {}, output_required="id", allow_empty_required=True) == {"id": ""}
    assert sent("3.0", {"a": [], "b": 0, "c": None}, output_required=("a", "b", "c"), skip_empty_keys=True) == {"b": 0}
    assert [sent(p, {"a": ""}, output="-a", skip_empty_keys=True) for p in ("3.2", None)] == [{"a": ""}, {}]
    assert failure(received, "3.0", '{"a":', input_optional="a") == 400 and received("3.2", '{"a":', input="-a") == {"a": ""}


def test_assigning_a_dict_retains_earlier_attributes() -> None:
    def handle(self: Any) -> None:
        self.response.payload.a = "1"
        self.response.payload = {"b": "2"}

    assert [request(service(handle, output=("-a", "b")), profile=p).body for p in PROFILES[1:]] == [{"a": "1", "b": "2"}, {"b": "2"}]


def test_types_apply_without_a_profile() -> None:
    assert request(service(assigning({"a": "1.5"}), output=Float("a"))).body == {"a": 1.5}
    assert sent(None, {"a": AT}, output=Date("a", format="%d")) == {"a": "03"}


def test_xml_items() -> None:
    cls = service(lambda self: setattr(self.response, "payload", self.request.input), {"input_required": (ListOfDicts("a"), "b")})
    body = "<r><a><item_dict><item><key>k</key><value>v</value></item></item_dict></a><b/></r>"
    assert request(cls, body, format="xml", profile="3.0").body == {"a": [{"k": "v"}], "b": None}
    assert failure(request, cls, body.replace("key", "name"), format="xml", profile="3.0") == 400


def test_warnings() -> None:
    def warned(profile: str | None, cls: Any) -> str:
        declared = Runner(cls, profile).declaration
        return " ".join((*ignored.declaration(declared), *ignored.ambiguous(declared)))

    custom = type("Money", (Text,), {"from_json": None})
    old = service(sio={"input": (Int("a", 1, max=2), Date("b", "%d"), custom("c")), "csv_delimiter": ";", "skip_empty_keys": True})
    for text in ("positional arguments of Int('a')", "max of", "format of", "from_json of Money", "csv_delimiter", "skip_empty_keys"):
        assert text in warned("3.2", old)
    assert "format" not in warned("3.0", old) and "Date('b'), skip_empty_keys differs" in warned(None, old)
    new = service(input=(Float("a"), Int("-b", default=1)))
    assert "the type of Float('a'), default of Int('b')" in warned("4.1", new) and "differs" in warned(None, new) and not warned("3.2", new)
