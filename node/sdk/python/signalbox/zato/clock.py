"""`self.time`, with the English format tokens of the arrow library."""

import re
from contextlib import suppress
from datetime import date, datetime, timedelta, timezone, tzinfo
from typing import Any

from .elements import parse_time
from .kvdb import Redis
from .scope import Scope
from .unsupported import Partial, fail

_DATE = "YYYY-MM-DD"
_TIMESTAMP = "YYYY-MM-DDTHH:mm:ss.SSSSSS"
_TOKEN = re.compile(r"\[([^\]]*)\]|YYYY|YY|M{1,4}|Do|D{1,4}|d{1,4}|HH?|hh?|mm?|ss?|S{1,6}|Z{1,3}|[aAXxW]")
_MONTHS = "January February March April May June July August September October November December".split()  # noqa: SIM905
_DAYS = "Monday Tuesday Wednesday Thursday Friday Saturday Sunday".split()  # noqa: SIM905


def _write(moment: datetime, token: str) -> str:
    hour = moment.hour % 12 or 12
    numbers = {"M": moment.month, "D": moment.day, "H": moment.hour, "h": hour, "m": moment.minute, "s": moment.second}
    if token[0] in numbers and token in (token[0], token[0] * 2):
        return str(numbers[token[0]]).zfill(len(token))
    if token[0] == "S":
        return f"{moment.microsecond:06}"[: len(token)]
    month, weekday, offset, week = _MONTHS[moment.month - 1], _DAYS[moment.weekday()], moment.strftime("%z"), moment.isocalendar()
    ordinal = "th" if 10 < moment.day < 14 else {1: "st", 2: "nd", 3: "rd"}.get(moment.day % 10, "th")
    texts = {
        "YYYY": f"{moment.year:04}",
        "YY": f"{moment.year % 100:02}",
        "MMMM": month,
        "MMM": month[:3],
        "DDDD": moment.strftime("%j"),
        "DDD": moment.strftime("%j").lstrip("0"),
        "Do": f"{moment.day}{ordinal}",
        "dddd": weekday,
        "ddd": weekday[:3],
        "d": str(moment.isoweekday()),
        "ZZZ": moment.tzname(),
        "ZZ": f"{offset[:3]}:{offset[3:5]}",
        "Z": offset[:5],
        "a": "am" if moment.hour < 12 else "pm",
        "A": "AM" if moment.hour < 12 else "PM",
        "X": str(moment.timestamp()),
        "x": str(round(moment.timestamp() * 1_000_000)),
        "W": f"{week.year}-W{week.week:02}-{week.weekday}",
    }
    return texts.get(token) or fail("the time format token " + token)


def write(moment: datetime, layout: str) -> str:
    return _TOKEN.sub(lambda match: _write(moment, match[0]) if match[1] is None else match[1], layout)


_DIRECTIVES = dict(
    pair.split("=")
    for pair in "YYYY=%Y YY=%y MMMM=%B MMM=%b MM=%m M=%m DDDD=%j DDD=%j DD=%d D=%d dddd=%A ddd=%a HH=%H H=%H hh=%I h=%I mm=%M m=%M "  # noqa: SIM905
    "ss=%S s=%S ZZ=%z Z=%z a=%p A=%p S=%f SS=%f SSS=%f SSSS=%f SSSSS=%f SSSSSS=%f".split()
)


def read(text: str, layout: str) -> datetime:
    """Parses a time, which is in UTC unless it has an offset."""
    if layout == "X":
        return datetime.fromtimestamp(float(text), timezone.utc)

    def directive(match: re.Match[str]) -> str:
        return match[1] if match[1] is not None else _DIRECTIVES.get(match[0]) or fail("parsing the time format token " + match[0])

    pattern = _TOKEN.sub(directive, layout.replace("%", "%%"))
    # strptime applies AM and PM only to %I, and reads 12 as midnight without them.
    pattern = pattern.replace("%H", "%I") if "%p" in pattern else pattern.replace("%I", "%H")
    if not re.search("%[Yy]", pattern):
        text, pattern = "0001 " + text, "%Y " + pattern
    return _aware(datetime.strptime(text, pattern))


