"""HL7 v2 messages in the delimited (ER7) encoding. Import them from signalbox.library."""

import builtins
import re
from collections.abc import Mapping, MutableMapping
from functools import lru_cache
from itertools import compress, islice, repeat
from operator import contains
from typing import Any

from .codec import content, from_base64, given
from .host import run

_PATH = re.compile(r"(\w{3})(?:\[([1-9][0-9]{0,6})\])?(-.*)")
_MAX_CACHED_TEXT = 256 * 1024


def _narrow(message: Mapping[str, Any] | str, path: str) -> tuple[dict[str, Any], Any]:
    """Returns a call's arguments with only the header and the segment of the path, and that segment's fields."""
    segments = message.get("segments") if isinstance(message, Mapping) else getattr(message, "segments", None)
    if not isinstance(segments, list | tuple) or not (match := _PATH.fullmatch(str(path))):
        return {"message": message, "path": path}, None
    name, occurrence = match[1], int(match[2] or 1)
    try:
        header = [first for first in segments[:1] if name != "MSH" and "MSH" in first]
        named = compress(segments, map(contains, segments, repeat(name)))  # much faster than a loop
        if segment := next(islice(named, occurrence - 1, None), None):
            return {"message": {"segments": [*header, segment]}, "path": name + match[3]}, segment[name]
    except TypeError:  # the node names the invalid segment
        return {"message": message, "path": path}, None
    return {"message": {"segments": header}, "path": path}, None


@lru_cache(maxsize=1)
def _parsed(text: str) -> dict[str, Any]:
    """Parses a text only once for a loop over its segments."""
    return hl7.parse(text, exact=False)


class hl7:
    """HL7 v2 messages, as dicts such as {"segments": [{"PID": {"5": ["Doe", "John"]}}]}, or as objects with the attribute `segments`."""

    @staticmethod
    def parse(data: str | builtins.bytes, charset: str | None = None, *, exact: bool = True) -> dict[str, Any]:
        """Bytes are decoded as MSH-18 declares, or else in `charset` or UTF-8. `exact=False` omits "layout"."""
        return dict(run("hl7.parse", {**content(data), **given(charset=charset, exact=None if exact else False)}))

    @staticmethod
    def get(message: Any, path: str) -> str:
        """Returns the text at a path such as PID-5.1, PID-3[2].1 or OBX[2]-5; "" if there is none."""
        if isinstance(message, str) and len(message) <= _MAX_CACHED_TEXT and str(path)[3:4] == "[":
            message = _parsed(message)
        return str(run("hl7.get", _narrow(message, path)[0]))

    @staticmethod
    def set(message: Any, path: str, value: Any) -> Any:
        """Replaces a field (PID-5), repetition (PID-3[2]) or component (PID-5.1) in place, and returns the message."""
        arguments, fields = _narrow(message, path)
        changed = dict(run("hl7.set", {**arguments, "value": "" if value is None else value}))
        if isinstance(message, str):
            return changed
        if not isinstance(fields, MutableMapping):
            raise TypeError(f"hl7.set cannot change {path} in place; declare segments as list[dict[str, Any]]")
        fields.clear()  # its keys can be numbers
        fields.update(changed["segments"][-1][path[:3]])
        return message

    @staticmethod
    def bytes(message: Any) -> builtins.bytes:
        """Returns the bytes from which the message was parsed, with the changes made since."""
        return from_base64(run("hl7.bytes", {"message": message}))

    @staticmethod
    def format(message: Any) -> str:
        """Returns the message as text, with every string escaped and a CR after each segment."""
        return str(run("hl7.format", {"message": message}))

    @staticmethod
    def ack(message: Any, code: str = "AA", text: str = "") -> dict[str, Any]:
        """Builds the acknowledgement of a message."""
        return dict(run("hl7.ack", {"message": message, "code": code, "text": text}))
