"""Runs calls and carries their host operations to the node."""

import contextvars
import threading
from collections.abc import Callable
from typing import Any

from .. import codec, host
from ..errors import ServiceError, from_node
from ..isolation import fork
from . import faults, output
from .link import CALL, COMMAND, ERROR, LOG, OPERATION, RESULT, Link

Handler = Callable[["Call", bytes], bytes]
"""Maps the JSON of an input to the JSON of a result."""

services: dict[str, Handler] = {}
commands: dict[str, Handler] = {}

MAX_MESSAGE = 64 << 20

_imported = contextvars.Context()


def save_context() -> None:
    """Makes later root calls and commands start with the current context variables."""
    global _imported
    _imported = contextvars.copy_context()


class Call:
    """One call of a service or command. Several threads may use it; their operations run one at a time."""

    __slots__ = ("_ended", "_link", "_lock", "channel", "cid", "handoff", "service")

    def __init__(self, link: Link, head: bytes, handoff: Any) -> None:
        self.service, self.cid, self.channel = head.decode("utf-8", "replace").split("\0", 2)
        self.handoff = handoff
        """The object that a caller in this package passed to `invoke`, or None."""
        self._link = link
        self._lock = threading.RLock()
        self._ended = False

    def host(self, operation: str, arguments: Any) -> Any:
        """Runs a host operation."""
        if operation == "invoke":
            return codec.loads(self.invoke(arguments["service"], codec.dumps(arguments.get("input"))))
        if operation == "log":
            return self._log(arguments)
        return codec.loads(self.request(operation, codec.dumps(arguments)))

    def invoke(self, service: str, input: bytes, handoff: Any = None) -> bytes:
        """Calls a service. One in this package runs on this thread and receives `handoff` by reference."""
        return self.request("invoke:" + service, input, handoff)

    def request(self, operation: str, arguments: bytes, handoff: Any = None) -> bytes:
        """Runs a host operation without encoding its arguments or decoding its result."""
        if len(arguments) > MAX_MESSAGE:
            raise ServiceError("too_large", f"the arguments of {operation} are {len(arguments)} bytes; the limit is {MAX_MESSAGE}")
        with self._lock:
            try:
                if self._ended:
                    raise EOFError
                self._link.send(OPERATION, operation.encode(), arguments)
                kind, head, body = self._link.receive()
                while kind == CALL:
                    run(self._link, kind, head, body, handoff)
                    kind, head, body = self._link.receive()
            except (OSError, EOFError):
                self._ended = True
                raise ServiceError("canceled", f"{operation} is not available because the call has ended", 499) from None
        if kind == ERROR:
            raise from_node(codec.loads(body))
        return body

    def _log(self, line: dict[str, Any]) -> None:
        try:
            data = codec.dumps(line)
        except (TypeError, ValueError):  # logging must not fail a call
            data = codec.dumps({**line, "fields": {name: repr(value) for name, value in line["fields"].items()}})
        if len(data) > 1 << 20:
            data = codec.dumps({"level": line["level"], "message": line["message"][: 1 << 16] + " (truncated)"})
        with self._lock:
            try:
                if not self._ended:
                    self._link.send(LOG, b"", data)
                    return
            except OSError:
                pass
        output.write_raw(line["message"])


def run(link: Link, kind: int, head: bytes, body: bytes, handoff: Any = None) -> None:
    """Runs one call or command and sends its outcome."""
    call = Call(link, head, handoff)
    token = host.current.set(call.host)
    try:
        outcome, data = RESULT, (commands if kind == COMMAND else services)[call.service](call, body)
        if len(data) > MAX_MESSAGE:
            raise ServiceError("too_large", f"the result of {call.service} is {len(data)} bytes; the limit is {MAX_MESSAGE}")
    except BaseException as error:  # sys.exit fails only this call
        outcome, data = ERROR, faults.encode(error)
    output.finish()
    host.current.reset(token)
    with call._lock:
        call._ended = True
        link.send(outcome, b"", data)


def serve(link: Link) -> None:
    """Runs calls until the node closes the link."""
    try:
        while True:
            kind, head, body = link.receive()
            fork(_imported).run(run, link, kind, head, body)
    except (OSError, EOFError):
        pass
    finally:
        link.close()
