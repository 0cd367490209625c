"""Checks a package and describes its services. It runs in a worker that serves no calls."""

import ast
import importlib.util
import os
import re
import sys
import warnings
from collections.abc import Iterator
from contextlib import contextmanager
from types import ModuleType
from typing import Any

from . import faults
from .adapter import ADAPTERS, Declaration
from .package import Package, Plan
from .uses import Uses

Message = dict[str, Any]

_NOT_UTF8 = 'the file is not valid UTF-8: save it as UTF-8, or declare its encoding in the first line, as in "# coding: latin-1"'


def _message(file: str | None, line: int | None, text: str, column: int | None = 1) -> Message:
    return {"file": file or "", "line": line or 0, "column": max(column or 1, 1) if line else 0, "text": text}


def _missing(package: Package, file: str, line: int, module: str) -> Message:
    where = f"on node {package.node}" if package.node else "on this host"
    text = f"the module {module} is not installed {where}: install it for {sys.executable}, or add it to the package's vendor folder"
    return {**_message(file, line, text), "code": "library"}


def _is_python2(error: SyntaxError) -> bool:
    by_message = any(text in error.msg for text in ("Missing parentheses", "must be parenthesized", "leading zeros"))
    return by_message or bool(re.search(r"""^\s*raise [\w.]+ *,|\b\d+L\b|\bur['"]| <> """, error.text or ""))


def failure(package: Package, error: BaseException) -> Message:
    """Describes an exception from parsing or importing a file."""
    if isinstance(error, SyntaxError) and (file := faults.relative(error.filename)):
        if "'utf-8' codec can't decode" in error.msg or error.msg.startswith("Non-UTF-8 code"):
            return _message(file, error.lineno, _NOT_UTF8)
        hint = "; Python 2 syntax is not supported" if _is_python2(error) else f" (Python {sys.version.split()[0]})"
        return _message(file, error.lineno, f"{type(error).__name__}: {error.msg}{hint}", error.offset)
    file, line, _ = next(iter(faults.origin(error)), ("", 0, ""))
    if isinstance(error, ModuleNotFoundError) and error.name:
        return _missing(package, file, line, error.name)
    return _message(file, line, faults.text(error))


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


def _required_imports(tree: ast.AST) -> Iterator[tuple[int, str, int]]:
    """Yields the level, name and line of the imports that no try or if statement guards, including those in functions."""
    pending = [tree]
    while pending:
        node = pending.pop()
        if isinstance(node, ast.Import):
            yield from ((0, alias.name, node.lineno) for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            yield from ((node.level, f"{node.module or ''}.{alias.name}".lstrip("."), node.lineno) for alias in node.names)
        elif not isinstance(node, ast.Try | ast.If | ast.With | ast.expr):
            pending.extend(ast.iter_child_nodes(node))


def _imported_files(package: Package, file: str, level: int, name: str) -> Iterator[str]:
    """Yields the paths that an import could run, without running any."""
    parts = name.split(".")
    folders = [os.path.normpath(os.path.join(package.path(file), *[".."] * level))]
    if not level:
        try:
            spec = importlib.util.find_spec(parts.pop(0))
        except ValueError:
            return
        yield (spec and spec.origin) or ""
        folders = list((spec and spec.submodule_search_locations) or ())
    for part in parts:
        folders = [os.path.join(folder, part) for folder in folders]
        yield from (folder + suffix for folder in folders for suffix in (".py", os.sep + "__init__.py"))


def _reachable(package: Package, trees: dict[str, ast.Module], start: set[str]) -> set[str]:
    """Returns the files in `start`, and those that they import directly or indirectly."""
    reached, pending = set(start), list(start)
    while pending:
        file = pending.pop()
        for level, name, _ in _required_imports(trees[file]):
            new = trees.keys() & map(faults.relative, _imported_files(package, file, level, name))
            pending += new - reached
            reached |= new
    return reached


def _missing_imports(package: Package, trees: dict[str, ast.Module], files: set[str]) -> Iterator[Message]:
    for file in files:
        for level, module, line in _required_imports(trees[file]):
            top = module.partition(".")[0]
            if not level and top not in sys.modules and importlib.util.find_spec(top) is None:
                yield _missing(package, file, line, top)


def _distinct(errors: list[Message]) -> list[Message]:
    """Removes repetitions. A missing library gets one message, so that all of them fit the limit on messages."""
    groups: dict[Any, dict[str, Message]] = {}
    for error in sorted(errors, key=lambda error: (error["file"], error["line"])):
        place = f"{error['file']}:{error['line']}"
        groups.setdefault((error["text"], error.get("code") == "library" or place), {}).setdefault(place, error)
    distinct = []
    for group in groups.values():
        first, *others = group
        more = f" and {len(others) - 5} more" if len(others) > 5 else ""
        also = f"; it is also imported at {', '.join(others[:5])}{more}" if others else ""
        distinct.append({**group[first], "text": group[first]["text"] + also})
    return distinct


def _load(package: Package, plan: Plan, errors: list[Message]) -> tuple[list[Declaration], set[str]]:
    """Is `Package.load`, but continues after errors. It also returns the entries that failed."""

    @contextmanager
    def collecting() -> Iterator[None]:
        try:
            yield
        except BaseException as error:
            errors.append(failure(package, error))

    for name in plan:
        with collecting():
            package.adapter(name).prepare()
    entries = dict.fromkeys(file for files in plan.values() for file in files)
    modules: dict[str, ModuleType] = {}
    for file in entries:
        with collecting():
            modules[file] = package.module(file)
    declarations: list[Declaration] = []
    for name, files in plan.items():
        with collecting():
            declarations += package.adapter(name).discover({file: modules[file] for file in files if file in modules})
    if failed := entries.keys() - modules.keys():  # a file that fails runs again for each file that imports it
        declarations = list({(d.name, d.file, d.line): d for d in declarations}.values())
    return declarations, failed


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
    ignored = [error for error in errors if any(package.adapter(name).ignores(error["file"], trees) for name in plan)]
    warned += [{**error, "text": error["text"] + "; the file is ignored because no service uses it"} for error in ignored]
    errors[:] = [error for error in errors if error not in ignored]
    if errors and not package.import_file:
        return {"errors": errors}

    def report(file: str, line: int, text: str, code: str = "", *, error: bool = False) -> None:
        (errors if error else warned).append({**_message(file, line, text), "code": code})

    for name in plan:
        package.adapter(name).check(trees, report)
    declarations, failed = _load(package, plan, errors)
    loaded = trees.keys() & (faults.relative(vars(m).get("__file__")) for m in list(sys.modules.values()) if hasattr(m, "__dict__"))
    reached = _reachable(package, trees, loaded | failed)
    # A package that is already deployed must still load if only its functions import a file that lacks a library.
    errors.extend(_missing_imports(package, trees, reached if errors or package.import_file else loaded))
    for name in plan:
        try:
            presumed = package.adapter(name).review(trees, reached, failed, report)
            declarations += [d for d in presumed if all(d.name != other.name for other in declarations)]
        except Exception as error:
            report("", 0, f"the check for unsupported API is incomplete: {faults.text(error)}", "api")
    uses = Uses(trees, [package.adapter(name) for name in plan], declarations, package.manifest["settings"])
    services = _describe(declarations, uses, errors)
    return {"services": services, "plan": plan, "errors": _distinct(errors), "warnings": warned}
