"""Finds service files, dependencies and unsupported API in syntax trees."""

import ast
import re
from collections import Counter
from collections.abc import Iterator

from . import builtin
from .outgoing import clean_name
from .unsupported import explain


def _last(node: ast.AST) -> str:
    return node.id if isinstance(node, ast.Name) else node.attr if isinstance(node, ast.Attribute) else ""


def _chain(node: ast.AST) -> list[str]:
    """Returns the names of an expression such as self.out.rest, or nothing for any other expression."""
    if isinstance(node, ast.Attribute):
        return [*outer, node.attr] if (outer := _chain(node.value)) else []
    return [node.id] if isinstance(node, ast.Name) else []


def _is_zato(module: str | None) -> bool:
    return (module or "").partition(".")[0] == "zato"


def _imports_zato(node: ast.AST) -> bool:
    if isinstance(node, ast.ImportFrom):
        return not node.level and _is_zato(node.module)
    return isinstance(node, ast.Import) and any(_is_zato(alias.name) for alias in node.names)


def entries(trees: dict[str, ast.Module]) -> list[str]:
    """Returns the files with classes that derive from Service. Other files, such as scripts, run only if those import them."""
    if not any(_imports_zato(node) for tree in trees.values() for node in ast.walk(tree)):
        return []
    derived: dict[str, list[tuple[str, str]]] = {}  # by base name: the name of a subclass or alias, and the file of a subclass
    for file, tree in trees.items():
        for node in ast.walk(tree):
            if isinstance(node, ast.ClassDef):
                for name in {_last(inner) for base in node.bases for inner in ast.walk(base)}:
                    derived.setdefault(name, []).append((node.name, file))
            elif isinstance(node, ast.alias) and node.asname:
                derived.setdefault(node.name, []).append((node.asname, ""))
            elif isinstance(node, ast.Assign) and isinstance(node.targets[0], ast.Name) and _last(node.value):
                derived.setdefault(_last(node.value), []).append((node.targets[0].id, ""))
    pending, files = ["Service", "AdminService", "RESTAdapter", "SOAPAdapter", "JSONAdapter"], set()
    while pending:
        for name, file in derived.pop(pending.pop(), ()):
            pending.append(name)
            files.add(file)
    return sorted(files - {""})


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
            elif isinstance(node, ast.Assign) and _last(node.value):
                bases.add(_last(node.targets[0]))
    inherited = re.findall(r"\w+", " ".join(re.findall(r"\bclass[ \t]+\w+[ \t]*\(([^:]{0,1000})", source)))
    module = file.removesuffix(".py").removesuffix("/__init__").rpartition("/")[2]
    uses_api = re.search(r"\b(?:from|import)[ \t]+(?:signalbox|zato\.server)\b", source)
    return module not in imported and not uses_api and bases.isdisjoint(inherited)


def uses(node: ast.AST) -> Iterator[tuple[str, ast.expr]]:
    """Yields the kind and name of the service, connection or cache that a node refers to."""
    owner: list[str] = []
    name: ast.expr | None = None
    if isinstance(node, ast.Subscript):
        owner, name = _chain(node.value), node.slice
    elif isinstance(node, ast.Call) and node.args and (called := _chain(node.func)):
        owner, name = called[:-1], node.args[0]
        if called in (["self", "invoke"], ["self", "invoke_async"]) and not _built_in(name):
            by_class = isinstance(name, ast.Call) and isinstance(name.func, ast.Attribute) and name.func.attr == "get_name"
            yield "service", name.func.value if by_class else name  # type: ignore[attr-defined]
        elif called[-2:] in (["cache", "get_cache"], ["cache", "get_builtin_cache"]):
            yield "cache", _cleaned(node.args[-1])
        if called[-1] != "get":
            return
    elif isinstance(node, ast.Attribute) and _chain(node) == ["self", "cache", "default"]:
        yield "cache", ast.copy_location(ast.Constant("default"), node)
    if name and len(owner) > 1 and (owner[-2] in ("out", "outgoing") or owner in (["self", "rest"], ["self", "email", "smtp"])):
        kind = {"rest": "http", "plain_http": "http", "sql": "sql", "soap": "soap", "ftp": "file", "smtp": "mail"}.get(owner[-1])
        if kind:
            yield kind, _cleaned(name)


