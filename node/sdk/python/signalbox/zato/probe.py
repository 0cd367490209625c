"""Finds unsupported API by evaluating the project's attribute chains on the shim's own objects.

There is no list of supported names: a service instance with an inert host answers for itself. Only
attributes are read and connections looked up. No method of the project is called, and of the API only
the one that returns a SOAP client.
"""

import ast
import importlib
import inspect
from collections import Counter
from collections.abc import Iterator
from functools import cache, cached_property
from types import ModuleType
from typing import Any

from . import config, ignored, service, soap
from .bunch import Bunch
from .classes import Class, Hierarchy, shim_bases
from .dispatch import Runner
from .rest import Connection
from .scope import Scope
from .unsupported import Unsupported, UnsupportedClass, explain

Step = str | tuple[Any]
"""An attribute, or a subscript with its key if that is a constant. x.get(key) is the subscript (_GET,),
x.client() is (_CLIENT,), and a final call has the frozenset of its keywords."""

Chain = tuple[Step, ...]
Finding = tuple[str, str]
"""A message and its code."""

_GET, _CLIENT = object(), object()
_DATA = ("input", "payload")  # their attributes come from the request or the service
_MODULES = ("exception", "service", "util", "api", "typing_")
_PACKAGES = ("zato.server", "zato.common", "zato.client", "zato.hl7", "zato.fhir", "zato.edi", "zato.x12")
_HTTP = {"method": "GET", "path": "/", "pattern": "/", "remote": "127.0.0.1", "params": {}, "queryAll": {}, "headers": {}}


class _AnyType(str):
    """A connection's type that satisfies every store."""

    def __eq__(self, other: object) -> bool:
        return True

    __hash__ = str.__hash__


def _host(operation: str, arguments: Any) -> Any:
    return {"type": _AnyType("http"), "url": "http://localhost", "driver": "sqlite"} if operation == "outgoing.describe" else None


class _Inert(Scope):
    def run(self, operation: str, arguments: Any) -> Any:
        return _host(operation, arguments)


@cache
def _instance(base: str, profile: str) -> service.Service:
    runner = Runner(type("Probe", (shim_bases()[base],), {"name": "probe", "__module__": __name__}), profile)
    scope = _Inert(_host, lambda *_: b"null", "probe", "http", b"null", dict(_HTTP), profile=profile)
    return service.instance(runner.cls, runner.name, runner.declaration, scope)


def _is_name(args: list[ast.expr]) -> bool:
    """Reports whether the arguments of get can only be a lookup. With a URL, self.rest.get sends a request."""
    return bool(args) and isinstance(args[0], ast.Constant) and "://" not in str(args[0].value)


def _chain(node: ast.AST) -> Chain:
    """Returns the steps of an expression such as self.rest["x"].conn, or nothing for any other expression."""
    steps: list[Step] = []
    while not isinstance(node, ast.Name):
        if isinstance(node, ast.Attribute):
            steps.append(node.attr)
            node = node.value
        elif isinstance(node, ast.Subscript):
            steps.append((node.slice.value if isinstance(node.slice, ast.Constant) else None,))
            node = node.value
        elif isinstance(node, ast.Call) and isinstance(node.func, ast.Attribute) and node.func.attr == "get" and _is_name(node.args):
            steps.append((_GET,))
            node = node.func.value
        elif isinstance(node, ast.Call) and isinstance(node.func, ast.Attribute) and node.func.attr == "client":
            steps.append((_CLIENT,))
            node = node.func.value
        else:
            return ()
    return (node.id, *reversed(steps))


def _chains(scope: ast.AST, context: type[ast.expr_context] = ast.Load) -> Iterator[tuple[int, Chain]]:
    """Yields the chains that a function reads or stores. A variable that it assigns once, as in k = self.kvdb.conn, is expanded."""
    nodes = list(ast.walk(scope))
    stores = Counter(n.id for n in nodes if isinstance(n, ast.Name) and isinstance(n.ctx, ast.Store))
    stores.update(n.arg for n in nodes if isinstance(n, ast.arg))
    aliases: dict[Step, Chain] = {}

    def expand(chain: Chain) -> Chain:
        return aliases.get(chain[0], chain[:1]) + chain[1:]

    for n in nodes:
        target = n.targets[0] if isinstance(n, ast.Assign) else n.target if isinstance(n, ast.AnnAssign) else None
        chain = _chain(getattr(n, "value", n)) if target else ()
        if isinstance(n, ast.withitem) and (chain := _chain(n.context_expr))[-1:] == ((_CLIENT,),):
            target = n.optional_vars
        if isinstance(target, ast.Name) and stores[target.id] == 1 and chain:
            aliases[target.id] = expand(chain)
    for n in nodes:
        if isinstance(n, ast.Attribute | ast.Subscript) and isinstance(n.ctx, context) and (chain := _chain(n)):
            yield n.lineno, expand(chain)
        elif isinstance(n, ast.Call) and n.keywords and context is ast.Load and len(chain := _chain(n.func)) > 1:
            yield n.lineno, (*expand(chain), (frozenset(k.arg for k in n.keywords if k.arg),))


