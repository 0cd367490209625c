"""The single function through which a service reaches the node."""

import threading
from collections.abc import Callable
from contextvars import ContextVar
from typing import Any

from .errors import ServiceError

Host = Callable[[str, Any], Any]
"""Runs an operation with its arguments and returns its result, or raises ServiceError."""

current: ContextVar[Host | None] = ContextVar("signalbox.host", default=None)
"""The host of the call that is running on this thread."""


INHERITED = "signalbox_host"
"""The attribute of a Thread with the host of the call that started it or submitted its task."""

in_worker = False
"""Whether a node or signalbox test started this process, rather than pytest or a script."""


def active() -> Host | None:
    """Returns the host of the call that this thread works for."""
    return current.get() or getattr(threading.current_thread(), INHERITED, None)


def run(operation: str, arguments: Any) -> Any:
    """Runs an operation for the current call."""
    if host := active():
        return host(operation, arguments)
    if in_worker:
        raise ServiceError(
            "unknown_operation",
            f"{operation} is available only during a call; in a thread that the call did not start, use contextvars.copy_context().run",
        )
    from .testing import standalone

    return standalone.run(operation, arguments)
