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
from .crypto import PREFIX, Crypto
from .errors import LockTimeout
from .kvdb import KVDB
from .scope import Scope
from .unsupported import Partial, Unsupported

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

    @property
    def data_format(self) -> str | None:
        from .message import data_format

        return data_format(self._scope) if self._scope.http else None

    @property
    def is_internal(self) -> bool:
        return False

    @cached_property
    def security(self) -> Bunch:
        user = self._scope.run("call.user", None) or {}
        kind = self._scope.unparsed.get("securityType")
        kinds = {"basic": "basic_auth", "certificate": "mtls", "jwt": "oauth" if self._scope.profile == "4.1" else "jwt"}
        unknown = Unsupported("channel.security.type outside a REST channel") if user else None
        return Bunch(name=user.get("security"), username=user.get("name"), type=kinds.get(kind, kind) if kind else unknown)

    @property
    def sec(self) -> Bunch:
        return self.security


class Server(Partial):
    _label = "self.server"
    name = "signalbox"
    crypto_manager = Crypto()
    decrypt, hash_secret, verify_hash = crypto_manager.decrypt, staticmethod(Crypto.hash_secret), staticmethod(Crypto.verify_hash)

    def __init__(self, scope: Scope) -> None:
        self._scope = scope

    def encrypt(self, data: str | bytes) -> str | None:
        return PREFIX + self.crypto_manager.encrypt(data, needs_str=True) if data else None

    @property
    def kvdb(self) -> KVDB:
        return KVDB(self._scope)

    @property
    def user_config(self) -> Bunch:
        return config.load(faults.root)


class Metrics:
    """`self.metrics`. As in Zato 4.1, its methods record nothing."""

    def push(self, event_name: str, value: float) -> None: ...
    def incr(self, event_name: str, value: int = 1) -> None: ...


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
