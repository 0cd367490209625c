"""Checks the class attributes that configure RESTAdapter and the other adapter base classes."""

import ast
from collections.abc import Iterator

from . import syntax
from .classes import Class, Hierarchy

_REST_ADAPTERS = ("RESTAdapter", "SOAPAdapter")
_CONNECTIONS = {"conn_name": _REST_ADAPTERS, "outconn": ("JSONAdapter",)}


def _assigned(cls: Class, name: str) -> Iterator[ast.expr]:
    for statement in cls.node.body:
        if isinstance(statement, ast.Assign | ast.AnnAssign) and statement.value and syntax.is_set(statement.value):
            targets = statement.targets if isinstance(statement, ast.Assign) else [statement.target]
            if name in map(syntax.last_name, targets):
                yield statement.value


def connections(hierarchy: Hierarchy) -> dict[ast.AST, tuple[str, ast.expr]]:
    """Returns the kind and name of each class's connection, unless a method or a subclass can select another."""
    found: dict[ast.AST, tuple[str, ast.expr]] = {}
    for name, bases in _CONNECTIONS.items():
        for cls in hierarchy.derived(bases):
            for value in _assigned(cls, name):
                overridden = any(other is not cls and name in other.attributes for other in hierarchy.derived([cls.node.name]))
                if not overridden and not any("get_" + name in member.attributes for member in hierarchy.family(cls)):
                    found[cls.node] = "http", syntax.cleaned(value)
    return found


def unsupported(hierarchy: Hierarchy) -> Iterator[tuple[str, int, str]]:
    """Yields the file, line and description of each attribute or method that fails a RESTAdapter's calls."""
    for cls in hierarchy.derived(_REST_ADAPTERS):
        for name in syntax.SECURITY_OPTIONS:
            yield from ((cls.file, value.lineno, syntax.per_call_security(name)) for value in _assigned(cls, name))
            for method in cls.node.body:
                if isinstance(method, ast.FunctionDef) and method.name == "get_" + name:
                    yield cls.file, method.lineno, syntax.per_call_security(method.name)