def _cleaned(name: ast.expr) -> ast.expr:
    if isinstance(name, ast.Constant) and isinstance(name.value, str):
        return ast.copy_location(ast.Constant(clean_name(name.value)), name)
    return name


def _built_in(node: ast.expr) -> bool:
    return isinstance(node, ast.Constant) and (builtin.reserved(str(node.value)) or node.value in builtin.SERVICES)


def unsupported(trees: dict[str, ast.Module]) -> Iterator[tuple[str, int, str]]:
    """Yields the file, line and description of each use of API that fails when it runs."""
    own: set[str] = set()  # names that the project defines itself
    for tree in trees.values():
        for node in ast.walk(tree):
            if isinstance(node, ast.FunctionDef):
                own.add(node.name)
            elif isinstance(node, ast.Attribute) and isinstance(node.ctx, ast.Store):
                own.add(node.attr)
            elif isinstance(node, ast.ClassDef):
                own.update(_last(t) for s in node.body for t in getattr(s, "targets", [getattr(s, "target", s)]))
    for file, tree in trees.items():
        aliased = _aliased(tree)
        found = {(getattr(node, "lineno", 0), text) for node in ast.walk(tree) for text in _problems(node, own, aliased)}
        yield from ((file, line, text) for line, text in sorted(found))


def _aliased(tree: ast.Module) -> dict[ast.AST, list[str]]:
    """Returns the full names of expressions such as k.get, if their function assigns k only once, as in k = self.kvdb.conn."""
    chains: dict[ast.AST, list[str]] = {}
    for function in ast.walk(tree):
        if not isinstance(function, ast.FunctionDef):
            continue
        nodes = list(ast.walk(function))
        stores = Counter(n.id for n in nodes if isinstance(n, ast.Name) and isinstance(n.ctx, ast.Store))
        stores.update(n.arg for n in nodes if isinstance(n, ast.arg))
        aliases: dict[str, list[str]] = {}
        for node in nodes:
            if isinstance(node, ast.Assign) and isinstance(target := node.targets[0], ast.Name) and stores[target.id] == 1:
                first, *rest = _chain(node.value) or [""]
                aliases[target.id] = [*aliases.get(first, [first]), *rest]
        for node in nodes:
            if isinstance(node, ast.Attribute) and (chain := _chain(node)) and chain[0] in aliases:
                chains[node] = [*aliases[chain[0]], *chain[1:]]
    return chains


def _problems(node: ast.AST, own: set[str], aliased: dict[ast.AST, list[str]]) -> Iterator[str]:
    from . import cache, clock, crypto, facades, kvdb, messaging, names, service

    if (
        isinstance(node, ast.ImportFrom)
        and _imports_zato(node)
        and str(node.module).startswith(("zato.server", "zato.common", "zato.client"))
    ):
        known = (*names.NAMES, "*", "exception", "service", "util", "api", "typing_")
        if not str(node.module).endswith(".typing_"):
            yield from (explain(f"{node.module}.{alias.name}") for alias in node.names if alias.name not in known)
    elif isinstance(node, ast.Call):
        if _last(node.func) in ("invoke", "invoke_async") and node.args and _built_in(node.args[0]):
            yield from (explain("the built-in service " + name) for name in {ast.literal_eval(node.args[0])} - builtin.SERVICES.keys())
        if _last(node.func) in ("iteritems", "itervalues", "iterkeys", "has_key") and not node.args[_last(node.func) == "has_key" :]:
            yield f"{_last(node.func)} is a Python 2 method: it works on a Bunch, but fails on a dict"
    elif isinstance(node, ast.Attribute) and (chain := aliased.get(node) or _chain(node))[:1] == ["self"] and chain[1] not in own:
        path, last = ".".join(chain[1:-1]), chain[-1]
        partial = {
            "kvdb": kvdb.KVDB,
            "kvdb.conn": kvdb.Redis,
            "cache": cache.Caches,
            "cache.default": cache.Cache,
            "server": facades.Server,
            "pubsub": messaging.PubSub,
            "time": clock.Time,
            "crypto": crypto.Crypto,
        }
        if (
            (not path and last in service.UNSUPPORTED)
            or (path in ("out", "outgoing") and last not in ("rest", "plain_http", "sql", "soap", "ftp", "amqp", "sftp", "ldap", "kafka"))
            or (path == "email" and last not in ("smtp", "imap"))
            or (path in partial and not hasattr(partial[path], last))
        ):
            yield explain(".".join(chain))
