"""HL7 over MLLP: the calls of imported channels, and outgoing connections."""

import importlib
import re
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from functools import cached_property
from typing import TYPE_CHECKING, Any
from urllib.parse import parse_qsl

from .. import codec, dbapi
from ..errors import ServiceError
from . import errors, values
from .calls import invoke
from .hl7 import HL7Message
from .scope import Handoff, Scope
from .unsupported import Partial

if TYPE_CHECKING:
    from .dispatch import Runner

_REPLY = re.compile(r"MSH(.).*[\r\n]MSA\1", re.DOTALL)


def _er7(message: Any) -> Any:
    """Returns the text of a message in any of its forms, and other values unchanged."""
    return message.to_er7() if hasattr(type(message), "to_er7") else message.decode() if isinstance(message, bytes) else message


def _outgoing(message: Any) -> Any:
    """Returns the text to send, with the final CR that serializers omit."""
    text = _er7(message)
    return text + "\r" if isinstance(text, str) and not text.endswith(("\r", "\n")) else text


def _reply(ack: dict[str, Any]) -> str:
    return HL7Message(ack["reply"]).serialize() if ack.get("reply") else ""


@dataclass
class AckResult:
    ack_code: str
    is_accepted: bool
    should_retry: bool
    error_text: str
    ack_text: str


class Connection(Partial):
    """`self.mllp[name]` of 4.1, and `self.out.hl7.mllp[name]` of 3.2."""

    _label = "self.mllp[…]"

    def __init__(self, scope: Scope, name: str, _: dict[str, Any]) -> None:
        self._scope, self.name, self.conn = scope, name, self

    def send(self, data: Any, *, needs_audit: bool = True) -> AckResult:
        """Returns the acknowledgement, even a negative one, which has no ack_text. Other failures raise."""
        try:
            ack = self._scope.run("tcp.hl7", {"connection": self.name, "message": _outgoing(data)})
        except ServiceError as error:
            if not isinstance(error.details, dict) or "code" not in error.details:
                raise
            ack = error.details
        code = ack["code"]
        accepted = code in ("AA", "CA", "")
        return AckResult(code, accepted, code in ("AR", "CR"), "" if accepted else f"{code}: {ack['text']}".rstrip(": "), _reply(ack))

    @contextmanager
    def client(self, *_: Any, **__: Any) -> Iterator["Connection"]:
        yield self

    def invoke(self, data: Any) -> bytes:
        """Returns the reply without its frame. A negative acknowledgement raises."""
        ack = self._scope.run("tcp.hl7", {"connection": self.name, "message": _outgoing(data)})
        return values.Body(_reply(ack).encode())


class _Received:
    def __init__(self, parsed: dict[str, Any]) -> None:
        self.message = HL7Message(parsed)

    @cached_property
    def text(self) -> str:
        return self.message.serialize()

    def matches(self, path: str, wanted: str) -> bool:
        """Compares a component, or a whole field as it is written, with a route's criterion."""
        number, _, component = path.removeprefix("MSH-").partition(".")
        if component:
            return (self.message.get(f"MSH.{number}.{component}") or "").lower() == wanted.lower()
        header = self.text.partition("\r")[0]
        return [field.lower() for field in header.split(header[3])[int(number) - 1 : int(number)]] == [wanted.lower()]

    def payload(self, form: str) -> Any:
        if form != "hl7apy":
            return self.text if form == "text" else self.message
        try:
            parser = importlib.import_module("hl7apy.parser")
        except ImportError:
            raise RuntimeError("an MLLP channel of Zato 3.2 requires the hl7apy library; install it on every node") from None
        return parser.parse_message(self.text, find_groups=False)


def _route(received: _Received, routes: str) -> tuple[str, str]:
    """Returns the service and the input form of the first matching route."""
    for route in routes.split():
        criteria = dict(parse_qsl(route))
        name, form = criteria.pop("service"), criteria.pop("input", "hl7")
        if all(received.matches(path, wanted) for path, wanted in criteria.items()):
            return name, form
    raise ServiceError("invalid_input", "no route of the channel matches the MSH segment", 400)


def receive(runner: "Runner", scope: Scope, settings: dict[str, str]) -> bytes:
    """Runs a call from a TCP channel. A result that is an HL7 message with an MSA segment becomes the reply."""
    received = _Received(codec.loads(scope.input))
    name, form = _route(received, settings["routes"]) if settings.get("routes") else (runner.name, settings.get("input", "hl7"))
    handoff = Handoff(received.payload(form), {"channel": "hl7-mllp"})
    if form == "hl7apy":
        handoff.options["raw"] = values.Body(received.text.encode())
    with dbapi.closing_all():
        if name == runner.name:
            runner.run(replace(scope, handoff=handoff))
        else:
            try:
                handoff.result = invoke(scope, name, handoff.payload, handoff.options)
            except Exception as error:
                raise errors.for_caller(error, runner.profile) or error from None
    reply = _er7(handoff.result)
    return values.encode(reply if isinstance(reply, str) and _REPLY.match(reply) else None)
