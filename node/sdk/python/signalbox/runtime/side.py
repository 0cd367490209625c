"""Side links: the connections over which a call's other threads run operations concurrently. See side.go."""

import os
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from .link import Link

_MAX_IDLE = 32

boot: dict[str, Any] = {}


class _Process:
    """The state that a forked child must not share with its parent."""

    def __init__(self) -> None:
        self.lock = threading.RLock()
        self.idle: list[Link] = []


process = _Process()


def _forked() -> None:
    global process
    process = _Process()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_forked)


@contextmanager
def link() -> Iterator[Link]:
    """Lends a link for one operation."""
    idle = process.idle
    try:
        lent = idle.pop()
    except IndexError:
        lent = Link(boot, "side")
    try:
        yield lent
    except BaseException:
        lent.close()  # a reply may still arrive
        raise
    if len(idle) < _MAX_IDLE:
        idle.append(lent)
    else:
        lent.close()
