"""A context whose effects are all faked."""

from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import contextmanager, nullcontext
from contextvars import copy_context
from functools import partial
from keyword import iskeyword
from typing import Any, TypeVar, cast, get_type_hints

from .. import codec, host
from ..context import Context
from ..declaration import Service, declared
from ..errors import ServiceError
from ..info import Message
from ..isolation import fork
from ..result import encode
from ..scalars import Mismatch
from ..schema import convert, reader
from ..workflows import WorkflowService, WorkflowStart
from . import standalone
from .sql import SqlFake, SqlFakes
from .sqlite import Sqlite
from .state import Fake, State

R = TypeVar("R")

_REQUEST = {"method": "GET", "path": "/", "pattern": "/", "params": {}, "query": {}, "queryAll": {}, "headers": {}, "remote": "127.0.0.1"}
_MESSAGE = {"id": "test-0001", "source": "test", "attempt": 1, "time": "2026-01-01T00:00:00Z"}
_JOB = {"name": "test", "run": "test-0001", "planned": "2026-01-01T00:00:00Z", "origin": "schedule", "attempt": 1}
_RUN = {"state": "running", "version": 1, "started": "2026-01-01T00:00:00Z", "updated": "2026-01-01T00:00:00Z"}
_USER = {"security": "test", "name": "test"}


def _copy(value: Any, masked: bool = False) -> Any:
    return codec.loads(codec.dumps(value, masked=masked))


def _lookup(fakes: Mapping[str, Any] | None, name: str, what: str, option: str) -> Any:
    if fakes is None or name not in fakes:
        raise AssertionError(f"the test has no fake for {what}; add it with FakeContext({option})")
    return fakes[name]


