"""The context that a service receives with each call."""

from collections.abc import Callable, Iterable, Mapping
from datetime import timedelta
from functools import cached_property, partial
from typing import Any, Literal, ParamSpec, TypeVar, overload

from . import blob, parallel, state
from .codec import Duration, duration, given
from .declaration import Service, name_of, typed_result
from .host import Host
from .http import HttpConnection
from .info import Job, Message, Request, User
from .operations import Generated
from .parallel import Settled
from .replay import encode
from .schema import convert
from .secret import SecretRef
from .sql import SqlConnection
from .topics import Published
from .workflows import Signaled, WorkflowRun

P = ParamSpec("P")
T = TypeVar("T")


class Connections(Generated):
    """The outgoing connections, by type and name."""

    def http(self, name: str) -> HttpConnection:
        return HttpConnection(self._host, name)

    def sql(self, name: str) -> SqlConnection:
        return SqlConnection(self._host, name)


class Log:
    """Writes to the node's log with the service name and correlation ID. Keywords become fields."""

    def __init__(self, host: Host) -> None:
        self._host = host

    def _write(self, level: str, message: object, fields: dict[str, Any]) -> None:
        self._host("log", given(level=level, message=str(message), fields=fields or None))

    def debug(self, message: object, /, **fields: Any) -> None:
        self._write("debug", message, fields)

    def info(self, message: object, /, **fields: Any) -> None:
        self._write("info", message, fields)

    def warning(self, message: object, /, **fields: Any) -> None:
        self._write("warn", message, fields)

    def error(self, message: object, /, **fields: Any) -> None:
        self._write("error", message, fields)