def _methods(node: ast.AST) -> Iterator[ast.AST]:
    """Yields the functions of a class, without those of nested classes."""
    for child in ast.iter_child_nodes(node):
        if isinstance(child, ast.FunctionDef | ast.AsyncFunctionDef):
            yield child
        elif not isinstance(child, ast.ClassDef):
            yield from _methods(child)


def _key(step: Step) -> str | None:
    """Returns the name of an attribute, or the key of a subscript if that is a literal string."""
    return step if isinstance(step, str) else step[0] if isinstance(step[0], str) else None


def _shown(chain: Chain, keys: bool = False) -> str:
    chain = tuple("client()" if step == (_CLIENT,) else step for step in chain)
    return "".join("." + s if isinstance(s, str) else f"[{s[0]!r}]" if keys and _key(s) else "[…]" for s in chain)[1:]


def _changes_address(chain: Chain) -> bool:
    """Reports whether the target of an assignment is the address or configuration of a REST connection."""
    start = 2 if chain[1:2] in (("out",), ("outgoing",)) else 1
    return chain[start : start + 1] in (("rest",), ("plain_http",)) and any(_key(s) in ("config", "address") for s in chain[start + 2 :])


def _is_shim(value: Any) -> bool:
    return type(value).__module__.startswith(__package__) and not isinstance(value, type)


def _declares(value: Any, name: str) -> bool:
    """Reports whether the attribute exists, although it may have no value outside a real call."""
    return any(name in vars(cls) or name in inspect.get_annotations(cls) for cls in type(value).__mro__)


