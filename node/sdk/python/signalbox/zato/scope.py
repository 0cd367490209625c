"""The origin of a call, and its connection to the node."""

from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from .. import host


@dataclass
class Handoff:
    """The objects that a call passes by reference to a service in the same package."""

    payload: Any
    options: dict[str, Any]
    done: bool = False
    result: Any = None
    error: Exception | None = None


@dataclass
class Scope:
    """One call of a service."""

    host: host.Host
    invoke: Callable[[str, bytes, Handoff], bytes]
    cid: str
    channel: str
    input: bytes
    """JSON."""
    http: dict[str, Any] | None = None
    unparsed: dict[str, Any] = field(default_factory=dict)
    """The fields of service.Unparsed."""
    handoff: Handoff | None = None
    profile: str = "4.1"
    spawned: list[Any] = field(default_factory=list)
    """The results of `self.spawn` that the call has not waited for."""

    def run(self, operation: str, arguments: Any) -> Any:
        """Runs an operation for the innermost call, since connections and locks can be passed between calls."""
        return (host.current.get() or self.host)(operation, arguments)

    @property
    def options(self) -> dict[str, Any]:
        """The keyword arguments of `invoke`."""
        return self.handoff.options if self.handoff else {}
