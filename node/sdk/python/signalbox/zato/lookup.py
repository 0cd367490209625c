"""Finds connections by their Zato names."""

import re
from collections.abc import Callable
from typing import Any

from . import errors
from .scope import Scope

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


def ping(scope: Scope, name: str) -> str:
    """Returns the state of a connection, or raises if it is down."""
    health = scope.run("outgoing.ping", {"connection": name})
    if health["state"] == "down":
        raise errors.ConnectionException(scope.cid, f"{name} is down: {health.get('last_error')}")
    return f"{name} is {health['state']}"
