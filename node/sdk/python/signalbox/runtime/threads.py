"""Passes a call on to the threads that it starts and the tasks that it submits, for logging and the library."""

import threading
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any

from .. import host
from . import output

_start, _submit = threading.Thread.start, ThreadPoolExecutor.submit


def start(self: threading.Thread) -> None:
    vars(self)[host.INHERITED] = host.active()
    _start(self)


def _task(submitter: host.Host | None, function: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Any:
    thread = vars(threading.current_thread())
    thread[host.INHERITED] = submitter
    try:
        return function(*args, **kwargs)
    finally:
        output.finish()
        thread[host.INHERITED] = None


def submit(self: ThreadPoolExecutor, fn: Callable[..., Any], /, *args: Any, **kwargs: Any) -> "Future[Any]":
    """A pool can serve several calls, so each task has its own host."""
    if type(self).__module__ == "concurrent.futures.interpreter":  # it pickles its tasks
        return _submit(self, fn, *args, **kwargs)
    return _submit(self, _task, host.active(), fn, *args, **kwargs)


def install() -> None:
    threading.Thread.start = start  # type: ignore[method-assign]
    ThreadPoolExecutor.submit = submit  # type: ignore[method-assign, assignment]
