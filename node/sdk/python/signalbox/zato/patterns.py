"""`self.patterns`, and callbacks of `invoke_async`.

Their background work is a task: an asynchronous call of the service that started it, with an input
that has the key TASK. The dispatcher passes such a call to `run` instead of the service's handler.
"""

import json
import time
from collections.abc import Callable, Mapping
from datetime import timedelta
from typing import TYPE_CHECKING, Any

from ..errors import ServiceError
from ..state import KeyValues
from . import errors, facades, values
from .calls import arguments, name_of
from .scope import Scope

if TYPE_CHECKING:
    from .service import Service

TASK = "signalbox.zato.task"
_MARK = b'{"' + TASK.encode() + b'":'
Task = dict[str, Any]
Invoke = Callable[..., Any]


def detach(scope: Scope, name: str, payload: Any) -> str:
    """Starts a call in the background and returns its correlation ID."""
    try:
        return str(scope.run("call.async", {"service": name, "input": json.loads(values.encode(payload))}))
    except ServiceError as error:
        raise errors.from_callee(error, scope.cid) from None


def is_task(scope: Scope) -> bool:
    """Only `detach` makes calls on this channel, and `invoke_async` rejects a payload with the key."""
    return scope.channel == "async" and scope.input.startswith(_MARK)


def start(scope: Scope, source: str, kind: str, **task: Any) -> str:
    return detach(scope, source, {TASK: {"kind": kind, "source": source, **task}})


def names(services: Any) -> list[str]:
    """Returns the names of none, one or several services."""
    return [name_of(one) for one in (services if isinstance(services, list | tuple) else [services]) if one]


def _now() -> str:
    return facades.utcnow().isoformat()


def _notify(scope: Scope, task: Task, callbacks: list[str], payload: Any, channel: str) -> None:
    for name in callbacks:
        start(scope, task["source"], "call", target=name, payload=payload, options={"channel": channel, "cid": task["cid"]})


def _call(scope: Scope, invoke: Invoke, task: Task) -> None:
    options = task["options"]
    response = invoke(task["target"], task["payload"], {**options, "skip_response_elem": True})
    for name in task.get("callbacks", ()):
        invoke(
            name,
            response,
            {"channel": "invoke-async-callback", "in_reply_to": options.get("cid", scope.cid), "environ": options.get("environ")},
        )


def _target(scope: Scope, invoke: Invoke, task: Task) -> None:
    fanout = "on_final" in task
    result = {key: task[key] for key in ("source", "target", "cid", "req_ts_utc")} | {"ok": True, "response": "", "exception": None}
    try:
        response = invoke(
            task["target"], task["payload"], {"channel": "fanout-call" if fanout else "parallel-exec-call", "cid": task["cid"]}
        )
        result["response"] = json.loads(values.encode(response))
    except Exception as error:
        result.update(ok=False, exception=f"{type(error).__name__}: {error}")
    result["resp_ts_utc"] = _now()
    _notify(scope, task, task["on_target"], {**result, "phase": "on-target"}, "fanout-on-target" if fanout else "parallel-exec-on_target")
    if fanout and task["on_final"]:
        _collect(scope, task, result)


def _collect(scope: Scope, task: Task, result: Task) -> None:
    """Stores the result of a target. The task that stores the last one starts the final callbacks."""
    kv = KeyValues(scope.run)
    results = kv.list(task["key"])
    try:
        count = results.push(result)
    except ServiceError as error:
        if error.code != "too_large":
            raise
        count = results.push({**result, "ok": False, "response": "", "exception": error.message})
    if count < task["count"]:
        kv.expire(task["key"], timedelta(days=1))  # in case another task is lost
        return
    data: Any = [results.range(i, i)[0] for i in range(count)]  # one read has a size limit
    kv.delete(task["key"])
    if scope.profile == "3.0":
        data = {one["target"]: one for one in data}
    final = {key: task[key] for key in ("source", "req_ts_utc", "on_target", "on_final")}
    _notify(scope, task, task["on_final"], {**final, "phase": "on-final", "data": data}, "fanout-on-final")


