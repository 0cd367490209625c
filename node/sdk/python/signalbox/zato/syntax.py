"""Finds scripts, dependencies and unsupported calls in syntax trees."""

import ast
import re
from collections.abc import Iterator

from . import builtin
from .lookup import clean_name
from .unsupported import explain

_CONNECTIONS = {"rest": "http", "plain_http": "http", "ftp": "file", "sftp": "file", "smb": "file", "smtp": "mail", "mllp": "tcp"}
_CONNECTIONS |= {kind: kind for kind in ("sql", "soap", "imap", "ldap", "kafka")}
_FACADES = ("rest", "soap", "sftp", "smb", "mllp")
_REST_METHODS = ("get", "head", "options", "post", "send", "put", "patch", "delete", "http_request", "rest_call")
SECURITY_OPTIONS = ("sec_def_name", "auth_scopes")


def last_name(node: ast.AST) -> str:
    return node.id if isinstance(node, ast.Name) else node.attr if isinstance(node, ast.Attribute) else ""


def _chain(node: ast.AST) -> list[str]:
    """Returns the names of an expression such as self.out.rest, or nothing for any other expression."""
    if isinstance(node, ast.Attribute):
        return [*outer, node.attr] if (outer := _chain(node.value)) else []
    return [node.id] if isinstance(node, ast.Name) else []


def _is_zato(module: str | None) -> bool:
    return (module or "").partition(".")[0] == "zato"


def _is_zato_import(node: ast.AST) -> bool:
    if isinstance(node, ast.ImportFrom):
        return not node.level and _is_zato(node.module)
    return isinstance(node, ast.Import) and any(_is_zato(alias.name) for alias in node.names)


def imports_zato(trees: dict[str, ast.Module]) -> bool:
    return any(_is_zato_import(node) for tree in trees.values() for node in ast.walk(tree))


def is_script(file: str, source: str, trees: dict[str, ast.Module]) -> bool:
    """Reports whether a file that cannot be parsed defines no service, and no other file imports it."""
    imported, bases = set[str](), {"Service", "AdminService"}
    for tree in trees.values():
        for node in ast.walk(tree):
            if isinstance(node, ast.ClassDef):
                bases.add(node.name)
            elif isinstance(node, ast.ImportFrom):
                imported.update((node.module or "").split("."))
            elif isinstance(node, ast.alias):
                imported.update(node.name.split("."))
                bases.add(node.asname or "")
            elif isinstance(node, ast.Assign) and last_name(node.value):
                bases.add(last_name(node.targets[0]))
    inherited = re.findall(r"\w+", " ".join(re.findall(r"\bclass[ \t]+\w+[ \t]*\(([^:]{0,1000})", source)))
    module = file.removesuffix(".py").removesuffix("/__init__").rpartition("/")[2]
    uses_api = re.search(r"\b(?:from|import)[ \t]+(?:signalbox|zato\.server)\b", source)
    return module not in imported and not uses_api and bases.isdisjoint(inherited)


def uses(node: ast.AST) -> Iterator[tuple[str, ast.expr]]:
    """Yields the kind and name of the service, topic, connection or cache that a node refers to."""
    owner: list[str] = []
    name: ast.expr | None = None
    if isinstance(node, ast.Subscript):
        owner, name = _chain(node.value), node.slice
    elif isinstance(node, ast.Call) and node.args and (called := _chain(node.func)):
        owner, name = called[:-1], node.args[0]
        if called in (["self", "invoke"], ["self", "invoke_async"]) and not _built_in(name):
            by_class = isinstance(name, ast.Call) and isinstance(name.func, ast.Attribute) and name.func.attr == "get_name"
            yield "service", name.func.value if by_class else name  # type: ignore[attr-defined]
        elif called in (["self", "publish"], ["self", "pubsub", "publish"]):
            yield "topic", cleaned(name)
        elif called[-2:] in (["cache", "get_cache"], ["cache", "get_builtin_cache"]):
            yield "cache", cleaned(node.args[-1])
        if called[-1] != "get":
            return
    elif isinstance(node, ast.Attribute) and _chain(node) == ["self", "cache", "default"]:
        yield "cache", ast.copy_location(ast.Constant("default"), node)
    if name and len(owner) > 1 and (owner[-2] in ("out", "outgoing", "hl7") or owner[:-1] in (["self"], ["self", "email"])):
        kind = _CONNECTIONS.get(owner[-1]) if len(owner) > 2 or owner[0] != "self" or owner[1] in _FACADES else None
        text = str(getattr(name, "value", ""))
        if kind and "://" not in text and not text.startswith("$"):  # self.rest also accepts URLs and variables
            yield kind, cleaned(name)


def cleaned(name: ast.expr) -> ast.expr:
    if isinstance(name, ast.Constant) and isinstance(name.value, str):
        return ast.copy_location(ast.Constant(clean_name(name.value)), name)
    return name


def _built_in(node: ast.expr) -> bool:
    return isinstance(node, ast.Constant) and (builtin.reserved(str(node.value)) or node.value in builtin.SERVICES)


def is_set(node: ast.expr) -> bool:
    """Reports whether an expression is anything but an empty constant."""
    return not isinstance(node, ast.Constant) or bool(node.value)


def per_call_security(name: str) -> str:
    return f"{name} is not supported in Signalbox unless it matches the connection's security definition; check that, or remove it"


def unsupported(tree: ast.Module) -> Iterator[tuple[int, str]]:
    """Yields the line and description of each call that fails because of its arguments or its Python 2 name."""
    for node in ast.walk(tree):
        if isinstance(node, ast.Call):
            yield from ((node.lineno, text) for text in _problems(node))


def _problems(node: ast.Call) -> Iterator[str]:
    method = last_name(node.func)
    if method in ("invoke", "invoke_async") and node.args and _built_in(node.args[0]):
        yield from (explain("the built-in service " + name) for name in {ast.literal_eval(node.args[0])} - builtin.SERVICES.keys())
    if method in _REST_METHODS:
        yield from (per_call_security(k.arg) for k in node.keywords if k.arg in SECURITY_OPTIONS and is_set(k.value))
    if method in ("iteritems", "itervalues", "iterkeys", "has_key") and not node.args[method == "has_key" :]:
        yield f"{method} is a Python 2 method: it works on a Bunch, but fails on a dict"