def _aware(value: Any) -> datetime:
    value = getattr(value, "datetime", value)  # an Arrow
    if isinstance(value, int | float):
        return datetime.fromtimestamp(value, timezone.utc)
    moment = value if isinstance(value, datetime) else parse_time(value.isoformat() if isinstance(value, date) else value)
    return moment if moment.tzinfo else moment.replace(tzinfo=timezone.utc)


def _now(tz: Any) -> datetime:
    if tz is None or tz == "local":
        return datetime.now(timezone.utc).astimezone()
    if isinstance(tz, tzinfo):
        return datetime.now(tz)
    if tz in ("UTC", "utc", "Z") or tz.startswith(("+", "-")):
        return datetime.now(datetime.strptime(tz, "%z").tzinfo if tz[0] in "+-" else timezone.utc)
    from zoneinfo import ZoneInfo

    return datetime.now(ZoneInfo(tz))


class Time(Partial):
    """The default zone is that of the node."""

    _label = "self.time"

    def __init__(self, scope: Scope) -> None:
        self._scope = scope
        self._format = "YYYY-MM-DD HH:mm:ss" if scope.profile == "3.0" else "YYYY-MM-DDTHH:mm:ss"

    def _layout(self, layout: str) -> str:
        """Returns a format, which "kvdb:NAME" reads from the key/value store."""
        if not layout.startswith("kvdb:"):
            return layout
        if not (stored := Redis(self._scope).get(key := "kvdb:date-format:" + layout[5:])):
            raise ValueError(f"the time format {layout} does not exist; store it under the key {key}")
        return stored

    def _result(self, moment: datetime, layout: str | None, needs_format: bool) -> Any:
        if needs_format:
            return write(moment, self._layout(layout or self._format))
        with suppress(ImportError):
            return __import__("arrow").Arrow.fromdatetime(moment)
        return moment

    def now(self, format: str | None = None, tz: Any = None, needs_format: bool = True, delta: timedelta | None = None) -> Any:
        return self._result(_now(tz) + (delta or timedelta()), format, needs_format)

    def utcnow(self, format: str | None = None, needs_format: bool = True) -> Any:
        return self.now(format, "UTC", needs_format)

    def utcnow_as_float(self, *_: Any, **__: Any) -> float:
        return _now("UTC").timestamp()

    def today(self, format: str = _DATE, tz: Any = None, needs_format: bool = True) -> Any:
        return self._result(_now(tz).replace(hour=0, minute=0, second=0, microsecond=0), format, needs_format)

    def yesterday(self, format: str | None = None, tz: Any = None, needs_format: bool = True) -> Any:
        return self.now(format, tz, needs_format, timedelta(days=-1))

    def tomorrow(self, format: str | None = None, tz: Any = None, needs_format: bool = True) -> Any:
        return self.now(format, tz, needs_format, timedelta(days=1))

    def isonow(self, tz: Any = None, needs_format: bool = True) -> Any:
        return self.now(_TIMESTAMP, tz, needs_format)

    def isoutcnow(self, needs_format: bool = True) -> Any:
        return self.now(_TIMESTAMP, "UTC", needs_format)

    def one_day_from(self, date: Any, format: str = _DATE, needs_format: bool = True) -> Any:
        return self._result(_aware(date) + timedelta(days=1), format, needs_format)

    def one_hour_from(self, date: Any, format: str = _DATE, needs_format: bool = True) -> Any:
        return self._result(_aware(date) + timedelta(hours=1), format, needs_format)

    def one_minute_from(self, date: Any, format: str = _DATE, needs_format: bool = True) -> Any:
        return self._result(_aware(date) + timedelta(minutes=1), format, needs_format)

    def reformat(self, value: str, from_: str, to: str) -> str:
        return write(read(value, self._layout(from_)), self._layout(to))