class Context:
    """One call. Its methods block until they have a result, and share the call's deadline."""

    def __init__(self, host: Host, cid: str, service: str, channel: str) -> None:
        self.host = host
        """Runs any host operation by name."""
        self.cid = cid
        """The correlation ID, which nested calls share."""
        self.service = service
        self.channel = channel
        """The kind of caller: "http", "file", "scheduler", "admin", "invoke" or "test"."""

    @cached_property
    def user(self) -> User | None:
        data = self.host("call.user", None)
        return None if data is None else convert(data, User)

    @cached_property
    def http(self) -> Request | None:
        data = self.host("call.http", None)
        return None if data is None else convert({"query_all": data["queryAll"], **data}, Request)

    @cached_property
    def message(self) -> Message | None:
        data = self.host("call.message", None)
        return None if data is None else convert({**data, "meta": data}, Message)

    @cached_property
    def job(self) -> Job | None:
        data = self.host("call.job", None)
        return None if data is None else convert(data, Job)

    @cached_property
    def settings(self) -> Mapping[str, Any]:
        """The settings in the package's signalbox.yaml."""
        settings: Mapping[str, Any] = self.host("call.settings", None)
        return settings

    @property
    def conn(self) -> Connections:
        return Connections(self.host)

    @property
    def log(self) -> Log:
        return Log(self.host)

    @property
    def kv(self) -> state.KeyValues:
        return state.KeyValues(self.host)

    def cache(self, name: str) -> state.Cache:
        return state.Cache(self.host, name)

    def dictionary(self, name: str) -> state.Dictionary:
        return state.Dictionary(self.host, name)

    def variable(self, name: str) -> Any:
        """Returns the current value of one of the cluster's variables, or raises the error "variable.not_found"."""
        return self.host("variable.get", {"name": name})

    def secret(self, name: str) -> str:
        """Returns the value of a readable secret that is granted to this package, or raises "secret.not_found" or "secret.denied"."""
        return str(self.host("secret.get", {"name": name}))

    def secret_ref(self, name: str) -> SecretRef:
        """Names a secret as the key of `hmac`, or in the `secrets` of an HTTP request. The secret need not be readable."""
        return {"secret": name}

    def track(self, name: str, value: str | int | None) -> None:
        """Adds a business key, such as an order number, by which users can find the current message.

        Messages that are published afterwards inherit it. An empty value is ignored. A message can have 2,000 keys,
        with values of 200 bytes; other keys are dropped and reported with the message.
        """
        self.host("track", {"name": name, "value": value})

    def lock(self, name: str, *, wait: Duration | None = None) -> state.Lock:
        """Acquires a cluster-wide lock. It is released by `with`, by `release`, or when the call ends."""
        taken = self.host("lock.take", given(name=name, wait=duration(wait)))
        return state.Lock(self.host, name, taken["id"], taken["fence"])

    def once(
        self,
        key: str,
        work: Callable[[], Any],
        *,
        keep: Duration | None = None,
        wait: Duration | None = None,
        lost: Literal["refuse", "again"] | None = None,
    ) -> Any:
        """Runs `work` once per key in the cluster. Every call returns the stored JSON form of its result."""
        return state.once(self.host, key, work, given(keep=duration(keep), wait=duration(wait), lost=lost))

    def publish(self, topic: str, body: Any, *, id: str | None = None, key: str | None = None, delay: Duration | None = None) -> Published:
        """Stores a message, as JSON of at most 4 MiB, for every subscription of a topic. It is durable on return.

        `id` deduplicates, and messages with the same `key` keep their order. After the error "topic.outcome_unknown"
        the message may have been stored; publish it again with the same `id`.
        """
        return convert(
            self.host("topic.publish", {"topic": topic, "body": body, **given(id=id, key=key, delay=duration(delay))}), Published
        )

    def signal(
        self,
        workflow: str | Service[..., Any],
        run: str | int,
        name: str,
        data: Any = None,
        *,
        id: str | None = None,
        version: int | None = None,
    ) -> Signaled:
        """Stores a signal for the run with the ID `run`, until a `w.wait` consumes it. A repeated `id` is ignored.

        Raises "workflow.not_found", which can be retried, if the run has not started and its workflow declares no signals,
        and "workflow.finished" if it has ended. Raises "workflow.conflict" if its question no longer accepts a response,
        or if the run no longer has the `version` that `ctx.workflow` returned.
        """
        encode(data, "the signal")
        target = given(workflow=name_of(workflow), run=str(run) if isinstance(run, int) else run)
        receipt = self.host("workflow.signal", {**target, **given(name=name, data=data, id=id, version=version)})
        result = Signaled(duplicate=receipt.get("duplicate", False))
        result.consumed = receipt.get("consumed", False)
        return result

    def workflow(self, workflow: str | Service[..., Any], run: str | int) -> WorkflowRun | None:
        """Returns the progress of a run, or None if it has not started or retention has deleted it."""
        found = self.host("workflow.read", {"workflow": name_of(workflow), "run": str(run) if isinstance(run, int) else run})
        return None if found is None else convert(found, WorkflowRun)

    def remaining(self) -> timedelta | None:
        """Returns the time until the deadline."""
        milliseconds = self.host("remaining", {})
        return None if milliseconds is None else timedelta(milliseconds=milliseconds)

    @overload
    def invoke(self, target: str, input: Any = None, /) -> Any: ...
    @overload
    def invoke(self, target: Service[P, T], /, *args: P.args, **kwargs: P.kwargs) -> T: ...
    def invoke(self, target: Any, /, *args: Any, **kwargs: Any) -> Any:
        """Calls a service in any language. Given a Service instead of a name, it returns that service's result type."""
        values = [*args, *kwargs.values()]
        if len(values) > 1:
            raise TypeError("invoke accepts one input; combine the values in a dict or dataclass")
        return typed_result(target, self.host("invoke", {"service": name_of(target), "input": values[0] if values else None}))

    def parallel(self, calls: Iterable["tuple[str | Service[..., Any], Any] | Callable[[Context], Any]"]) -> list[Settled]:
        """Makes up to 64 calls concurrently. A failed call does not stop the others.

        Each is a pair of a service and its input, or a function that makes one call with the context that it receives:
        `lambda p: p.conn.http("crm").get("/customers")`. The function runs twice, so it must have no other effect.
        """

        def step(call: Any, host: Host) -> Any:
            ctx = Context(host, self.cid, self.service, self.channel)
            return ctx.invoke(*call) if isinstance(call, tuple) else call(ctx)

        return parallel.run(self.host, [partial(step, call) for call in calls])

    def respond(
        self,
        body: str | bytes | blob.Blob | None = None,
        *,
        status: int | None = None,
        headers: Mapping[str, str] | None = None,
        content_type: str | None = None,
        filename: str | None = None,
        inline: bool | None = None,
    ) -> None:
        """Sets the HTTP response. A `body` is sent instead of the service's result; `filename` offers it as a download."""
        data = {} if body is None else blob.content(body)
        self.host("respond", given(status=status, headers=headers, content_type=content_type, filename=filename, inline=inline, **data))
