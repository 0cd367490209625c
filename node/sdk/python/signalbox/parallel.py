"""Runs outgoing calls and services concurrently."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from . import codec
from .errors import ServiceError, from_node
from .host import Host


@dataclass(frozen=True)
class Settled:
    """The outcome of one of several parallel calls."""

    value: Any = None
    error: ServiceError | None = None

    @property
    def ok(self) -> bool:
        return self.error is None


class _Captured(BaseException):
    """Stops a step at its call. Its argument is the call's entry for the parallel operation."""


def _is_call(operation: str, arguments: Any) -> bool:
    return operation == "invoke" or (isinstance(arguments, dict) and "connection" in arguments)


def _capture(host: Host, step: Callable[[Host], Any]) -> Any:
    def capturing(operation: str, arguments: Any) -> Any:
        if not _is_call(operation, arguments):
            return host(operation, arguments)
        if operation in ("sql.begin", "sql.open"):
            raise TypeError("ctx.parallel cannot run transactions or batches")
        raise _Captured(codec.loads(codec.dumps(arguments if operation == "invoke" else {"op": operation, "args": arguments})))

    try:
        step(capturing)
    except _Captured as captured:
        return captured.args[0]
    raise TypeError("ctx.parallel: each function must make one call with its argument, as in lambda p: p.conn.http(name).get(path)")


def _finish(host: Host, step: Callable[[Host], Any], result: dict[str, Any]) -> Settled:
    if not result["ok"]:
        return Settled(error=from_node(result["error"]))
    unused = [result.get("value")]

    def replaying(operation: str, arguments: Any) -> Any:
        if not _is_call(operation, arguments):
            return host(operation, arguments)
        if not unused:
            raise TypeError("ctx.parallel: a function made more than one call")
        return unused.pop()

    return Settled(step(replaying))


def run(host: Host, steps: list[Callable[[Host], Any]]) -> list[Settled]:
    """Runs each step twice: to capture its call, and later with the call's result."""
    results = host("parallel", {"calls": [_capture(host, step) for step in steps]})
    return [_finish(host, step, result) for step, result in zip(steps, results, strict=True)]
