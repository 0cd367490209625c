"""`self.spawn`: a thread with the interface of a greenlet."""

import contextvars
import logging
import threading
from collections.abc import Callable
from typing import Any

from .unsupported import Partial


class Spawned(Partial):
    """The call that starts it waits for it, because the node's API is available only during a call."""

    _label = "the result of self.spawn"

    def __init__(self, work: Callable[[], Any], logger: logging.Logger) -> None:
        self.value: Any = None
        self.exception: Exception | None = None
        self._thread = threading.Thread(target=contextvars.copy_context().run, args=(self._run, work, logger), daemon=True)
        self._thread.start()

    def _run(self, work: Callable[[], Any], logger: logging.Logger) -> None:
        try:
            self.value = work()
        except Exception as error:
            self.exception = error
            logger.exception("a spawned function failed")

    def join(self, timeout: float | None = None) -> None:
        self._thread.join(timeout)

    def ready(self) -> bool:
        return not self._thread.is_alive()

    @property
    def dead(self) -> bool:
        return self.ready()

    def successful(self) -> bool:
        return self.ready() and self.exception is None

    def get(self, block: bool = True, timeout: float | None = None) -> Any:
        self.join(timeout if block else 0)
        if not self.ready():
            raise TimeoutError("the spawned function has not finished")
        if self.exception:
            raise self.exception
        return self.value
