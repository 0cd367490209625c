"""Runs the node's operations for tests outside a worker, as under pytest, in a signalbox child process."""

import atexit
import os
import shutil
import subprocess
import threading
from contextlib import suppress
from pathlib import Path
from typing import Any

from .. import codec
from ..errors import from_node

_lock = threading.Lock()
_children: dict[int, "subprocess.Popen[bytes]"] = {}
"""By the ID of the parent, so that a forked process starts its own."""

_REMEDY = 'set SIGNALBOX_BINARY to the path of signalbox, or run "signalbox new --types ." in the package'


def _binary() -> str:
    if configured := os.environ.get("SIGNALBOX_BINARY"):
        return configured
    with suppress(OSError):
        recorded = (Path(__file__).parents[2] / "binary").read_text("utf-8")  # see PythonTypes in the skeleton package
        if os.path.isfile(recorded):
            return recorded
    return shutil.which("signalbox") or "signalbox"


def _start() -> "subprocess.Popen[bytes]":
    binary = _binary()
    try:
        # Its own session protects it from Ctrl-C in a debugger. It exits when its input closes.
        return subprocess.Popen([binary, "test-host"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, start_new_session=True)
    except OSError as error:
        raise RuntimeError(f"the test kit cannot run {binary}: {error.strerror}; {_REMEDY}") from None


@atexit.register
def _stop() -> None:
    if child := _children.pop(os.getpid(), None):
        with suppress(OSError, subprocess.TimeoutExpired):
            child.communicate(timeout=5)
        child.kill()


def run(operation: str, arguments: Any) -> Any:
    """Runs one operation. See ServeTestHost in testhost.go."""
    request = codec.dumps({"op": operation, "args": arguments}) + b"\n"
    with _lock:
        if (child := _children.get(os.getpid())) is None:
            child = _children[os.getpid()] = _start()
        assert child.stdin and child.stdout
        reply = b""
        try:
            with suppress(OSError):
                child.stdin.write(request)
                child.stdin.flush()
                reply = child.stdout.readline()
        finally:
            if not (answered := reply[:1] in (b"R", b"E") and reply.endswith(b"\n")):
                _stop()  # after an interruption, the next request would receive this one's reply
    if not answered:
        raise RuntimeError(f'"{_binary()} test-host" did not respond, perhaps because it is older than this SDK; {_REMEDY}')
    if reply[:1] == b"E":
        raise from_node(codec.loads(reply[1:]))
    return codec.loads(reply[1:])