def _retry(scope: Scope, invoke: Invoke, task: Task) -> None:
    """Makes one attempt. A long pause is spread over several tasks, so that none reaches its timeout."""
    if (pause := task["due"] - time.time()) > 0:
        time.sleep(min(pause, scope.run("remaining", None) / 2000, 30))
        start(scope, **task)
        return
    try:
        ok, response = True, invoke(task["target"], task["payload"], task["options"])
    except Exception:
        if task["left"] > 1:
            start(scope, **{**task, "left": task["left"] - 1, "due": time.time() + task["retry_seconds"]})
            return
        ok, response = False, None
    report = {key: task[key] for key in ("source", "target", "orig_cid", "retry_seconds", "retry_repeats", "context", "req_ts_utc")}
    _notify(
        scope,
        task,
        task["callbacks"],
        {**report, "call_cid": task["cid"], "ok": ok, "response": response, "resp_ts_utc": _now()},
        "invoke-async",
    )


def run(scope: Scope, invoke: Invoke) -> None:
    """Runs a task. `invoke` has the arguments name, payload and options."""
    task = json.loads(scope.input)[TASK]
    {"call": _call, "target": _target, "retry": _retry}[task["kind"]](scope, invoke, task)


class Parallel:
    """Calls services concurrently in the background."""

    def __init__(self, service: "Service") -> None:
        self._service = service

    def _start(self, targets: Mapping[Any, Any], on_target: Any, cid: str | None, **more: Any) -> str:
        cid = cid or self._service.cid
        shared = {"cid": cid, "req_ts_utc": _now(), "on_target": names(on_target), **more}
        payloads = json.loads(values.encode(list(targets.values())))  # fails before any target has started
        for name, payload in zip(names(list(targets)), payloads, strict=True):
            start(self._service._zato, self._service.name, "target", target=name, payload=payload, **shared)
        return cid

    def invoke(self, targets: Mapping[Any, Any], on_target: Any, cid: str | None = None) -> str:
        return self._start(targets, on_target, cid)


class FanOut(Parallel):
    def invoke(self, targets: Mapping[Any, Any], on_final: Any, on_target: Any = None, cid: str | None = None) -> str:  # type: ignore[override]
        return self._start(targets, on_target, cid, on_final=names(on_final), count=len(targets), key="zato:fanout:" + facades.new_cid())


class InvokeRetry:
    """Calls a service until it succeeds, at most `repeats` times."""

    def __init__(self, service: "Service") -> None:
        self._service = service

    @staticmethod
    def _settings(keywords: dict[str, Any]) -> Task:
        repeats, seconds, minutes = (keywords.pop(name, None) for name in ("repeats", "seconds", "minutes"))
        if not isinstance(repeats, int) or repeats < 1 or (seconds is None and minutes is None) or (seconds and minutes):
            raise ValueError("invoke_retry requires repeats of at least 1, and either seconds or minutes")
        callbacks, context = names(keywords.pop("callback", None)), keywords.pop("context", None)
        return {"retry_repeats": repeats, "retry_seconds": seconds or 60 * (minutes or 0), "callbacks": callbacks, "context": context}

    def _start(self, target: Any, args: tuple[Any, ...], keywords: dict[str, Any], settings: Task) -> str:
        service, cid = self._service, keywords.setdefault("cid", facades.new_cid())
        name, payload, options = arguments((target, *args), keywords)
        state = {"cid": cid, "orig_cid": service.cid, "req_ts_utc": _now(), "left": settings["retry_repeats"], "due": 0}
        start(service._zato, service.name, "retry", target=name, payload=payload, options=options, **state, **settings)
        return str(cid)

    def invoke_async(self, target: Any, *args: Any, **keywords: Any) -> str:
        keywords.pop("async_fallback", None)
        return self._start(target, args, keywords, self._settings(keywords))

    def invoke(self, target: Any, *args: Any, async_fallback: bool = False, **keywords: Any) -> Any:
        """With `async_fallback`, a failed first attempt returns the correlation ID of the retries."""
        settings = self._settings(keywords)
        if async_fallback and not settings["callbacks"]:
            raise ValueError("invoke_retry with async_fallback requires a callback")
        failure = None
        for attempt in range(1, settings["retry_repeats"] + 1):
            time.sleep(settings["retry_seconds"] if failure else 0)
            try:
                return self._service.invoke(target, *args, **keywords)
            except Exception as error:
                self._service.logger.warning("attempt %d to invoke %s failed: %s", attempt, names(target)[0], error)
                if async_fallback:
                    return self._start(target, args, keywords, settings)
                failure = error
        raise errors.ZatoException(self._service.cid, f"{names(target)[0]} failed in all {attempt} attempts") from failure


class Patterns:
    def __init__(self, service: "Service") -> None:
        self.invoke_retry, self.fanout, self.parallel = InvokeRetry(service), FanOut(service), Parallel(service)
