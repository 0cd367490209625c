"""The small objects that a service reaches through self: channel, server, time, crypto and lock."""

import os
import re
from collections.abc import Mapping
from contextlib import suppress
from datetime import datetime, timezone
from functools import cached_property
from typing import Any

from ..errors import ServiceError
from ..runtime import faults
from . import config
from .bunch import Bunch
from .errors import LockTimeout
from .kvdb import KVDB
from .scope import Scope
from .unsupported import Partial, fail

_SECRET = re.compile("password|secret|token|auth_data|api_?key", re.IGNORECASE)
_CHANNELS = {"http": "http-soap", "async": "invoke-async", "scheduler": "scheduler", "amqp": "amqp", "topic": "publish"}


def utcnow() -> datetime:
    return datetime.now(timezone.utc).replace(tzinfo=None)


def new_cid(*_: Any, **__: Any) -> str:
    return os.urandom(12).hex()


def without_secrets(value: Any) -> Any:
    if isinstance(value, Mapping):
        return {key: "(hidden)" if _SECRET.search(str(key)) else without_secrets(item) for key, item in value.items()}
    return [without_secrets(item) for item in value] if isinstance(value, list) else value


class Channel(str):
    """The type of the calling channel. It is a string before 3.0, and an object since then."""

    _scope: Scope

    @classmethod
    def of(cls, scope: Scope) -> "Channel":
        result = cls(scope.options.get("channel") or _CHANNELS.get(scope.channel, "invoke"))
        result._scope = scope
        return result

    @property
    def type(self) -> str:
        return str(self)

    @property
    def name(self) -> str | None:
        return self._scope.unparsed.get("channel")

    @cached_property
    def security(self) -> Bunch:
        user = self._scope.run("call.user", None) or {}
        return Bunch(name=user.get("security"), username=user.get("name"))

    @property
    def sec(self) -> Bunch:
        return self.security


class Crypto(Partial):
    _label = "self.crypto"

    @staticmethod
    def decrypt(value: Any) -> Any:
        """Returns its argument, because secret input is not encrypted."""
        return value

    @staticmethod
    def generate_secret(bits: int = 256) -> bytes:
        import base64

        return base64.urlsafe_b64encode(os.urandom(bits // 8))

    @staticmethod
    def generate_password(bits: int = 192, to_str: bool = False) -> bytes | str:
        secret = Crypto.generate_secret(bits)
        return secret.decode() if to_str else secret


class Server(Partial):
    _label = "self.server"
    name = "signalbox"
    decrypt = staticmethod(Crypto.decrypt)

    def __init__(self, scope: Scope) -> None:
        self._scope = scope

    @property
    def kvdb(self) -> KVDB:
        return KVDB(self._scope)

    @property
    def user_config(self) -> Bunch:
        return config.load(faults.root)


class Time(Partial):
    _label = "self.time"

    @staticmethod
    def _format(moment: datetime, layout: str) -> str:
        tokens = {"YYYY": "%Y", "MM": "%m", "DD": "%d", "HH": "%H", "mm": "%M", "ss": "%S", "SSSSSS": "%f"}

        def token(match: re.Match[str]) -> str:
            return moment.strftime(tokens.get(match[0]) or fail("the time format " + match[0]))

        return re.sub(r"([YMDHhmsSZdA])\1*", token, layout)

    def now(self, format: str = "YYYY-MM-DDTHH:mm:ss", tz: str = "UTC", needs_format: bool = True) -> Any:
        from zoneinfo import ZoneInfo

        moment = datetime.now(timezone.utc if tz == "UTC" else ZoneInfo(tz))
        if needs_format:
            return self._format(moment, format)
        try:
            return __import__("arrow").Arrow.fromdatetime(moment)
        except ImportError:
            return moment

    def utcnow(self, format: str = "YYYY-MM-DDTHH:mm:ss", needs_format: bool = True) -> Any:
        return self.now(format, "UTC", needs_format)

    def today(self, format: str = "YYYY-MM-DD", tz: str = "UTC", needs_format: bool = True) -> Any:
        return self.now(format, tz, needs_format)


class Lock:
    def __init__(self, scope: Scope, name: Any, wait: float) -> None:
        self._scope, self._wait, self._id = scope, wait, 0
        self.name = str(name)

    @property
    def acquired(self) -> bool:
        return bool(self._id)

    def acquire(self) -> bool:
        name = self.name
        if len(name.encode()) > 90 or name != name.strip():
            import hashlib

            name = hashlib.sha256(name.encode()).hexdigest()
        try:
            self._id = self._scope.run("lock.take", {"name": name, "wait": f"{round(1000 * (self._wait or 0))}ms"})["id"]
        except ServiceError as error:
            if error.code != "lock.held":
                raise
            raise LockTimeout(self._scope.cid, error.message) from None
        return True

    def release(self) -> None:
        if self._id:
            with suppress(ServiceError):  # the node also releases it when the call ends
                self._scope.run("lock.release", {"id": self._id})
            self._id = 0

    def __enter__(self) -> "Lock":
        self.acquire()
        return self

    def __exit__(self, *_: object) -> None:
        self.release()
