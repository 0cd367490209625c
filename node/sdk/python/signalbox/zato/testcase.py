"""The module zato_testing: Zato's base class for unit tests, on top of this API and a FakeContext."""

import configparser
import json
import os
import unittest
from collections.abc import Iterator, Mapping
from contextlib import suppress
from functools import cached_property
from types import ModuleType
from typing import Any
from unittest import mock

from .. import codec, dbapi
from ..runtime import faults
from ..testing import FakeContext
from . import calls, config, errors, models, names, outgoing, service, testing, values
from .bunch import Bunch, bunchify
from .dispatch import Runner
from .scope import Handoff
from .simpleio import Declaration

Request = dict[str, Any]

_VERSION = [{"version": "3.45.0"}]
"""The result of the query with which SQLAlchemy opens its first connection."""


def module(name: str, profile: str | None) -> ModuleType:
    """Returns zato_testing or one of its submodules. They all have the same names."""
    ServiceTestCase._profile = profile
    result = ModuleType(name)
    vars(result).update(names.NAMES, ServiceTestCase=ServiceTestCase, register_service=register_service)
    return result


def register_service(cls: type[service.Service]) -> None:
    calls.local[calls.name_of(cls)] = cls


def _register_imported(base: type[service.Service] = service.Service) -> None:
    """Makes the services that only a test file declares available by name."""
    for cls in base.__subclasses__():
        with suppress(Exception):  # the get_name of a base class can fail
            calls.local.setdefault(calls.name_of(cls), cls)
        _register_imported(cls)


def _matches(wanted: Mapping[str, Any], request: Request) -> bool:
    """Reports whether each wanted value is among the request's parameters or in its JSON body."""
    params = {**request["params"], **{name: texts[-1] for name, texts in request["query"].items()}}
    body: Any = request.get("text")
    with suppress(TypeError, ValueError):
        body = json.loads(body)
    sent = {"data": body, **(body if isinstance(body, dict) else {})}

    def has(name: str, value: Any) -> bool:
        if name == "params" and isinstance(value, Mapping):
            return all(params.get(key) == str(item) for key, item in value.items())
        return params.get(name) == str(value) or (name in sent and sent[name] == value)

    return all(has(name, value) for name, value in wanted.items())


def _bodies(response: Any) -> Iterator[Any]:
    """Yields the body for each call. A dict with integer keys is a sequence, whose last item repeats."""
    if isinstance(response, dict) and response and all(type(key) is int for key in response):
        yield from (response[key] for key in sorted(response))
        response = response[max(response)]
    while True:
        yield response


class _REST:
    """The responses of one connection."""

    def __init__(self, name: str) -> None:
        self._name = name
        self._responses: list[tuple[str, Mapping[str, Any], Iterator[Any], dict[str, Any]]] = []

    def add(self, method: str, wanted: Mapping[str, Any], response: Any, head: dict[str, Any]) -> None:
        self._responses.insert(0, (method, wanted, _bodies(response), head))
        self._responses.sort(key=lambda entry: not entry[1])  # those for certain requests first, and then the latest

    def __call__(self, request: Request) -> dict[str, Any]:
        candidates = [entry for entry in self._responses if entry[0] == request["method"]]
        if not candidates:
            raise KeyError(f"{self._name} has no response for {request['method']}; add one with set_response(…, method=…)")
        for _, wanted, bodies, head in candidates:
            if _matches(wanted, request):
                body = next(bodies)
                return {**head, **(codec.content(body) if isinstance(body, str | bytes) else {"json": json.loads(values.encode(body))})}
        return {**candidates[0][3], "json": None}


class _Directory:
    """An LDAP connection on which every search finds the same objects."""

    def __init__(self, entries: Any) -> None:
        self.conn, self.entries = self, entries

    def client(self, *_: Any, **__: Any) -> "_Directory":
        return self

    get = __enter__ = client

    def __exit__(self, *_: Any) -> None: ...

    def search(self, *_: Any, **__: Any) -> bool:
        return bool(self.entries)


def _input(declaration: Declaration, given: Any, cid: str) -> Any:
    """Returns `request.input`. As in Zato's kit, required elements may be missing."""
    model = declaration.input.model
    if not isinstance(given, Mapping | None):
        return given
    if not model:
        return Bunch({**dict.fromkeys(element.name for element in declaration.input.elements), **(given or {})})
    try:
        return models.read(model, given or {}, cid)
    except errors.BadRequest:
        result = object.__new__(model)
        vars(result).update(given or {})
        return result


