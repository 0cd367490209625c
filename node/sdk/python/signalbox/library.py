"""The node's built-in library. It gives the same results as in TypeScript and Go services.

Keyword options are those of the TypeScript SDK in snake case, such as `lazy_quotes`.
"""

from collections.abc import Iterable, Mapping
from datetime import datetime
from decimal import Decimal
from typing import Any

from .codec import content, from_base64, given, to_base64
from .containers import eml as eml
from .containers import xlsx as xlsx
from .containers import zip as zip
from .er7 import hl7 as hl7
from .host import run
from .openpgp import pgp as pgp
from .scalars import parse_datetime
from .secret import SecretRef

Data = str | bytes
Number = Decimal | int | str


def _options(options: Mapping[str, Any]) -> dict[str, Any]:
    return {name.split("_")[0] + "".join(name.title().split("_")[1:]): value for name, value in given(**options).items()}


class xml:
    """Maps XML to dicts and lists, and back."""

    @staticmethod
    def parse(data: Data, **options: Any) -> dict[str, Any]:
        """Options: namespaces, arrays, preserve, trim."""
        return dict(run("xml.parse", {**content(data), **_options(options)}))

    @staticmethod
    def format(value: Any, **options: Any) -> str:
        """Options: root, item, namespaces, declaration, indent."""
        return str(run("xml.format", {"value": value, **_options(options)}))

    @staticmethod
    def xpath(data: Data, expr: str, **options: Any) -> Any:
        """Evaluates XPath 1.0. Options: first, and those of parse."""
        return run("xml.xpath", {**content(data), "expr": expr, **_options(options)})


class csv:
    @staticmethod
    def parse(data: Data, **options: Any) -> list[Any]:
        """Returns a dict per record, or a list with header=False. Options: delimiter, quote, columns, comment, trim, charset."""
        return list(run("csv.parse", {**content(data), **_options(options)}))

    @staticmethod
    def format(rows: Iterable[Any], **options: Any) -> str:
        """Options: delimiter, header, columns, crlf."""
        return str(run("csv.format", {"rows": list(rows), **_options(options)}))


class json:
    @staticmethod
    def canonical(value: Any) -> str:
        return str(run("json.canonical", {"value": value}))

    @staticmethod
    def pointer(value: Any, pointer: str, **default: Any) -> Any:
        """Returns the value at an RFC 6901 pointer, or `default` if that is given."""
        return run("json.pointer", {"value": value, "pointer": pointer, **default})

    @staticmethod
    def merge(target: Any, patch: Any) -> Any:
        return run("json.merge", {"target": target, "patch": patch})


class template:
    @staticmethod
    def render(text: str, data: Any = None, **options: Any) -> str:
        """Options: mode ("text" or "html"), strict."""
        return str(run("template.render", {"template": text, "data": data, **_options(options)}))


class date:
    """Calendar arithmetic with the node's time zone database. Pass datetimes with a time zone."""

    @staticmethod
    def now(zone: str = "UTC") -> datetime:
        return parse_datetime(run("date.now", {"zone": zone}))

    @staticmethod
    def parse(text: str, format: str = "auto", zone: str = "UTC") -> datetime:
        return parse_datetime(run("date.parse", {"text": text, "format": format, "zone": zone}))

    @staticmethod
    def format(value: datetime, format: str = "rfc3339", zone: str | None = None) -> str:
        return str(run("date.format", given(date=value, format=format, zone=zone)))

    @staticmethod
    def add(value: datetime, *, zone: str | None = None, **steps: int) -> datetime:
        """Steps: years, months, weeks, days, hours, minutes, seconds, milliseconds."""
        return parse_datetime(run("date.add", given(date=value, zone=zone, **steps)))

    @staticmethod
    def diff(start: datetime, end: datetime, unit: str, zone: str = "UTC") -> int:
        return int(run("date.diff", {"from": start, "to": end, "unit": unit, "zone": zone}))

    @staticmethod
    def start_of(value: datetime, unit: str, **options: str) -> datetime:
        """Options: zone, week_start."""
        return parse_datetime(run("date.startOf", {"date": value, "unit": unit, **_options(options)}))

    @staticmethod
    def zones(prefix: str = "") -> list[str]:
        return list(run("date.zones", {"prefix": prefix}))


