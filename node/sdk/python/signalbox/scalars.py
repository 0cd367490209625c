"""Schemas and converters of the scalar types."""

import re
from collections.abc import Callable, Iterable
from datetime import date, datetime, time
from decimal import Decimal
from typing import Annotated, Any

from . import codec

Reader = Callable[[Any], Any]


class Mismatch(ValueError):
    """A value does not match its type."""

    def __init__(self, reason: str, path: Iterable[object] = ()) -> None:
        super().__init__(reason)
        self.reason = reason
        self.path = [str(part) for part in path]
        self.others: list[Mismatch] = []
        """Further mismatches that the same check found."""

    def within(self, key: object) -> None:
        """Prepends a property or an index to the paths."""
        for mismatch in (self, *self.others):
            mismatch.path.insert(0, str(key))

    @property
    def details(self) -> list[dict[str, str]]:
        return [{"pointer": mismatch.pointer, "message": mismatch.reason} for mismatch in (self, *self.others)]

    @property
    def pointer(self) -> str:
        return "".join("/" + part.replace("~", "~0").replace("/", "~1") for part in self.path)

    def __str__(self) -> str:
        return f"{self.pointer}: {self.reason}" if self.path else self.reason


def _iso(text: str) -> str:
    """Rewrites RFC 3339 for Python 3.10, which reads neither Z nor fractions of any length."""
    return re.sub(r"\.(\d+)", lambda m: "." + m[1][:6].ljust(6, "0"), text.upper().replace("Z", "+00:00"))


def parse_datetime(text: str) -> datetime:
    return datetime.fromisoformat(_iso(text))


def _integer(value: Any) -> int:
    number = int(value)
    if not isinstance(value, str) and number != value:
        raise ValueError
    return number


def _boolean(value: Any) -> bool:
    if value not in (0, 1):  # SQLite and MySQL store booleans as integers
        raise ValueError
    return bool(value)


def _bytes(value: Any) -> bytes:
    return value if isinstance(value, bytes) else codec.from_base64(value)


def _reader(name: str, exact: type, accepted: tuple[type, ...], convert: Reader) -> Reader:
    def read(value: Any) -> Any:
        if type(value) is exact:
            return value
        if isinstance(value, accepted) and not isinstance(value, bool):
            try:
                return convert(value)
            except (ValueError, ArithmeticError):
                raise Mismatch(f"is not {name}") from None
        raise Mismatch(f"expected {name}, got {type(value).__name__}")

    return read


_NUMERIC = (int, float, Decimal, str)  # SQL returns large and exact numbers as strings
_DECIMAL = {"type": "string", "format": "decimal", "pattern": r"^-?(0|[1-9][0-9]*)(\.[0-9]+)?$"}
_TIME = {"type": "string", "pattern": r"^\d\d:\d\d(:\d\d(\.\d+)?)?([Zz]|[+-]\d\d:\d\d)?$"}

LOCAL_PATTERN = r"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?$"
LOCAL = {"type": "string", "pattern": LOCAL_PATTERN}

LocalDateTime = Annotated[datetime, LOCAL_PATTERN]
"""A naive datetime: a date and time without a UTC offset, such as 2026-11-23T10:00:00."""

_SCALARS: dict[type, tuple[dict[str, Any], str, tuple[type, ...], Reader]] = {
    type(None): ({"type": "null"}, "null", (), str),
    str: ({"type": "string"}, "a string", (), str),
    bool: ({"type": "boolean"}, "a boolean", (int,), _boolean),
    int: ({"type": "integer"}, "an integer", _NUMERIC, _integer),
    float: ({"type": "number"}, "a number", _NUMERIC, float),
    Decimal: (_DECIMAL, "a decimal number", _NUMERIC, lambda value: Decimal(str(value))),
    datetime: ({"type": "string", "format": "date-time"}, "a timestamp", (str,), parse_datetime),
    date: ({"type": "string", "format": "date"}, "a date", (str,), date.fromisoformat),
    time: (_TIME, "a time", (str,), lambda value: time.fromisoformat(_iso(value))),
    bytes: ({"type": "string", "contentEncoding": "base64", "pattern": "^[A-Za-z0-9+/]*={0,2}$"}, "Base64", (str,), _bytes),
}


def scalar(hint: Any) -> tuple[dict[str, Any], Reader] | None:
    """Returns the schema and converter of a scalar type, or None for any other type."""
    hint = type(None) if hint is None else hint
    if not isinstance(hint, type):
        return None
    if (hint.__module__, hint.__name__) == ("uuid", "UUID"):  # importing uuid would cost every worker memory
        return {"type": "string", "format": "uuid"}, _reader("a UUID", hint, (str,), hint)
    if hint not in _SCALARS:
        return None
    schema, name, accepted, convert = _SCALARS[hint]
    return schema, _reader(name, hint, accepted, convert)