class FakeContext(Context):
    """A context for tests. The key/value store, caches and locks work in memory; anything else needs a fake.

    `user`, `http`, `message` and `job` are dicts whose missing fields have defaults.
    `invoke` maps a service name to a function of the input, or to a Service.
    `runs` lists the runs that `ctx.workflow` finds: dicts with "workflow", "id" and any other fields of WorkflowRun.
    `conn` maps a connection type and name to a fake:

    - "http": a function from the request to the response, both dicts;
    - "sql": a Sqlite, or a function of the statement and its parameters that returns rows, a Change or None;
    - other types: a dict with a function for each method, which receives the method's keyword arguments
      and returns what the method does, such as a FileInfo from signalbox.operations.

    `host` replaces operations by name, `dictionaries` has the CSV table of each dictionary,
    and `variables` and `secrets` have values by name. All secrets are readable.
    """

    def __init__(
        self,
        *,
        cid: str = "test-0001",
        channel: str = "test",
        user: Mapping[str, Any] | None = None,
        http: Mapping[str, Any] | None = None,
        message: Mapping[str, Any] | None = None,
        job: Mapping[str, Any] | None = None,
        settings: Mapping[str, Any] | None = None,
        invoke: Mapping[str, Service[..., Any] | Callable[[Any], Any]] | None = None,
        conn: Mapping[str, Mapping[str, Any]] | None = None,
        runs: Iterable[Mapping[str, Any]] = (),
        kv: Mapping[str, Any] | None = None,
        dictionaries: Mapping[str, str] | None = None,
        variables: Mapping[str, Any] | None = None,
        secrets: Mapping[str, str] | None = None,
        host: Mapping[str, Fake] | None = None,
    ) -> None:
        super().__init__(self._run, cid, "test", channel)
        self.calls: list[tuple[str, Any]] = []
        """The name and arguments of every operation, in order."""
        self.logs: list[dict[str, Any]] = []
        self.published: list[dict[str, Any]] = []
        """The topic, body and options of every published message, without duplicates."""
        self.started: list[dict[str, Any]] = []
        """The workflow, id and input of every started run. The runs do not execute; see `run_workflow`."""
        self.signals: list[dict[str, Any]] = []
        """The workflow, run, name, data and id of every sent signal, without duplicates."""
        self.keys: dict[str, list[str]] = {}
        """The values of each tracked business key, as text and without duplicates."""
        self.reply: dict[str, Any] | None = None
        """The arguments of `respond`."""
        self._services, self._conn = {**{s.name: s for s in declared if s.workflow is not None}, **(invoke or {})}, conn or {}
        self._runs = list(runs)
        self._secrets = dict(secrets or {})
        self._state = State(_copy(kv or {}), dictionaries or {}, _copy(variables or {}))
        self._fakes: dict[str, Fake] = {
            "call.user": lambda _: None if user is None else {**_USER, **user},
            "call.http": lambda _: None if http is None else {**_REQUEST, **http},
            "call.message": lambda _: None if message is None else {**_MESSAGE, **message},
            "call.job": lambda _: None if job is None else {**_JOB, **job},
            "call.settings": lambda _: settings or {},
            "remaining": lambda _: 30_000,
            "log": self.logs.append,
            "track": self._track,
            "respond": partial(setattr, self, "reply"),
            "invoke": self._invoke,
            "parallel": lambda a: [self._settle(one) for one in a["calls"]],
            "http.request": self._http,
            "secret.get": lambda a: self._secret(a["name"]),
            "secret.hmac": partial(self._with_key, "hmac"),
            "secret.verify": partial(self._with_key, "hmac.verify"),
            "topic.publish": self._publish,
            "workflow.signal": self._signal,
            "workflow.read": self._read_run,
            **{name: partial(self._on_database, name, fake) for name, fake in SqlFakes(self._sql).operations().items()},
            **self._state.operations(),
            **(host or {}),
        }
        self._node = _node()
        self._depth = 0

    def _connection(self, kind: str, name: str) -> Any:
        return _lookup(self._conn.get(kind), name, f"the {kind} connection {name}", f'conn={{"{kind}": {{"{name}": …}}}}')

    def _secret(self, name: str) -> str:
        if name not in self._secrets:
            raise ServiceError("secret.not_found", f'secret "{name}" not found; add it with FakeContext(secrets=…)', 500)
        return self._secrets[name]

    def _with_key(self, operation: str, arguments: dict[str, Any]) -> Any:
        others = {name: value for name, value in arguments.items() if name != "secret"}
        return self._node(operation, {**others, "key": self._secret(arguments["secret"])})

    def _http(self, request: dict[str, Any]) -> dict[str, Any]:
        if "secrets" in request:
            request = self._node("test.secrets", {"request": request, "values": self._secrets})
        name = request["connection"]
        if not isinstance(response := self._connection("http", name)(request), Mapping):
            raise AssertionError(f'the fake for the http connection {name} must return a dict such as {{"status": 200, "json": …}}')
        return {"status": 200, "headers": {}, **response}

    def _publish(self, message: dict[str, Any]) -> dict[str, Any]:
        message.pop("zato", None)  # attributes that only the node uses
        id = message.get("id")
        if id and any((p["topic"], p.get("id")) == (message["topic"], id) for p in self.published):
            return {"id": id, "duplicate": True}
        self.published.append(message)
        return {"id": id or f"message-{len(self.published)}", "duplicate": False}

    def _signal(self, signal: dict[str, Any]) -> dict[str, Any]:
        duplicate = bool(signal.get("id")) and any(
            all(s.get(k) == signal[k] for k in ("workflow", "run", "name", "id")) for s in self.signals
        )
        if not duplicate:
            self.signals.append(signal)
        run = self._read_run(signal) or {}
        return {"duplicate": duplicate, "consumed": signal["name"] in run.get("awaits", ())}

    def _read_run(self, wanted: dict[str, Any]) -> dict[str, Any] | None:
        started = [{"workflow": run["workflow"], "id": run["id"]} for run in self.started]
        for run in (*self._runs, *started):
            if (run["workflow"], run["id"]) == (wanted["workflow"], wanted["run"]):
                return {**_RUN, "finished": run.get("state") in ("done", "failed", "cancelled"), **run}
        return None

    def _find_workflow(self, name: str) -> WorkflowService[...] | None:
        """Returns the workflow with a name, or None if the test has another fake for it or there is none."""
        target = self._services.get(name) or next((s for s in reversed(declared) if s.name == name), None)
        return target if isinstance(target, WorkflowService) else None

    def _start(self, workflow: WorkflowService[...], input: Any) -> WorkflowStart:
        id = workflow.run_id(input) or f"{self.cid}-{len(self.started) + 1}"
        self._count("workflow.start", {})
        for run in self.started:
            if (run["workflow"], run["id"]) == (workflow.name, id):
                return WorkflowStart(workflow.name, id, "running", input_differs=run["input"] != input)
        self.started.append({"workflow": workflow.name, "id": id, "input": input})
        return WorkflowStart(workflow.name, id, "running", started=True)

    def _call_step(self, step: dict[str, Any]) -> dict[str, Any]:
        """Returns the outcome of a workflow's step. An error other than a ServiceError fails the test."""
        channel, message, effects = self.channel, self.message, self._state.effects
        self.channel, self.message = "workflow", convert({**step["message"], "meta": step["message"]}, Message)
        earlier_reply = self.reply
        try:
            result = self.invoke(step["service"], step["input"])
            status = self.reply.get("status") if self.reply and self.reply is not earlier_reply else None
            return {"result": result, "status": status, "effect": self._state.effects > effects}
        except ServiceError as e:
            error = codec.given(code=e.code, message=e.message, status=e.status, details=e.details)
            return {"error": error, "effect": self._state.effects > effects}
        finally:
            self.channel, self.message = channel, message

    def _track(self, arguments: dict[str, Any]) -> None:
        for key in self._node("test.track", arguments):
            if key["value"] not in (values := self.keys.setdefault(key["name"], [])):
                values.append(key["value"])

    def _sql(self, name: str) -> SqlFake:
        fake: SqlFake = self._connection("sql", name)
        return fake

    def _on_database(self, operation: str, fake: Fake, arguments: dict[str, Any]) -> Any:
        database = self._conn.get("sql", {}).get(arguments["connection"])
        if not isinstance(database, Sqlite):
            return fake(arguments)
        result, committed = database._run(self._node, operation, arguments, self._depth)
        self._state.effects += committed
        return result

    @contextmanager
    def _in_call(self) -> Iterator[None]:
        """Rolls back what the outermost call leaves open, as a node does."""
        self._depth += 1
        try:
            yield
        finally:
            self._depth -= 1
            for database in self._conn.get("sql", {}).values():
                if isinstance(database, Sqlite) and self._depth == 0:
                    database._run(self._node, "end", {}, 0)

    def _invoke(self, arguments: dict[str, Any]) -> Any:
        name = arguments["service"]
        target = _lookup(self._services, name, f"the service {name}", f'invoke={{"{name}": …}}')
        return _call(target, arguments.get("input"), self) if isinstance(target, Service) else target(arguments.get("input"))

    def _settle(self, one: dict[str, Any]) -> dict[str, Any]:
        try:
            return {"ok": True, "value": self._run(one.get("op", "invoke"), one.get("args", one))}
        except ServiceError as error:
            return {"ok": False, "error": {"code": error.code, "message": error.message, "status": error.status, "details": error.details}}

    def _generated(self, operation: str, arguments: dict[str, Any]) -> Any:
        kind, _, verb = operation.partition(".")
        method = "".join("_" + c.lower() if c.isupper() else c for c in verb)
        name = arguments["connection"]
        fake = _lookup(self._connection(kind, name), method, f"{method} of {name}", f'conn={{"{kind}": {{"{name}": {{"{method}": …}}}}}}')
        named = {key + "_" * iskeyword(key): value for key, value in arguments.items() if key != "connection"}
        if "base64" in named:
            named["data"] = codec.from_base64(named.pop("base64"))
        result = fake(**named)
        if real := getattr(getattr(self.conn, kind)(name), method, None) if hasattr(self.conn, kind) else None:
            try:
                reader(get_type_hints(real)["return"])(_copy(result))
            except Mismatch as error:
                expected = str(real.__annotations__["return"]).replace("builtins.", "")
                raise AssertionError(
                    f"the fake for {method} of the {kind} connection {name} must return {expected} (see signalbox.operations): {error}"
                ) from None
        return result

    def _run(self, operation: str, arguments: Any) -> Any:
        arguments = _copy(arguments, masked=operation == "log")
        fake = self._fakes.get(operation)
        if fake is None and isinstance(arguments, dict) and "connection" in arguments:
            fake = partial(self._generated, operation)
        if fake is None:
            return self._node(operation, arguments)  # the library
        if not operation.startswith(("call.", "sql.dialect")):
            self.calls.append((operation, arguments))
        try:
            result = _copy(fake(arguments), masked=operation == "invoke")
        except ServiceError as error:
            self._count(operation, arguments, error={"code": error.code, "status": error.status or 0, "details": error.details})
            raise
        self._count(operation, arguments, result=result)
        return result

    def _count(self, operation: str, arguments: Any, **outcome: Any) -> None:
        """Asks the node whether an operation inside ctx.once or a step may have changed another system."""
        watched = self._state.running or self.channel == "workflow"
        if watched and self._node("test.effect", {"op": operation, "args": arguments, **outcome}):
            self._state.effects += 1


