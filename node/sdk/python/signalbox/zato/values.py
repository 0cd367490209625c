"""Converts between Python objects and the bodies of messages."""

import dataclasses
import importlib
import json
from collections.abc import Callable, Iterator, Mapping, MappingView
from datetime import date, time, timedelta
from decimal import Decimal
from enum import Enum
from typing import Any


class Body(bytes):
    """A raw body. It also combines with strings, as it did in services written for Python 2."""

    def __str__(self) -> str:
        return self.decode("utf-8", "replace")

    def __format__(self, spec: str) -> str:
        return format(str(self), spec)

    def encode(self, encoding: str = "utf-8", errors: str = "strict") -> bytes:
        return str(self).encode(encoding, errors)

    def __radd__(self, other: Any) -> Any:
        return other + (str(self) if isinstance(other, str) else bytes(self))


def _either(name: str) -> Callable[..., Any]:
    def method(self: Body, *args: Any, **kwargs: Any) -> Any:
        if args and isinstance(args[0], str):
            return getattr(str(self), name)(*args, **kwargs)
        return getattr(bytes, name)(self, *args, **kwargs)

    return method


for _name in ("__add__", "__contains__", "__eq__", "__ne__", "endswith", "find", "partition", "replace", "split", "startswith", "strip"):
    setattr(Body, _name, _either(_name))


def fields(value: Any) -> Mapping[str, Any] | None:
    """Returns the named values of a mapping, SQL row or dataclass, or None for any other object."""
    if isinstance(value, Mapping):
        return value
    for method in ("to_zato", "_asdict", "to_dict"):
        if hasattr(type(value), method):
            return dict(getattr(value, method)())
    if dataclasses.is_dataclass(value):
        return {f.name: getattr(value, f.name) for f in dataclasses.fields(value) if hasattr(value, f.name)}
    return None


def _plain(value: Any) -> Any:
    if isinstance(value, date | time):
        return value.isoformat()
    if isinstance(value, bytes | bytearray):
        return value.decode("utf-8", "replace")
    if isinstance(value, Enum):
        return value.value
    if isinstance(value, Decimal | timedelta) or type(value).__module__ == "uuid" or isinstance(value, BaseException):
        return str(value)
    if hasattr(type(value), "getvalue"):
        return value.getvalue()
    if (named := fields(value)) is not None:
        return dict(named)
    if isinstance(value, set | frozenset | Iterator | MappingView | range):
        return list(value)  # type: ignore[arg-type]
    if hasattr(value, "pyval"):  # an lxml.objectify leaf
        return value.pyval
    raise TypeError(f"a value of type {type(value).__name__} cannot be written as JSON; convert it to a dict, list, string or number")


def dumps(value: Any, **options: Any) -> str:
    """Like json.dumps, but also accepts dates, decimals, bytes, rows and models."""
    return json.dumps(value, **(options if "cls" in options else {"default": _plain, **options}))


_encode = json.JSONEncoder(ensure_ascii=False, allow_nan=False, separators=(",", ":"), default=_plain).encode


def encode(value: Any) -> bytes:
    """Returns compact JSON for the node."""
    return _encode(value).encode("utf-8", "backslashreplace")


def outline(value: Any) -> bytes:
    """Returns JSON for the trace of an object that is passed by reference. It consumes no iterator, and never fails."""

    def default(item: Any) -> Any:
        return (
            _plain(item)
            if isinstance(item, date | time | Decimal | bytes) or dataclasses.is_dataclass(item)
            else f"<{type(item).__name__}>"
        )

    try:
        return json.dumps(value, default=default, allow_nan=False, skipkeys=True).encode()
    except (TypeError, ValueError, RecursionError):
        return b"null"


def is_element(value: Any) -> bool:
    return type(value).__module__.startswith(("lxml.", "xml.etree")) and hasattr(value, "tag")


def format_xml(element: Any) -> bytes:
    etree = importlib.import_module("lxml.etree" if type(element).__module__.startswith("lxml") else "xml.etree.ElementTree")
    return bytes(etree.tostring(element, encoding="utf-8"))


def parse_xml(body: bytes) -> Any:
    """Returns an lxml.objectify tree, or an ElementTree element without lxml. Raises SyntaxError."""
    try:
        objectify = importlib.import_module("lxml.objectify")
    except ImportError:
        return importlib.import_module("xml.etree.ElementTree").fromstring(body)
    return objectify.fromstring(bytes(body), objectify.makeparser(resolve_entities=False, no_network=True))
