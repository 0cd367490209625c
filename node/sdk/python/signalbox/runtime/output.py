"""Routes print and the logging module to the log of the current call."""

import io
import logging
import os
import sys
import threading
from contextlib import suppress
from typing import Any

from .. import host
from . import faults

_MAX_LINE = 1 << 16
_STANDARD = frozenset((*vars(logging.makeLogRecord({})), "message", "asctime"))
"""The attributes of a log record that do not come from `extra`."""


class _Pending(threading.local):
    text = ""
    level = "info"


_pending = _Pending()


def write_raw(message: str) -> None:
    """Logs outside a call. The node reads the process's standard error."""
    with suppress(OSError):
        os.write(2, message.encode("utf-8", "replace") + b"\n")


def _write(level: str, message: str, /, **fields: Any) -> None:
    if current := host.active():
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
            extra = {str(name): value for name, value in vars(record).items() if name not in _STANDARD}
            _write(level, self.format(record), **{"logger": record.name, **extra})
        except Exception:
            self.handleError(record)
        return True


def _skip_breakpoint(*_: Any, **__: Any) -> None:
    frame = sys._getframe(1)
    at = f"{faults.relative(frame.f_code.co_filename) or frame.f_code.co_filename}:{frame.f_lineno}"
    _write("warn", f"breakpoint() at {at} is ignored because a worker has no terminal; debug the service in a test under pytest")


def _thread_failed(failure: threading.ExceptHookArgs) -> None:
    """Logs one record. The default hook would print each line of the traceback separately."""
    if (error := failure.exc_value) is not None and not isinstance(error, SystemExit):
        thread = failure.thread.name if failure.thread else ""
        message = "; caused by ".join(map(faults.located, (error, *faults.causes(error))))
        _write("error", "uncaught exception in a thread: " + message, thread=thread, stack=faults.chained_stack(error))


def install() -> None:
    threading.excepthook = _thread_failed
    sys.breakpointhook = _skip_breakpoint
    stdout, stderr = (_Stream(io.FileIO(fd, "w", closefd=False), encoding="utf-8") for fd in (1, 2))
    stderr.level = "warn"
    sys.stdout, sys.stderr = stdout, stderr
    logging.root.addHandler(_Handler())
    logging.root.setLevel(logging.INFO)
