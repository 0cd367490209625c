"""Declares workflows."""

import inspect
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from datetime import datetime
from functools import cached_property
from typing import TYPE_CHECKING, Any, Concatenate, ParamSpec

from .codec import given
from .declaration import Service, check_name, declared
from .replay import Workflow, encode
from .scalars import Reader
from .schema import Schema, compile_hint, reader

if TYPE_CHECKING:
    from .context import Context

P = ParamSpec("P")


@dataclass
class WorkflowStart:
    """What calling a workflow returns."""

    workflow: str
    id: str
    state: str
    started: bool = False
    """False if a run with this ID already existed."""
    input_differs: bool = False
    """Whether that run has a different input."""


class _Receipt:
    """Stores `consumed` outside the fields and `__dict__`, because services forward the result to types without it."""

    __slots__ = ("_consumed",)

    @property
    def consumed(self) -> bool:
        """Whether the signal has ended a wait. Otherwise it is stored for a later one."""
        return getattr(self, "_consumed", False)

    @consumed.setter
    def consumed(self, value: bool) -> None:
        self._consumed = value


@dataclass
class Signaled(_Receipt):
    """The result of `ctx.signal`."""

    duplicate: bool = False


@dataclass
class WorkflowRun:
    """The progress of a run."""

    workflow: str
    id: str
    state: str
    """One of running, waiting, parked, paused, done, failed and cancelled."""
    finished: bool
    version: int
    """Increases with each change of the run."""
    started: datetime
    updated: datetime
    step: str = ""
    """The current step or child, the awaited signals, or "sleep"."""
    reason: str = ""
    """Why it is parked, or "approval" while it waits for a person."""
    awaits: list[str] = field(default_factory=list)
    ask: str = ""
    """The question of a wait for a person."""
    result: Any = None
    """What the function has returned, as parsed JSON."""
    error: dict[str, Any] | None = None
    """The code and message with which it has failed or was cancelled."""


class WorkflowService(Service[P, WorkflowStart]):
    """A declared workflow. Calling it starts a run."""

    def __init__(
        self,
        name: str,
        function: Callable[..., Any],
        id: Callable[[Any], str | int] | None,
        concurrency: int | None,
        signals: Mapping[str, Any] | None = None,
    ) -> None:
        super().__init__(name, function, None)
        self.signal_schemas: dict[str, Schema | None] | None = None
        """The schemas of the declared signals; None if it declares none."""
        self._signal_readers: dict[str, Reader] | None = None
        if signals is not None:
            compiled = {signal: compile_hint(Any if hint is None else hint) for signal, hint in signals.items()}
            self.signal_schemas = {signal: schema for signal, (schema, _) in compiled.items()}
            self._signal_readers = {signal: read for signal, (_, read) in compiled.items()}
        self.workflow = given(concurrency=concurrency, signals=self.signal_schemas)
        self._id = id

    def __call__(self, ctx: "Context", /, *args: P.args, **kwargs: P.kwargs) -> WorkflowStart:
        return ctx.invoke(self, *args, **kwargs)

    @cached_property
    def output(self) -> tuple[Schema | None, Reader]:
        """Has no schema, because a replay returns a request instead."""
        return None, reader(WorkflowStart)

    def run_id(self, value: Any) -> str | None:
        """Checks an input, and returns the ID of its run, or None if the node chooses it."""
        encode(value, "the workflow's input")
        arguments = self._arguments(value)
        if self._id is None:
            return None
        id = self._id(arguments[0] if arguments else value)
        if not isinstance(id, str | int) or isinstance(id, bool) or id == "":
            raise TypeError(f"workflow {self.name}: id returned {id!r}; expected a non-empty string or an integer")
        return str(id)

    def replay(self, value: Any, recorded: dict[str, Any]) -> dict[str, Any]:
        """Returns the function's next request, given the result of workflow.history."""
        function: Callable[..., Any] = self.function
        w = Workflow(recorded["id"], recorded["history"] or [], self._signal_readers)
        return w._replay(lambda: function(w, *self._arguments(value)))

    def handle(self, ctx: "Context", value: Any) -> Any:
        if ctx.channel == "workflow.replay":
            return self.replay(value, ctx.host("workflow.history", {}))
        return ctx.host("workflow.start", given(id=self.run_id(value)))


def workflow(
    name: str, *, id: Callable[[Any], str | int] | None = None, concurrency: int | None = None, signals: Mapping[str, Any] | None = None
) -> Callable[[Callable[Concatenate[Workflow, P], Any]], WorkflowService[P]]:
    """Declares a function of (w) or (w, input) as a durable workflow. It is replayed after each step, so it must be deterministic.

    `id` returns the run's ID for an input; a repeated ID starts no second run. By default, it is derived from the starting message.
    `concurrency` (64) is how many runs execute at a time on each node.
    `signals` maps the names that a run accepts to the types of their data, or to None for any data. Others are rejected on arrival,
    and a signal that precedes its run is stored for 7 days.
    """
    check_name("workflow", name)
    if id is not None and not callable(id):
        raise TypeError(f"workflow {name}: id must be a function of the input")
    if concurrency is not None and not (type(concurrency) is int and concurrency >= 1):
        raise TypeError(f"workflow {name}: concurrency must be a positive integer")
    if signals is not None and not (isinstance(signals, Mapping) and all(isinstance(s, str) and s and "," not in s for s in signals)):
        raise TypeError(f'workflow {name}: signals must map names without commas to types, as in {{"approved": Approval}}')

    def declare(function: Callable[Concatenate[Workflow, P], Any]) -> WorkflowService[P]:
        if any(test(function) for test in (inspect.iscoroutinefunction, inspect.isgeneratorfunction, inspect.isasyncgenfunction)):
            raise TypeError(f"workflow {name}: the function cannot be async or a generator; the methods of w return their results directly")
        result: WorkflowService[P] = WorkflowService(name, function, id, concurrency, signals)
        declared.append(result)
        return result

    return declare