def _outside(operation: str, arguments: Any) -> Any:
    return host.run(operation, arguments) if host.in_worker else standalone.run(operation, arguments)


def _node() -> host.Host:
    current = host.active()
    owner = getattr(current, "__self__", None)
    return owner._node if isinstance(owner, FakeContext) else current or _outside


def call(service: Service[..., R], input: Any = None, ctx: Context | None = None) -> R:
    """Calls a service as a node with validate_output does: validates the input, runs the function and validates the result."""
    return fork(copy_context()).run(_call, service, input, ctx or FakeContext())


def checked_input(service: Service[..., Any], input: Any) -> Any:
    """Validates an input as a node does, and returns its parsed JSON with the defaults."""
    return _node()("test.check", {"service": service.name, "schema": service.input[0], "value": input, "side": "input"})


def _call(service: Service[..., R], input: Any, ctx: Context) -> R:
    node = _node()
    checked = checked_input(service, input)
    if isinstance(service, WorkflowService) and isinstance(ctx, FakeContext):
        return cast(R, ctx._start(service, checked))
    caller, ctx.service = ctx.service, service.name
    token = host.current.set(ctx.host)  # fakes also apply to the library and to logging
    try:
        with ctx._in_call() if isinstance(ctx, FakeContext) else nullcontext():
            result: R = service.handle(ctx, checked)
    finally:
        host.current.reset(token)
        ctx.service = caller
    encoded = codec.loads(encode(service.name, result))
    node("test.check", {"service": service.name, "schema": service.output[0], "value": encoded, "side": "output"})
    return result
