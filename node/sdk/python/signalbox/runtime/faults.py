"""Describes exceptions and stacks with the package's own file names."""

import builtins
import os
import traceback
from collections.abc import Iterable
from types import FrameType
from typing import Any

from .. import codec
from ..errors import ServiceError

root = ""
"""The package's directory, with a trailing separator."""

_MAX_FRAMES = 40
_MAX_CAUSES = 8
_MAX_TEXT = 8000

Place = tuple[str, int, str]
"""A file of the package, a line and a function."""


def relative(filename: str | None) -> str | None:
    """Returns the name of a file in the package, or None for any other file."""
    return filename[len(root) :].replace(os.sep, "/") if filename and filename.startswith(root) else None


def places(frames: Iterable[tuple[FrameType, int]]) -> list[Place]:
    return [(file, line, frame.f_code.co_name) for frame, line in frames if (file := relative(frame.f_code.co_filename))]


def origin(error: BaseException) -> list[Place]:
    """Returns the package's frames of an exception, innermost first."""
    return places(traceback.walk_tb(error.__traceback__))[::-1]


def is_deliberate(error: BaseException) -> bool:
    """Reports whether an exception is a ServiceError that the service has raised itself, and not one of the SDK or the node."""
    if not isinstance(error, ServiceError):
        return False
    *_, (innermost, _line) = traceback.walk_tb(error.__traceback__)
    return not innermost.f_globals.get("__name__", "").startswith("signalbox.")


def stack(frames: list[Place]) -> str:
    return "\n".join(f"    at {function} ({file}:{line})" for file, line, function in frames[:_MAX_FRAMES])


def text(error: BaseException) -> str:
    try:
        message = str(error)
    except Exception:
        message = "(no text)"
    name = "" if isinstance(error, ServiceError) else type(error).__name__
    return ": ".join(part for part in (name, message.replace(root, "")[:_MAX_TEXT]) if part)


def _direct_causes(error: BaseException) -> list[BaseException]:
    cause = error.__cause__ if error.__cause__ is not None or error.__suppress_context__ else error.__context__
    members = getattr(error, "exceptions", ()) if isinstance(error, getattr(builtins, "BaseExceptionGroup", ())) else ()
    return [*members, *([] if cause is None else [cause])]


def causes(error: BaseException) -> list[BaseException]:
    """Returns the chained exceptions and the members of exception groups, depth first."""
    found, pending = [error], _direct_causes(error)
    while pending and len(found) <= _MAX_CAUSES:
        if all((cause := pending[0]) is not known for known in found):
            found.append(cause)
            pending[1:1] = _direct_causes(cause)
        del pending[0]
    return found[1:]


def located(cause: BaseException) -> str:
    """Returns the text of a cause with the package's line that raised it."""
    frames = origin(cause)
    return text(cause) + (f" at {frames[0][0]}:{frames[0][1]}" if frames else "")


def chained_stack(error: BaseException) -> str:
    """Returns the frames of an exception, followed by those of each cause."""
    parts = [stack(origin(error))]
    parts += [f"caused by {type(cause).__name__}\n{stack(frames)}" for cause in causes(error) if (frames := origin(cause))]
    return "\n".join(filter(None, parts))


def encode(error: BaseException) -> bytes:
    """Returns the body of an error frame."""
    chain = causes(error)
    fault: dict[str, Any] = {
        "kind": "memory" if isinstance(error, MemoryError) else "stack" if isinstance(error, RecursionError) else "internal",
        "message": text(error),
        "named": type(error) is not Exception and not isinstance(error, ServiceError),
        "stack": chained_stack(error),
        "causes": [located(cause) for cause in chain],
        "cause": next((e.cause_id for e in (error, *chain) if isinstance(e, ServiceError) and vars(e).get("cause_id")), 0),
    }
    if isinstance(error, ServiceError):
        try:
            own = {"kind": "service", "code": error.code, "message": error.message, "status": error.status, "details": error.details}
            return codec.dumps({**fault, **own}, masked=True)
        except Exception as reason:
            fault["causes"].append(f"the error cannot be returned: {text(reason)}")
    return codec.dumps(fault)