class decimal:
    """Decimal arithmetic that does not depend on the precision of Python's decimal context."""

    @staticmethod
    def add(a: Number, b: Number) -> Decimal:
        return Decimal(run("decimal.add", {"a": a, "b": b}))

    @staticmethod
    def sub(a: Number, b: Number) -> Decimal:
        return Decimal(run("decimal.sub", {"a": a, "b": b}))

    @staticmethod
    def mul(a: Number, b: Number) -> Decimal:
        return Decimal(run("decimal.mul", {"a": a, "b": b}))

    @staticmethod
    def div(a: Number, b: Number, scale: int, mode: str = "half_even") -> Decimal:
        return Decimal(run("decimal.div", {"a": a, "b": b, "scale": scale, "mode": mode}))

    @staticmethod
    def round(value: Number, scale: int, mode: str = "half_even") -> Decimal:
        return Decimal(run("decimal.round", {"value": value, "scale": scale, "mode": mode}))

    @staticmethod
    def sum(values: Iterable[Number]) -> Decimal:
        return Decimal(run("decimal.sum", {"values": list(values)}))

    @staticmethod
    def cmp(a: Number, b: Number) -> int:
        return int(run("decimal.cmp", {"a": a, "b": b}))

    @staticmethod
    def format(value: Number, **options: Any) -> str:
        """Options: scale, mode, group, point."""
        return str(run("decimal.format", {"value": value, **_options(options)}))


class base64:
    @staticmethod
    def encode(data: Data, **options: Any) -> str:
        """Options: alphabet ("standard" or "url"), padding, charset."""
        return str(run("base64.encode", {**content(data), **_options(options)}))

    @staticmethod
    def decode(value: str) -> bytes:
        return from_base64(run("base64.decode", {"value": value, "as": "base64"}))


class hex:
    @staticmethod
    def encode(data: Data) -> str:
        return str(run("hex.encode", content(data)))

    @staticmethod
    def decode(value: str) -> bytes:
        return from_base64(run("hex.decode", {"value": value, "as": "base64"}))


def hash(algorithm: str, data: Data, encoding: str = "hex") -> str:
    return str(run("hash", {"algorithm": algorithm, **content(data), "as": encoding}))


def _keyed(algorithm: str, key: Data | SecretRef, data: Data, encoding: str) -> dict[str, str]:
    if isinstance(key, dict):
        secret = {"secret": key["secret"]}
    elif isinstance(key, str):
        secret = {"key": key}
    else:
        secret = {"keyBase64": to_base64(key)}
    return {"algorithm": algorithm, **secret, **content(data), "as": encoding}


class hmac:
    @staticmethod
    def sign(algorithm: str, key: Data | SecretRef, data: Data, encoding: str = "hex") -> str:
        arguments = _keyed(algorithm, key, data, encoding)
        return str(run("secret.hmac", arguments) if isinstance(key, dict) else run("hmac", arguments))

    @staticmethod
    def verify(algorithm: str, key: Data | SecretRef, data: Data, signature: str, encoding: str = "hex") -> bool:
        """Compares in constant time."""
        arguments = {**_keyed(algorithm, key, data, encoding), "signature": signature}
        return bool(run("secret.verify", arguments) if isinstance(key, dict) else run("hmac.verify", arguments))


class random:
    @staticmethod
    def uuid(version: int = 4) -> str:
        return str(run("random.uuid", {"version": version}))

    @staticmethod
    def token(length: int, encoding: str = "base64") -> str:
        """Returns `length` random bytes as text."""
        return str(run("random.bytes", {"length": length, "as": encoding}))


class url:
    @staticmethod
    def encode(text: str, part: str = "query") -> str:
        return str(run("url.encode", {"text": text, "part": part}))

    @staticmethod
    def decode(text: str, part: str = "query") -> str:
        return str(run("url.decode", {"text": text, "part": part}))

    @staticmethod
    def parse(address: str) -> dict[str, Any]:
        return dict(run("url.parse", {"url": address}))


class form:
    @staticmethod
    def parse(text: str) -> dict[str, Any]:
        return dict(run("form.parse", {"text": text}))

    @staticmethod
    def format(values: Mapping[str, Any]) -> str:
        return str(run("form.format", {"values": values}))
