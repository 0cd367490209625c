"""Converts between JSON and the Python types that the usual driver of each database uses."""

import json
import math
import re
from collections.abc import Callable
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal
from enum import Enum
from typing import Any
from uuid import UUID

from .. import codec

Reader = Callable[[Any], Any]


def _clock(value: timedelta) -> str:
    minutes, rest = divmod(abs(value), timedelta(minutes=1))
    return f"{'-' if value < timedelta() else ''}{minutes // 60}:{minutes % 60:02}:{rest.seconds:02}.{rest.microseconds:06}"


def _element(value: Any) -> str:
    if isinstance(value, list | tuple):
        return "{" + ",".join(map(_element, value)) + "}"
    text = "\\x" + value.hex() if isinstance(value, bytes) else str(parameter(value, "postgres"))
    return "NULL" if value is None else '"' + text.replace("\\", "\\\\").replace('"', '\\"') + '"'


def parameter(value: Any, driver: str) -> Any:
    """Returns a parameter as the node reads it. A list is a PostgreSQL array; a tuple is a list for IN."""
    if isinstance(value, Enum):
        return parameter(value.value, driver)
    if isinstance(value, bytes | bytearray | memoryview):
        return {"base64": codec.to_base64(value)}
    if isinstance(value, Decimal | float) and not math.isfinite(value):
        return str(value)
    if isinstance(value, Decimal):
        return codec.LongNumber(format(value, "f"))
    if isinstance(value, datetime) and driver == "sqlserver":
        return value.isoformat()  # without the T, the login's language decides the order of day and month
    if isinstance(value, datetime):
        return value.isoformat(" " if value.tzinfo is None or driver == "sqlite" else "T")
    if isinstance(value, timedelta):
        return _clock(value)
    if isinstance(value, dict):
        return codec.dumps(value).decode()
    if isinstance(value, list) and driver == "postgres":
        return _element(value)
    if isinstance(value, list | tuple | set | frozenset):
        return [parameter(item, driver) for item in value]
    return value


def _any(value: Any) -> Any:
    return codec.from_base64(value["base64"]) if isinstance(value, dict) else float(value) if isinstance(value, Decimal) else value


def _microseconds(text: str) -> str:
    return re.sub(r"\.(\d+)", lambda m: "." + m[1][:6].ljust(6, "0"), text)


def _timestamp(text: str) -> datetime:
    return datetime.fromisoformat(_microseconds(text.removesuffix("Z")))


def _interval(text: str) -> timedelta:
    days = sum(int(n) * {"year": 365, "mon": 30, "day": 1}[unit] for n, unit in re.findall(r"(-?\d+) (year|mon|day)", text))
    clock = re.search(r"(-?)(\d+):(\d+):([\d.]+)", text)
    rest = timedelta(hours=int(clock[2]), minutes=int(clock[3]), seconds=float(clock[4])) if clock else timedelta()
    return timedelta(days) + (-rest if clock and clock[1] else rest)


def _number(value: Any) -> int | Decimal:
    number = Decimal(str(value))
    return int(number) if number == number.to_integral_value() else number


def _array(text: str, read: Reader) -> list[Any]:
    stack: list[list[Any]] = [[]]
    for match in re.finditer(r'"((?:[^"\\]|\\.)*)"|([{}])|([^,{}]+)', text[text.index("{") :], re.DOTALL):
        if match[2] == "{":
            stack[-1].append(inner := list[Any]())
            stack.append(inner)
        elif match[2]:
            stack.pop()
        else:
            stack[-1].append(None if match[3] == "NULL" else read(match[3] or re.sub(r"\\(.)", r"\1", match[1], flags=re.DOTALL)))
    result: list[Any] = stack[0][0]
    return result


def _sqlite_time(text: str) -> str:
    """Restores the format in which Python stores times. The node has normalized them to RFC 3339."""
    return _microseconds(text.removesuffix("Z").replace("T", " ")) if re.fullmatch(r"[\d:.T-]+Z?", text) else text


def _sqlite_number(text: str) -> int | float:
    return int(text) if text.lstrip("-").isdigit() else float(text)


_READERS: dict[str, dict[str, Reader]] = {
    "postgres": {
        "NUMERIC": Decimal,
        "FLOAT4": float,
        "FLOAT8": float,
        "OID": int,
        **dict.fromkeys(("INT2VECTOR", "OIDVECTOR", "22", "30"), lambda text: [*map(int, text.split())]),  # by name or OID
        "DATE": date.fromisoformat,
        "TIME": lambda text: time.fromisoformat(_microseconds(text)),
        "TIMESTAMP": _timestamp,
        "TIMESTAMPTZ": lambda text: _timestamp(text).replace(tzinfo=timezone.utc),
        "INTERVAL": _interval,
        "UUID": UUID,
    },
    "mysql": {"DECIMAL": Decimal, "DATE": date.fromisoformat, "TIME": _interval, "DATETIME": _timestamp, "TIMESTAMP": _timestamp},
    "sqlite": {"NUMERIC": _sqlite_number, "DECIMAL": _sqlite_number}
    | dict.fromkeys(("DATE", "TIME", "DATETIME", "TIMESTAMP"), _sqlite_time),
    "oracle": {"NUMBER": _number, "DATE": _timestamp, "TIMESTAMP": _timestamp},
    "sqlserver": {
        **dict.fromkeys(("DECIMAL", "MONEY", "SMALLMONEY"), Decimal),
        **dict.fromkeys(("REAL", "FLOAT"), float),
        **dict.fromkeys(("SMALLDATETIME", "DATETIME", "DATETIME2"), _timestamp),
        "DATETIMEOFFSET": lambda text: _timestamp(text).replace(tzinfo=timezone.utc),
        "DATE": date.fromisoformat,
        "TIME": lambda text: time.fromisoformat(_microseconds(text)),
        "UNIQUEIDENTIFIER": UUID,
    },
}
_ELEMENTS: dict[str, Reader] = {
    **_READERS["postgres"],
    **dict.fromkeys(("INT2", "INT4", "INT8"), int),
    **dict.fromkeys(("JSON", "JSONB"), json.loads),
    "BOOL": lambda text: text == "t",
    "TIMESTAMPTZ": lambda text: datetime.fromisoformat(_microseconds(re.sub(r"([+-]\d\d)$", r"\1:00", text))),
}


def reader(type_name: str, driver: str) -> Reader:
    """Returns the conversion for the values of a column, other than NULL."""
    name = type_name.partition("(")[0].strip().upper()
    if name in ("JSON", "JSONB") and driver != "sqlite":
        return (lambda value: value) if driver == "postgres" else (lambda value: codec.dumps(value).decode())
    convert = _READERS[driver].get(name)
    if driver == "postgres" and name.startswith("_"):
        return lambda text: _array(text, _ELEMENTS.get(name[1:], str))
    if convert is None:
        return _any

    def read(value: Any) -> Any:
        try:
            return convert(value) if isinstance(value, str) or convert is float else _any(value)
        except (ValueError, ArithmeticError):  # such as infinity, or MySQL's 0000-00-00
            return value

    return read
