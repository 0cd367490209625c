"""The single function through which a service reaches the node."""

from collections.abc import Callable
from contextvars import ContextVar
from typing import Any

from .errors import ServiceError

Host = Callable[[str, Any], Any]
"""Runs an operation with its arguments and returns its result, or raises ServiceError."""

current: ContextVar[Host | None] = ContextVar("signalbox.host", default=None)
"""The host of the call that is running on this thread."""


def run(operation: str, arguments: Any) -> Any:
    """Runs an operation for the current call."""
    host = current.get()
    if host is None:
        raise ServiceError(
            "unknown_operation",
            f"{operation} is available only during a call or under signalbox test; in your own thread, use contextvars.copy_context().run",
        )
    return host(operation, arguments)
