"""Routes print and the logging module to the log of the current call."""

import io
import logging
import os
import sys
import threading
from contextlib import suppress

from .. import host

_MAX_LINE = 1 << 16


class _Pending(threading.local):
    text = ""
    level = "info"


_pending = _Pending()


def write_raw(message: str) -> None:
    """Logs outside a call. The node reads the process's standard error."""
    with suppress(OSError):
        os.write(2, message.encode("utf-8", "replace") + b"\n")


def _write(level: str, message: str, **fields: str) -> None:
    if current := host.current.get():
        current("log", {"level": level, "message": message, **({"fields": fields} if fields else {})})
    else:
        write_raw(message)


def finish() -> None:
    """Logs the thread's incomplete line."""
    if text := _pending.text:
        _pending.text = ""
        _write(_pending.level, text)


class _Stream(io.TextIOWrapper):
    level = "info"

    def write(self, text: str) -> int:
        lines, _, _pending.text = (_pending.text + text).rpartition("\n")
        _pending.level = self.level
        if lines:
            _write(self.level, lines)
        if len(_pending.text) > _MAX_LINE:
            finish()
        return len(text)


class _Handler(logging.Handler):
    def handle(self, record: logging.LogRecord) -> bool:
        # The base class would hold one lock for all threads while a call waits for its own.
        level = "error" if record.levelno >= 40 else "warn" if record.levelno >= 30 else "info" if record.levelno >= 20 else "debug"
        try:
            _write(level, self.format(record), logger=record.name)
        except Exception:
            self.handleError(record)
        return True


def install() -> None:
    stdout, stderr = (_Stream(io.FileIO(fd, "w", closefd=False), encoding="utf-8") for fd in (1, 2))
    stderr.level = "warn"
    sys.stdout, sys.stderr = stdout, stderr
    logging.root.addHandler(_Handler())
    logging.root.setLevel(logging.INFO)
