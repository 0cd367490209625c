"""A clock that the test advances."""

import datetime as dt
import os
import re
import sys
import time
from contextlib import ExitStack
from types import BuiltinFunctionType, ModuleType, SimpleNamespace
from typing import Any

from .. import codec, host
from ..errors import ServiceError
from ..scalars import parse_datetime

_SECONDS = {"ns": 1e-9, "us": 1e-6, "µs": 1e-6, "ms": 1e-3, "s": 1, "m": 60, "h": 3600, "d": 86400, "w": 604800}
_SECONDS |= {"sec": 1, "min": 60, "second": 1, "minute": 60, "hour": 3600, "day": 86400, "week": 604800}
_PART = rf"(\d+(?:\.\d+)?) *({'|'.join(sorted(_SECONDS, key=len, reverse=True))})s? *"

_active: list["FakeClock"] = []


def seconds(duration: object) -> float:
    """Returns the length of a duration such as "1h30m"."""
    if not isinstance(duration, str) or not re.fullmatch(f"(?:{_PART})+", duration):
        raise ServiceError("invalid_arguments", f"{duration} is not a duration; expected a value such as 250ms, 2s or 1h30m")
    return sum(float(number) * _SECONDS[unit] for number, unit in re.findall(_PART, duration))


def now() -> float:
    """Returns the Unix time of the active clock, or the real one."""
    return _active[-1].now.timestamp() if _active else time.time()


class _Substitute(type):
    """The type of a class that behaves like its base, also in isinstance and as a type hint."""

    def __call__(cls, *args: Any, **kwargs: Any) -> Any:
        return cls.__mro__[1](*args, **kwargs)

    def __instancecheck__(cls, value: object) -> bool:
        return isinstance(value, cls.__mro__[1])

    def __eq__(cls, other: object) -> bool:
        return other is cls or other is cls.__mro__[1]

    def __hash__(cls) -> int:
        return hash(cls.__mro__[1])


def _substitutes() -> dict[int, object]:
    """Returns what replaces each source of the time, by its ID. The built-in classes cannot be changed."""

    def current(tz: dt.tzinfo | None = None) -> dt.datetime:
        return dt.datetime.fromtimestamp(now(), tz)

    date = _Substitute("date", (dt.date,), {"today": lambda: current().date()})
    methods = {"now": current, "today": current, "utcnow": lambda: current(dt.timezone.utc).replace(tzinfo=None)}
    datetime = _Substitute("datetime", (dt.datetime,), methods)
    functions = {
        "time": now,
        "time_ns": lambda: round(now() * 1e6) * 1000,
        "gmtime": lambda at=None: time.gmtime(now() if at is None else at),
        "localtime": lambda at=None: time.localtime(now() if at is None else at),
        "strftime": lambda layout, at=None: time.strftime(layout, at or time.localtime(now())),
    }
    return {
        id(dt.date): date,
        id(dt.datetime): datetime,
        id(dt): SimpleNamespace(**{**vars(dt), "date": date, "datetime": datetime}),
        id(time): SimpleNamespace(**{**vars(time), **functions}),
        **{id(getattr(time, name)): function for name, function in functions.items()},
    }


def _replace_factories(cls: type, substitutes: dict[int, object], undo: ExitStack) -> None:
    """Replaces default factories such as datetime.now, which a dataclass stores in its fields and its __init__."""
    places = [(field, "default_factory") for field in vars(cls).get("__dataclass_fields__", {}).values()]
    if places:
        places += [(cell, "cell_contents") for cell in getattr(vars(cls).get("__init__"), "__closure__", None) or ()]
    for place, name in places:
        factory = getattr(place, name)
        if isinstance(factory, BuiltinFunctionType) and id(factory.__self__) in substitutes:
            setattr(place, name, getattr(substitutes[id(factory.__self__)], factory.__name__))
            undo.callback(setattr, place, name, factory)


def _is_user_module(name: str, module: object) -> bool:
    package = name.partition(".")[0]
    if type(module) is not ModuleType or package == "signalbox" or package in sys.stdlib_module_names:
        return False
    file = vars(module).get("__file__") or ""
    return file.endswith(".py") and not {"site-packages", "dist-packages", "vendor"} & set(file.split(os.sep))


class FakeClock:
    """Stops the time inside a `with` block.

    It applies to the library, to the expiry of keys, cache entries and ctx.once results, and to datetime.now,
    date.today and time.time where the package's own modules have imported them at the top level.
    """

    def __init__(self, start: str | dt.datetime | None = None) -> None:
        at = parse_datetime(start) if isinstance(start, str) else start or dt.datetime.now(dt.timezone.utc)
        self.now = at.astimezone(dt.timezone.utc) if at.tzinfo else at.replace(tzinfo=dt.timezone.utc)
        self._undo = ExitStack()

    def advance(self, duration: str | dt.timedelta) -> None:
        """Moves the time forward."""
        if self not in _active:
            raise RuntimeError('the clock is not active; write "with FakeClock() as clock:"')
        self.now += dt.timedelta(seconds=seconds(codec.duration(duration)))
        _update_library()

    def __enter__(self) -> "FakeClock":
        substitutes = _substitutes()
        for module in [module for name, module in list(sys.modules.items()) if _is_user_module(name, module)]:
            for name, value in list(vars(module).items()):
                if id(value) in substitutes:
                    setattr(module, name, substitutes[id(value)])
                    self._undo.callback(setattr, module, name, value)
                elif isinstance(value, type):
                    _replace_factories(value, substitutes, self._undo)
        _active.append(self)
        _update_library()
        return self

    def __exit__(self, *_: object) -> None:
        self._undo.close()
        _active.remove(self)
        _update_library()


def _update_library() -> None:
    host.run("test.clock", {"now": _active[-1].now if _active else None})
