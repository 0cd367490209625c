"""`self.outgoing`: finds connections by their Zato names."""

import re
from collections.abc import Callable
from functools import cached_property
from typing import Any

from .scope import Scope
from .unsupported import Partial

_ALSO = {"ftp": "sftp"}


def clean_name(name: str) -> str:
    """Returns the name that `signalbox import zato` gives to a definition."""
    cleaned = re.sub(r"-?[^\w .\-:()@+]+", "-", name.strip())
    return re.sub(r"^[\W_]+", "", cleaned).rstrip("- ")


class Store:
    """The connections of one type."""

    def __init__(self, scope: Scope, kind: str, suffix: str, wrap: Callable[[Scope, str, dict[str, Any]], Any]) -> None:
        self._scope, self._kind, self._suffix, self._wrap = scope, kind, suffix, wrap
        self._found: dict[str, Any] = {}

    def get(self, name: str, default: Any = None) -> Any:
        """Returns a connection, or None if it does not exist."""
        if name not in self._found:
            # The importer adds the suffix if connections of two types have the same name.
            for candidate in dict.fromkeys((name, clean_name(name), f"{clean_name(name)}-{self._suffix}")):
                description = self._scope.run("outgoing.describe", {"connection": candidate})
                if description and description["type"] in (self._kind, _ALSO.get(self._kind)):
                    self._found[name] = self._wrap(self._scope, candidate, description)
                    break
        return self._found.get(name, default)

    def __getitem__(self, name: str) -> Any:
        if (connection := self.get(name)) is None:
            raise KeyError(f"the outgoing {self._kind} connection {name} does not exist")
        return connection

    def __contains__(self, name: str) -> bool:
        return self.get(name) is not None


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


class Outgoing(Partial):
    _label = "self.outgoing"

    def __init__(self, scope: Scope) -> None:
        self.rest = self.plain_http = Store(scope, "http", "rest", _rest)
        self.sql = Store(scope, "sql", "sql", _sql)
        self.soap = Store(scope, "http", "soap", _soap)
        self.ftp = Store(scope, "ftp", "ftp", _ftp)
        self._scope = scope

    @cached_property
    def amqp(self) -> Any:
        from .messaging import AMQP

        return AMQP(self._scope)
