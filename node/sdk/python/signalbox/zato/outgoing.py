"""`self.outgoing`: the connections of each type."""

import json
import os
from functools import cached_property
from typing import Any

from .. import codec
from . import values
from .lookup import Store
from .scope import Scope
from .unsupported import Partial


def _rest(scope: Scope, name: str, description: dict[str, Any]) -> Any:
    from .rest import Connection

    return Connection(scope, name, description)


def _sql(scope: Scope, name: str, description: dict[str, Any]) -> Any:
    from .sql import Pool

    return Pool(scope, name, description["driver"])


def _soap(scope: Scope, name: str, _: dict[str, Any]) -> Any:
    from .soap import Connection

    return Connection(scope, name)


def _ftp(scope: Scope, name: str, _: dict[str, Any]) -> Any:
    from .ftp import Files

    return Files(scope, name)


def _sftp(scope: Scope, name: str, description: dict[str, Any]) -> Any:
    from .sftp import SFTP

    return SFTP(scope, name, description)


def _smb(scope: Scope, name: str, description: dict[str, Any]) -> Any:
    from .smb import SMB

    return SMB(scope, name, description)


def _mllp(scope: Scope, name: str, description: dict[str, Any]) -> Any:
    from .mllp import Connection

    return Connection(scope, name, description)


def _ldap(scope: Scope, name: str, _: dict[str, Any]) -> Any:
    from .ldap import LDAP

    return LDAP(scope, name)


class Kafka(Partial):
    _label = "self.out.kafka[…]"

    def __init__(self, scope: Scope, name: str, _: dict[str, Any]) -> None:
        self._scope, self.name = scope, name

    def send(self, data: Any) -> None:
        """Publishes to the connection's topic, and waits for the confirmation."""
        body = codec.content(data) if isinstance(data, str | bytes) else {"json": json.loads(values.encode(data))}
        self._scope.run("kafka.publish", {"connection": self.name, **body})


class HL7(Partial):
    _label = "self.out.hl7"

    def __init__(self, scope: Scope) -> None:
        self.mllp = Store(scope, "tcp", "mllp", _mllp)


class REST(Store):
    """`self.rest`: connections by name, by `$VARIABLE` or as attributes, and requests to any URL."""

    def __init__(self, scope: Scope) -> None:
        super().__init__(scope, "http", "rest", _rest)

    def __getitem__(self, name: str) -> Any:
        return super().__getitem__(os.environ[name[1:]] if name.startswith("$") else name)

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):
            raise AttributeError(name)
        if name in ("post", "put", "patch", "delete", "head"):
            return _requests(name)
        if name in self:
            return self[name]
        description = self._scope.run("outgoing.describe", {"connection": name, "identifier": True})
        return self[(description or {}).get("name", name)]

    def get(self, name: Any = None, *args: Any, **options: Any) -> Any:
        """Sends a request if the argument is a URL, and otherwise returns a connection or None."""
        url = options.pop("url", name)
        return _requests("get")(url, *args, **options) if "://" in url else super().get(url, *args, **options)


def _requests(method: str) -> Any:
    try:
        return getattr(__import__("requests"), method)
    except ImportError:
        raise RuntimeError(f"self.rest.{method}(url) requires the requests library; install it, or use an outgoing connection") from None


class Outgoing(Partial):
    _label = "self.outgoing"

    def __init__(self, scope: Scope) -> None:
        self.rest = self.plain_http = Store(scope, "http", "rest", _rest)
        self.sql = Store(scope, "sql", "sql", _sql)
        self.soap = Store(scope, "http", "soap", _soap)
        self.ftp = Store(scope, "ftp", "ftp", _ftp)
        self.sftp = Store(scope, "sftp", "sftp", _sftp)
        self.ldap = Store(scope, "ldap", "ldap", _ldap)
        self.kafka = Store(scope, "kafka", "kafka", Kafka)
        self._scope = scope

    @cached_property
    def smb(self) -> Store:
        return Store(self._scope, "smb", "smb", _smb)

    @cached_property
    def hl7(self) -> HL7:
        return HL7(self._scope)

    @cached_property
    def amqp(self) -> Any:
        from .messaging import AMQP

        return AMQP(self._scope)
