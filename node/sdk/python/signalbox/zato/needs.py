"""Finds the environment variables and paths that a project names, but that a worker does not have."""

import ast
import os
import re
from collections.abc import Iterator
from typing import Any

from ..runtime import confine
from .syntax import last_name

# Other strings that start with a slash are usually URL paths or topics.
_HOST_PATH = re.compile(r"(/(opt|home|var|srv|mnt|media|tmp|etc|usr|root|run)(/|$)|~/|[A-Za-z]:[\\/])[^\n\0]{0,300}")
_FILE_FUNCTIONS = frozenset(("open", "Path", "ConfigObj", "glob", "iglob", "listdir", "scandir", "walk", "makedirs", "mkdir", "chdir"))


def variable(name: str) -> tuple[str, str]:
    """Returns the message and code for an environment variable that the worker lacks."""
    return f"the environment variable {name} is not available; set it on every node, and add it to python_env in node.toml", "environment"


def path(value: Any, certain: bool = False) -> tuple[str, str] | None:
    """Returns the message and code if the value is a path that the worker cannot use. `certain` means that it names a file."""
    if not isinstance(value, str) or not (_HOST_PATH.fullmatch(value) or (certain and re.fullmatch(r"/[^\n\0]{1,300}", value))):
        return None
    if value.startswith("~"):
        return f"{value} is in the worker's temporary home directory; use an absolute path that python_paths in node.toml lists", "path"
    fixed = re.split(r"[*?{%]", value)[0]
    fixed = os.path.normpath(fixed if fixed == value else os.path.dirname(fixed))
    if confine.is_writable(fixed) or (confine.is_readable(fixed) and os.path.exists(fixed)):
        return None
    folder = os.path.dirname(fixed) if os.path.splitext(fixed)[1] else fixed
    return f"the path {value} is not available; provide it on every node, and add {folder} to python_paths in node.toml", "path"


def _variable_name(node: ast.AST, imported: set[str]) -> ast.AST | None:
    """Returns the expression of the name if the node reads an environment variable. `imported` has the file's imported names."""

    def is_environ(value: ast.AST) -> bool:
        return last_name(value) == "environ" and last_name(getattr(value, "value", value)) in imported

    if isinstance(node, ast.Subscript) and isinstance(node.ctx, ast.Load) and is_environ(node.value):
        return node.slice
    if isinstance(node, ast.Compare) and isinstance(node.ops[0], ast.In | ast.NotIn) and is_environ(node.comparators[0]):
        return node.left
    if isinstance(node, ast.Call) and node.args:
        method = last_name(node.func)
        if method == "getenv" or (method in ("get", "setdefault", "pop") and is_environ(getattr(node.func, "value", node))):
            return node.args[0]
    return None


def _opens_file(call: ast.Call) -> bool:
    if isinstance(call.func, ast.Attribute):  # methods such as ftp.open have remote paths
        owner = last_name(call.func.value)
        return owner in ("path", "shutil") or (owner in ("os", "io", "glob", "pathlib", "codecs") and call.func.attr in _FILE_FUNCTIONS)
    return last_name(call.func) in _FILE_FUNCTIONS


def of(tree: ast.Module) -> Iterator[tuple[int, tuple[str, str]]]:
    """Yields the line, message and code of each unmet need of a file."""
    nodes = list(ast.walk(tree))
    constants = {last_name(n.targets[0]): n.value for n in nodes if isinstance(n, ast.Assign) and isinstance(n.value, ast.Constant)}

    def constant(node: ast.AST) -> ast.AST:
        return constants.get(last_name(node) or " ", node.values[0] if isinstance(node, ast.JoinedStr) and node.values else node)

    files = {constant(n.args[0]) for n in nodes if isinstance(n, ast.Call) and n.args and _opens_file(n)}
    imported = {(n.asname or n.name).partition(".")[0] for n in nodes if isinstance(n, ast.alias)}
    docstrings = {n.value for n in nodes if isinstance(n, ast.Expr)}
    for node in nodes:
        if (argument := _variable_name(node, imported)) and not isinstance(argument, ast.JoinedStr):
            name = getattr(constant(argument), "value", None)
            if isinstance(name, str) and name not in os.environ:
                yield getattr(node, "lineno", 0), variable(name)
        elif isinstance(node, ast.Constant) and node not in docstrings and (finding := path(node.value, node in files)):
            yield node.lineno, finding
