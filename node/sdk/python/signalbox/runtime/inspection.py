"""Checks a package and describes its services. It runs in a worker that serves no calls."""

import ast
import importlib.util
import re
import sys
import warnings
from collections.abc import Iterator
from typing import Any

from . import faults
from .adapter import ADAPTERS, Declaration
from .package import Package
from .uses import Uses

Message = dict[str, Any]

_NOT_UTF8 = 'the file is not valid UTF-8: save it as UTF-8, or declare its encoding in the first line, as in "# coding: latin-1"'


def _message(file: str | None, line: int | None, text: str, column: int | None = 1) -> Message:
    return {"file": file or "", "line": line or 0, "column": max(column or 1, 1) if line else 0, "text": text}


def _missing(package: Package, module: str) -> str:
    where = f"on node {package.node}" if package.node else "on this host"
    return f"the module {module} is not installed {where}: install it for {sys.executable}, or add it to the package's vendor folder"


def _is_python2(error: SyntaxError) -> bool:
    by_message = any(text in error.msg for text in ("Missing parentheses", "must be parenthesized", "leading zeros"))
    return by_message or bool(re.search(r"""^\s*raise [\w.]+ *,|\b\d+L\b|\bur['"]| <> """, error.text or ""))


def failure(package: Package, error: BaseException) -> Message:
    """Describes an exception from parsing or importing a file."""
    if isinstance(error, SyntaxError) and (file := faults.relative(error.filename)):
        if "'utf-8' codec can't decode" in error.msg or error.msg.startswith("Non-UTF-8 code"):
            return _message(file, error.lineno, _NOT_UTF8)
        hint = "; Python 2 syntax is not supported" if _is_python2(error) else ""
        return _message(file, error.lineno, f"{type(error).__name__}: {error.msg}{hint}", error.offset)
    file, line, _ = next(iter(faults.origin(error)), ("", 0, ""))
    return _message(
        file, line, _missing(package, error.name) if isinstance(error, ModuleNotFoundError) and error.name else faults.text(error)
    )


def _parse(package: Package, files: list[str], errors: list[Message], warned: list[Message]) -> dict[str, ast.Module]:
    trees = {}
    for file in files:
        with open(package.path(file), "rb") as source, warnings.catch_warnings(record=True) as caught:
            warnings.simplefilter("always")
            try:
                trees[file] = ast.parse(source.read(), package.path(file))
            except UnicodeDecodeError:
                errors.append(_message(file, 0, _NOT_UTF8))
            except (SyntaxError, ValueError, RecursionError, MemoryError) as error:
                errors.append({**failure(package, error), "file": file})
            warned.extend(_message(file, warning.lineno, str(warning.message)) for warning in caught)
    return trees


def _required_imports(tree: ast.AST) -> Iterator[tuple[str, int]]:
    """Yields the absolute imports that no try or if statement guards, including those in functions."""
    pending = [tree]
    while pending:
        node = pending.pop()
        if isinstance(node, ast.Import):
            yield from ((alias.name, node.lineno) for alias in node.names)
        elif isinstance(node, ast.ImportFrom) and node.module and not node.level:
            yield node.module, node.lineno
        elif not isinstance(node, ast.Try | ast.If | ast.With | ast.expr):
            pending.extend(ast.iter_child_nodes(node))


def _missing_imports(package: Package, trees: dict[str, ast.Module]) -> Iterator[Message]:
    """Finds imports that would fail only when a function of a loaded file runs."""
    loaded = {faults.relative(vars(m).get("__file__")) for m in list(sys.modules.values()) if hasattr(m, "__dict__")}
    for file in loaded.intersection(trees):
        for module, line in _required_imports(trees[file or ""]):
            top = module.partition(".")[0]
            if top not in sys.modules and importlib.util.find_spec(top) is None:
                yield _message(file, line, _missing(package, top))


def _describe(declarations: list[Declaration], uses: Uses, errors: list[Message]) -> list[dict[str, Any]]:
    described, seen = [], dict[str, Declaration]()
    for d in declarations:
        if (first := seen.setdefault(d.name, d)) is not d:
            errors.append(_message(d.file, d.line, f"the service {d.name} is declared twice, also at {first.file}:{first.line}"))
            continue
        try:
            described.append({**d.spec(), "name": d.name, "file": d.file, "line": d.line, "uses": uses.of(d)})
        except Exception as error:
            errors.append(_message(d.file, d.line, f"service {d.name}: {error}"))
    return described


def inspect(package: Package, files: list[str]) -> dict[str, Any]:
    """Returns `inspection` in inspect.go for the given source files."""
    errors: list[Message] = []
    warned: list[Message] = []
    trees = _parse(package, files, errors, warned)
    plan = {name: entries for name in ADAPTERS if (entries := package.adapter(name).entries(trees))}
    if needed := [error for error in errors if not any(package.adapter(name).ignores(error["file"], trees) for name in plan)]:
        return {"errors": needed}
    warned += [{**error, "text": error["text"] + "; the file is ignored because no service uses it"} for error in errors]
    errors.clear()
    for name in plan:
        package.adapter(name).check(trees, lambda file, line, text: warned.append(_message(file, line, text)))
    try:
        declarations = package.load(plan)
    except BaseException as error:
        return {"errors": [failure(package, error)]}
    errors.extend(_missing_imports(package, trees))
    uses = Uses(trees, [package.adapter(name) for name in plan], declarations, package.manifest["settings"])
    return {"services": _describe(declarations, uses, errors), "plan": plan, "errors": errors, "warnings": warned}
