"""JSON that loses no digits."""

import binascii
import dataclasses
import json
import keyword
import os
import re
from collections.abc import Mapping
from datetime import date, time, timedelta
from decimal import Decimal
from enum import Enum
from typing import Any

from . import foreign


class LongNumber(Decimal):
    """A JSON number that a float cannot represent. It is written back as a number."""


def _fraction(text: str) -> float | Decimal:
    value = float(text)
    if (len(text) < 16 and 1e-300 < abs(value) < 1e300) or Decimal(repr(value)) == Decimal(text):
        return value
    return LongNumber(text)


# The standard encoder cannot write raw numbers, so they pass through it as marked strings.
_MARK = os.urandom(12).hex()
_MARKED = re.compile(f'"{_MARK}([^"]*)"')


def decimal_number(value: Decimal) -> str:
    """Returns what dumps writes as a JSON number. The exponent distinguishes a whole one from an integer."""
    return f"{_MARK}{value:f}e0"


def json_name(field: "dataclasses.Field[Any]") -> str:
    """Returns the property of a dataclass field: its "json" metadata, or its name. A keyword, such as from_, loses its underscore."""
    name = field.name
    return str(field.metadata.get("json") or (name[:-1] if name[-1] == "_" and keyword.iskeyword(name[:-1]) else name))


def _plain(value: Any) -> Any:
    if isinstance(value, Decimal):
        if not value.is_finite():
            raise ValueError(f"{value!r} cannot be written as JSON")
        return _MARK + str(value) if type(value) is LongNumber else format(value, "f")
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        return {json_name(f): getattr(value, f.name) for f in dataclasses.fields(value)}
    if isinstance(value, date | time):
        if value != value:  # the NaT of pandas
            raise ValueError(f"{value!r} cannot be written as JSON; use None for a missing value")
        return value.isoformat()
    if isinstance(value, Enum):
        return value.value
    if isinstance(value, bytes | bytearray | memoryview):
        return to_base64(value)
    if isinstance(value, Mapping):
        return dict(value)
    if isinstance(value, set | frozenset):
        # The order of a set differs between processes, but a replayed step must have the same input.
        return sorted(value, key=lambda item: (0, item) if isinstance(item, int | float) else (1, repr(item)))
    if type(value).__module__ == "uuid":
        return str(value)
    if foreign.is_model(type(value)):
        return foreign.dump_model(value, lambda number: _plain(LongNumber(number)))
    if foreign.is_numpy(value):
        return foreign.from_numpy(value)
    if hasattr(value, "__json__"):
        return value.__json__()
    raise TypeError(f"a value of type {type(value).__name__} cannot be written as JSON; convert it to a dict, list, string or number")


_encode = json.JSONEncoder(ensure_ascii=False, allow_nan=False, separators=(",", ":"), default=_plain).encode
_decode = json.JSONDecoder(parse_float=_fraction).decode


def dumps(value: Any, *, masked: bool = False) -> bytes:
    """Returns UTF-8 JSON. Decimal, date, time, UUID and bytes (as Base64) become strings.

    A secret that its pydantic model masks is a TypeError, unless `masked` allows it, as for results and logs.
    """
    text = _encode(value)
    if not masked and foreign.MASK in text and (secret := next(foreign.secrets(value), None)):
        raise TypeError(f"the field {secret[0]} is a secret and would be written as asterisks; pass its get_secret_value() in a dict")
    if _MARK in text:
        text = _MARKED.sub(r"\1", text)
    return text.encode("utf-8", "backslashreplace")  # a lone surrogate becomes its JSON escape


def loads(data: bytes | str) -> Any:
    """Parses JSON. A fraction is a float, or a Decimal if a float would change its value."""
    return _decode(data if isinstance(data, str) else data.decode("utf-8", "replace"))


def to_base64(data: bytes | bytearray | memoryview) -> str:
    return binascii.b2a_base64(data, newline=False).decode()


def binary(name: str, data: bytes | None) -> str | None:
    """Encodes an argument that must be bytes. The node would read a str as Base64."""
    if not isinstance(data, bytes | bytearray | memoryview | None):
        raise TypeError(f"{name} must be bytes, not {type(data).__name__}; encode a string with str.encode")
    return None if data is None else to_base64(data)


def tagged(value: Any) -> Any:
    """Replaces bytes at any depth with {"base64": …}, for arguments that can be text or binary."""
    if isinstance(value, bytes | bytearray | memoryview):
        return {"base64": to_base64(value)}
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        value = _plain(value)
    if isinstance(value, Mapping):
        return {name: tagged(item) for name, item in value.items()}
    return [tagged(item) for item in value] if isinstance(value, list | tuple | set | frozenset) else value


def untagged(value: Any) -> Any:
    """Replaces {"base64": …} with bytes, also in nested lists."""
    if isinstance(value, list):
        return [untagged(item) for item in value]
    return from_base64(value["base64"]) if isinstance(value, dict) else value


def from_base64(text: str) -> bytes:
    return binascii.a2b_base64(text)


Duration = str | timedelta
"""A timedelta, or a string such as "250ms", "10m" or "1h30m"."""


def duration(value: Duration | None) -> str | None:
    """Returns a duration as the node reads it."""
    return f"{value // timedelta(microseconds=1)}us" if isinstance(value, timedelta) else value


def given(**arguments: Any) -> dict[str, Any]:
    """Returns the arguments that are not None. A trailing underscore is removed from their names."""
    return {name.removesuffix("_"): value for name, value in arguments.items() if value is not None}


def content(data: str | bytes) -> dict[str, str]:
    """Returns text or bytes as the argument of an operation."""
    return {"text": data} if isinstance(data, str) else {"base64": to_base64(data)}
