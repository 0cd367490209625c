"""The adapter for functions decorated with @service or @workflow."""

import ast
import inspect
import re
from collections.abc import Iterable
from types import ModuleType
from typing import Any

from .. import codec, result
from ..context import Connections, Context
from ..declaration import Service, declared
from ..scalars import LOCAL_PATTERN
from . import faults, undos
from .adapter import Adapter, Declaration, Report
from .call import Call
from .contexts import Contexts, last_name

_NAIVE = re.compile(f'"{LOCAL_PATTERN[1:-1]}"'.encode())


def _modules(node: ast.AST) -> list[str]:
    if isinstance(node, ast.ImportFrom):
        return [node.module or ""]
    return [alias.name for alias in node.names] if isinstance(node, ast.Import) else []


def _declares(node: ast.AST) -> bool:
    if isinstance(node, ast.Import):
        return any(alias.name == "signalbox" for alias in node.names)
    if isinstance(node, ast.ImportFrom):
        return node.module == "signalbox"
    return any(isinstance(d, ast.Call) and last_name(d.func) in ("service", "workflow") for d in getattr(node, "decorator_list", ()))


def _step_calls(function: ast.FunctionDef) -> Iterable[ast.Call]:
    """Yields the steps and children in a workflow or its helper function."""
    parameters = function.args.posonlyargs + function.args.args
    runs = {"w", *(p.arg for p in parameters if p.annotation and last_name(p.annotation) == "Workflow")}
    if any(isinstance(d, ast.Call) and last_name(d.func) == "workflow" for d in function.decorator_list):
        runs.update(p.arg for p in parameters[:1])
    for call in (node for node in ast.walk(function) if isinstance(node, ast.Call)):
        is_step = isinstance(call.func, ast.Attribute) and call.func.attr in ("step", "child") and last_name(call.func.value) in runs
        if is_step or last_name(call.func) in ("Step", "Child"):
            yield call


def _step_services(function: ast.FunctionDef) -> Iterable[ast.expr]:
    """Yields the service, workflow and undo arguments of those calls."""
    for call in _step_calls(function):
        yield from call.args[1:2]
        yield from (keyword.value for keyword in call.keywords if keyword.arg in ("service", "workflow", "undo"))


def _declaration(service: Service[..., Any]) -> Declaration:
    expects_offsets: bool | None = None  # unknown until the first call, and False after the warning

    def handle(call: Call, body: bytes) -> bytes:
        nonlocal expects_offsets
        ctx = Context(call.host, call.cid, call.service, call.channel)
        data = result.encode(service.name, service.handle(ctx, codec.loads(body)))
        if expects_offsets is None:
            schema = codec.dumps(service.output[0])
            expects_offsets = b'"format":"date-time"' in schema and codec.dumps(LOCAL_PATTERN) not in schema
        if expects_offsets and _NAIVE.search(data):
            expects_offsets = False
            ctx.log.warning("the result has a datetime without a UTC offset; set its tzinfo, or declare it as signalbox.LocalDateTime")
        return data

    def spec() -> dict[str, Any]:
        return codec.given(
            doc=service.doc, timeout=service.timeout, input=service.input[0], output=service.output[0], workflow=service.workflow
        )

    code = inspect.unwrap(service.function).__code__
    return Declaration(service.name, handle, faults.relative(code.co_filename) or "", code.co_firstlineno, spec)


class Native(Adapter):
    _contexts = Contexts({})

    def entries(self, trees: dict[str, ast.Module]) -> list[str]:
        libraries = {name.partition(".")[0] for tree in trees.values() for node in ast.walk(tree) for name in _modules(node)}
        if "zato" in libraries and "signalbox" not in libraries:
            return []  # a decorator named service belongs to another library
        return [file for file, tree in trees.items() if any(map(_declares, ast.walk(tree)))]

    def discover(self, modules: dict[str, ModuleType]) -> Iterable[Declaration]:
        return [_declaration(service) for service in declared]

    def analyze(self, trees: dict[str, ast.Module]) -> None:
        self._contexts = Contexts(trees)

    def review(self, trees: dict[str, ast.Module], reached: set[str], failed: set[str], warn: Report) -> Iterable[Declaration]:
        if not any(service.workflow is not None for service in declared):
            return ()
        for file, tree in trees.items():
            calls = {call for node in ast.walk(tree) if isinstance(node, ast.FunctionDef) for call in _step_calls(node)}
            for line, text in sorted(undos.warnings(calls)):
                warn(file, line, text)
        return ()

    def uses(self, node: ast.AST) -> Iterable[tuple[str, ast.expr]]:
        if isinstance(node, ast.FunctionDef) and any(service.workflow is not None for service in declared):
            yield from (("service", name) for name in _step_services(node))
        if not (isinstance(node, ast.Call) and isinstance(node.func, ast.Attribute) and node.args):
            return
        method, owner, first = node.func.attr, last_name(node.func.value), node.args[0]
        is_context = node.func.value in self._contexts
        if owner == "conn" and hasattr(Connections, method):
            yield method, first
        elif is_context and method in ("invoke", "signal", "workflow"):
            yield "service", first
        elif is_context and method in ("publish", "cache", "dictionary", "variable"):
            yield "topic" if method == "publish" else method, first
        elif is_context and method in ("secret", "secret_ref"):
            yield "secret", first
        elif is_context and method == "parallel":
            calls = first.elts if isinstance(first, ast.List | ast.Tuple) else [getattr(first, "elt", first)]
            yield from (("service", c.elts[0]) for c in calls if isinstance(c, ast.Tuple) and c.elts)


ADAPTER = Native
