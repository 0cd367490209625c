"""Runs a workflow in virtual time. The Go package workflow applies the runner's rules."""

from collections.abc import Iterable, Mapping
from contextvars import copy_context
from dataclasses import dataclass, field
from datetime import datetime, timedelta, timezone
from typing import Any

from ..codec import Duration, duration, given
from ..errors import ServiceError, from_node
from ..isolation import fork
from ..scalars import parse_datetime
from ..workflows import WorkflowService
from . import clock
from .context import FakeContext, checked_input


@dataclass
class StepReport:
    """A step or an undo, with the outcome and time of its last attempt. Its input and result are parsed JSON."""

    name: str
    service: str
    undo: bool
    input: Any
    result: Any
    error: ServiceError | None
    attempts: int
    at: datetime


@dataclass
class RunReport:
    """A run that has finished or cannot continue."""

    id: str
    state: str
    """One of done, failed, cancelled, parked and waiting."""
    result: Any
    """As parsed JSON."""
    error: ServiceError | None
    """Why it failed, or the error of the step that parked it."""
    awaits: list[str]
    """The signals that it still waits for."""
    steps: list[StepReport]
    elapsed: timedelta
    reason: str | None = None
    """Why it is parked: unknown_outcome, step_failed, undo_failed or too_large.

    It is approval while the run waits for a person, and child for a failure that its parent has received.
    """
    workflow: str = ""
    name: str = ""
    """The name of a child in its parent."""
    ask: str | None = None
    """The question that it still asks a person."""
    children: list["RunReport"] = field(default_factory=list)
    rejected_signals: list[dict[str, str]] = field(default_factory=list)
    """The name of each signal that a node would reject, with the code and message that its sender gets."""


def _report(data: dict[str, Any]) -> RunReport:
    for part in (data, *data["steps"]):
        part["error"] = from_node(part["error"]) if "error" in part else None
    data["steps"] = [StepReport(**{**step, "at": parse_datetime(step["at"])}) for step in data["steps"]]
    data["elapsed"] = timedelta(milliseconds=data.pop("elapsedMs"))
    data["children"] = [_report(child) for child in data["children"]]
    data["rejected_signals"] = data.pop("rejectedSignals")
    return RunReport(**data)


def _call(ctx: FakeContext, call: dict[str, Any], now: str) -> dict[str, Any]:
    with clock.FakeClock(now):
        return fork(copy_context()).run(ctx._call_step, call)


def _describe_child(ctx: FakeContext, child: dict[str, Any], now: str) -> dict[str, Any]:
    """Returns the signals of a child's workflow, or the outcome of its fake."""
    workflow = ctx._find_workflow(child["service"])
    return {"outcome": _call(ctx, child, now)} if workflow is None else {"declared": workflow.signal_schemas}


def run_workflow(
    workflow: WorkflowService[...],
    input: Any = None,
    ctx: FakeContext | None = None,
    *,
    signals: Iterable[Mapping[str, Any]] = (),
    cancel_after: Duration | None = None,
    until: Duration | None = None,
) -> RunReport:
    """Runs a workflow, and replays its function as a node does. It raises an error if the function has a bug or is not deterministic.

    Steps call the `invoke` fakes of `ctx`. Child workflows run too, unless they have such a fake.
    A signal has a "name", and optionally "after", "data", "by", "id" and the "child" that receives it, such as "batch 1/item 7".
    `until` stops a run that does not end. All durations count from the start of the run.
    """
    if not isinstance(workflow, WorkflowService):
        raise TypeError("run_workflow: expected a function with @workflow; test a service with call")
    ctx = ctx or FakeContext()
    checked = checked_input(workflow, input)
    scenario = {
        "workflow": workflow.name,
        "id": workflow.run_id(checked) or ctx.cid,
        "input": checked,
        "start": datetime.fromtimestamp(clock.now(), timezone.utc),
        "signals": [{**signal, "after": duration(signal.get("after"))} for signal in signals],
        "declared": workflow.signal_schemas,
        **given(cancelAfter=duration(cancel_after), until=duration(until)),
    }
    try:
        task = ctx._node("test.workflow", {"start": scenario})
        while "report" not in task:
            if recorded := task.get("replay"):
                current = workflow if recorded["id"] == scenario["id"] else ctx._find_workflow(recorded["workflow"])
                assert current is not None  # _describe_child has found it
                reply = {"request": current.replay(checked_input(current, recorded["input"]), recorded)}
            elif "child" in task:
                reply = {"child": _describe_child(ctx, task["child"], task["now"])}
            else:
                reply = {"outcome": _call(ctx, task["call"], task["now"])}
            task = ctx._node("test.workflow", reply)
    finally:
        ctx._node("test.workflow", {})
    return _report(task["report"])
