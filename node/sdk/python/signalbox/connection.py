"""The base of all outgoing connections."""

from typing import Any

from .errors import ServiceError
from .host import Host
from .schema import reader


class Connection:
    """An outgoing connection. Its methods raise ServiceError."""

    def __init__(self, host: Host, name: str) -> None:
        self._host = host
        self.name = name

    def _run(self, operation: str, arguments: dict[str, Any], result: Any = Any) -> Any:
        try:
            return reader(result)(self._host(operation, {"connection": self.name, **arguments}))
        except ServiceError as error:
            before, choice, names = error.message.partition("exactly one of ")
            error.message = before + choice + names.replace("base64", "data")  # its name in Python
            raise

    def ping(self) -> dict[str, Any]:
        """Tests the connection and returns its health."""
        health: dict[str, Any] = self._run("outgoing.ping", {})
        return health