class Probe:
    """Checks the files of one project."""

    def __init__(self, hierarchy: Hierarchy, profile: str | None, files: config.Files | None) -> None:
        """`files` is the user_config that the services will have, or None if that is unknown."""
        self._hierarchy, self._files = hierarchy, files
        self._profiles = [profile] if profile else ["3.2", "4.1"]

    def _follow(self, value: Any, chain: Chain) -> Finding | None:
        """Evaluates the steps after the first, until one fails or leads to a value that only a real call has."""
        owner = None
        for i, step in enumerate(chain[1:], 2):
            if isinstance(value, config.Files):
                return self._setting(chain, i - 1)
            if not isinstance(step, str) and isinstance(step[0], frozenset):
                unused = ignored.keywords(owner, value, step[0])
                return (f"{_shown(chain[:-1])} ignores {', '.join(unused)}; see docs/tasks/zato.md", "") if unused else None
            if step == (_CLIENT,):
                if not isinstance(value, soap.Connection):
                    return None
                value = value.client()
                continue
            if step in _DATA or not (_is_shim(value) or isinstance(value, ModuleType)):
                return None
            if not isinstance(step, str) and (key := _key(step)):
                if isinstance(value, Connection) or (isinstance(owner, Connection) and type(value) is Bunch):
                    if not hasattr(value, key):
                        return explain(_shown(chain[:i], keys=True)), "api"
                    step = key
                elif not isinstance(value, ModuleType) and not hasattr(type(value), "__getitem__"):
                    return explain(_shown(chain[:i], keys=True)), "api"
            owner = value
            if isinstance(value, dict) and not (type(value) is Bunch and value and isinstance(step, str)):
                return None
            try:
                value = getattr(value, step) if isinstance(step, str) else value["probe"]
            except AttributeError:
                if not isinstance(step, str) or _declares(value, step):
                    return None
                if isinstance(value, service.Service):
                    return f"{_shown(chain[:i])} is not defined by Signalbox or the project; correct the name, or define it", "api"
                return explain(_shown(chain[:i])), "api"
            except NotImplementedError:
                return explain(_shown(chain[:i])), "api"
            except Exception:
                return None
            if isinstance(value, Unsupported | UnsupportedClass):
                return explain(_shown(chain[:i])), "api"
        return None

    def _setting(self, chain: Chain, start: int) -> Finding | None:
        """Checks the file, section and key that the steps from `start` read from user_config."""
        value: Any = self._files
        for i, step in enumerate(chain[start:], start):
            key = step if isinstance(step, str) else step[0]
            if not isinstance(value, Bunch) or not isinstance(key, str) or (step == key and hasattr(type(value), key)):
                return None
            if key in value:
                value = value[key]
            elif i == start:
                return f"user_config has no file {key}; add it with --user-config {key}=FILE", "user_config"
            else:
                return f"user_config has no section or key {key} in {_shown(chain[:i], keys=True)}; add it to the file", "user_config"
        return None

    def members(self, cls: Class, loaded: type | None) -> Iterator[tuple[int, Finding]]:
        """Checks the uses of self in a service class or mixin. `loaded` is the class, if its file has been imported."""
        family = self._hierarchy.family(cls)
        own = {name for member in family for name in member.attributes}
        own.update(name for base in getattr(loaded, "__mro__", ()) if not base.__module__.startswith(__package__) for name in vars(base))
        ancestry = self._hierarchy.ancestry(*family)
        bases = sorted(ancestry & shim_bases().keys()) or ["Service"]
        instances = [_instance(base, profile) for base in bases for profile in self._profiles]
        for method in _methods(cls.node):
            nested = {line for n in ast.walk(method) if isinstance(n, ast.ClassDef) for line in range(n.lineno, (n.end_lineno or 0) + 1)}
            for line, chain in _chains(method):
                if chain[0] != "self" or len(chain) < 2 or chain[1] in own or line in nested:
                    continue
                if "__getattr__" in own and not hasattr(type(instances[0]), str(chain[1])):
                    continue
                findings = [self._follow(instance, chain) for instance in instances]
                if all(findings) and findings[-1]:
                    yield line, findings[-1]
            for line, chain in _chains(method, ast.Store):
                if chain[0] == "self" and chain[1] not in own and _changes_address(chain):
                    yield line, (f"assigning to {_shown(chain, keys=True)} has no effect on requests; change the connection instead", "api")

    def parameters(self, tree: ast.Module) -> Iterator[tuple[int, Finding]]:
        """Checks the uses of parameters that are annotated as a service."""
        instances = [_instance(base, profile) for base in shim_bases() for profile in self._profiles]
        for function in (node for node in ast.walk(tree) if isinstance(node, ast.FunctionDef)):
            names = {a.arg for a in function.args.args if a.annotation and ast.unparse(a.annotation).strip("'") == "Service"} - {"self"}
            for line, chain in _chains(function) if names else ():
                if chain[0] in names and len(chain) > 1 and chain[1] not in self._all_own:
                    findings = [self._follow(instance, chain) for instance in instances]
                    if all(findings) and findings[0]:
                        yield line, findings[0]

    @cached_property
    def _all_own(self) -> set[str]:
        return {name for cls in self._hierarchy.services() for member in self._hierarchy.family(cls, False) for name in member.attributes}

    def imports(self, tree: ast.Module) -> Iterator[tuple[int, Finding]]:
        """Checks the names that a file imports from Zato, and their attributes."""
        imported: dict[Step, Any] = {}
        for node in _run_time_nodes(tree):
            module = node.module if isinstance(node, ast.ImportFrom) and not node.level else None
            if not module or not module.startswith(_PACKAGES):
                continue
            for alias in node.names:  # type: ignore[attr-defined]
                if alias.name == "*":
                    continue
                value = imported[alias.asname or alias.name] = getattr(importlib.import_module(module), alias.name, _GET)
                is_stub = isinstance(value, ModuleType) and callable(value) and alias.name not in _MODULES
                if value is _GET or is_stub or isinstance(value, Unsupported | UnsupportedClass):
                    del imported[alias.asname or alias.name]
                    yield alias.lineno, (explain(f"{module}.{alias.name}"), "api")
        for line, chain in _chains(tree) if imported else ():
            if chain[0] in imported and (finding := self._follow(imported[chain[0]], chain)):
                yield line, finding


def _run_time_nodes(tree: ast.AST) -> Iterator[ast.AST]:
    """Walks the statements, except those that only a type checker reads."""
    pending = [tree]
    while pending:
        yield (node := pending.pop())
        if isinstance(node, ast.If) and ast.unparse(node.test) in ("0", "False", "TYPE_CHECKING", "typing.TYPE_CHECKING"):
            pending += node.orelse
        elif not isinstance(node, ast.expr):
            pending += ast.iter_child_nodes(node)