class ServiceTestCase(unittest.TestCase):
    """Runs services with faked connections. Caches and kvdb are in memory, and start empty in each test."""

    config: Any = None
    """The path of an INI file for `set_config`."""
    _profile: str | None = None

    @cached_property
    def _zato_fakes(self) -> dict[str, dict[str, Any]]:
        return {"http": {}, "sql": {}, "ldap": {}}

    @cached_property
    def _zato_context(self) -> FakeContext:
        def describe(arguments: Request) -> Any:
            kind = next((kind for kind in ("sql", "ldap") if arguments["connection"] in self._zato_fakes[kind]), None)
            return kind and {"type": kind, "driver": "sqlite"}

        def run_now(arguments: Request) -> str:
            fields = {"channel": "async", "input": codec.dumps(arguments["input"])}
            testing.run(ctx, _find(arguments["service"]), self._profile, {}, fields)
            return "test-async"

        ctx = FakeContext(conn=self._zato_fakes, host={"outgoing.describe": describe, "call.async": run_now})
        return ctx

    @cached_property
    def _zato_config(self) -> Bunch:
        files: Bunch = bunchify(config.load(faults.root))
        if self.config is not None:
            _read_ini(self.config, files)
        return files

    def set_config(self, path: str, value: Any = None) -> None:
        """Sets the value at a dotted path of `self.config`, or reads an INI file whose section names are such paths."""
        if (path := os.fspath(path)).endswith(".ini") and value is None:
            _read_ini(path, self._zato_config)
        else:
            _put(self._zato_config, path.split("."), bunchify(value))

    def set_response(
        self,
        conn_name: str,
        response: Any = None,
        *,
        method: str = "GET",
        status_code: int = 200,
        headers: Mapping[str, str] | None = None,
        request: Any = None,
    ) -> None:
        """Sets the response of a REST connection, the entries of "ldap:NAME" or the rows of "sql:NAME".

        `request` limits a REST response to calls that have the values of this dict, or of one in this list.
        """
        kind, _, name = conn_name.partition(":")
        if kind == "ldap":
            self._zato_fakes[kind][name] = _Directory(response)
        elif kind == "sql":
            self._zato_fakes[kind][name] = lambda statement, params: _VERSION if statement == "SELECT sqlite_version()" else response
        else:
            name = name if kind == "rest" else conn_name
            connection = self._zato_fakes["http"].setdefault(name, _REST(name))
            for wanted in request if isinstance(request, list) else [request or {}]:
                connection.add(method.upper(), wanted, response, {"status": status_code, "headers": dict(headers or ())})

    def invoke(self, service: Any, input_data: Any = None, raw_request: Any = None, **fields: Any) -> Any:
        """Runs the handle method of a service, given by class or name, and returns the instance. Keywords are its input."""
        cls, given = _find(service), {**(input_data or {}), **fields} if fields else input_data
        files, directories = self._zato_config, self._zato_fakes["ldap"]
        with (
            mock.patch.object(config, "load", lambda root: files),
            mock.patch.object(outgoing, "_ldap", lambda scope, name, description: directories[name]),
        ):
            return self._zato_handle(Runner(cls, self._profile), given, raw_request)

    def _zato_handle(self, runner: Runner, given: Any, raw: Any) -> service.Service:
        declaration, fields = runner.declaration, {"channel": "invoke", "input": b"null", "handoff": Handoff(given, {})}
        with testing.scope_of(self._zato_context, self._profile, {}, fields) as scope, dbapi.closing_all():
            scope.profile = runner.profile
            instance = service.instance(runner.cls, runner.name, declaration, scope)
            instance.request.input = _input(declaration, given, scope.cid)
            if raw is not None:
                instance.request.raw_request = raw
            try:
                instance.handle()
            finally:
                while scope.spawned:
                    scope.spawned.pop().join()
        payload = instance.response._value()
        if declaration.envelope and isinstance(payload, dict) and list(payload) == [declaration.envelope]:
            payload = payload[declaration.envelope]
        instance.response._payload = bunchify(payload)
        return instance

    def assertResponsePayload(self, service: Any, expected: Any) -> None:
        self.assertEqual(service.response.payload, expected)

    def assertResponseStatusCode(self, service: Any, expected: int) -> None:
        self.assertEqual(service.response.status_code, expected)


def _find(target: Any) -> type[service.Service]:
    _register_imported()
    if isinstance(target, type) and issubclass(target, service.Service):
        register_service(target)
        return target
    if not isinstance(target, str) or target not in calls.local:
        raise ValueError(f"{target!r} is neither a subclass of Service nor the name of a service in this package")
    return calls.local[target]


def _put(section: Bunch, path: list[str], value: Any) -> None:
    for name in path[:-1]:
        section = section.setdefault(name, Bunch())
    section[path[-1]] = value


def _read_ini(path: str, into: Bunch) -> None:
    parser = configparser.ConfigParser()
    with open(path, encoding="utf-8-sig") as file:
        parser.read_file(file)
    for section in parser.sections():
        for key, value in parser.items(section):
            _put(into, [*section.split("."), key], value)
