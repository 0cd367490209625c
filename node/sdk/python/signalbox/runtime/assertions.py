"""Rewrites the comparisons that a test file asserts, so that a failure shows both values."""

import ast
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from types import CodeType
from typing import Any

_MARK = "signalbox.compared"
_SIDES = ("@left", "@right")  # no program can use these names
_MAX_REPR = 1000


def _rewrite(statement: ast.Assert) -> None:
    test = statement.test
    if statement.msg is None and isinstance(test, ast.Compare) and len(test.ops) == 1:
        test.left = ast.NamedExpr(ast.Name(_SIDES[0], ast.Store()), test.left)
        test.comparators = [ast.NamedExpr(ast.Name(_SIDES[1], ast.Store()), test.comparators[0])]
        statement.msg = ast.Tuple([ast.Constant(_MARK), *(ast.Name(side, ast.Load()) for side in _SIDES)], ast.Load())


class _Loader(SourceFileLoader):
    def get_code(self, fullname: str) -> CodeType:
        tree = ast.parse(self.get_data(self.path), self.path)
        for function in ast.walk(tree):
            # Fakes and helpers are omitted: the code under test could see their exceptions.
            if isinstance(function, ast.FunctionDef | ast.AsyncFunctionDef) and function.name.startswith("test"):
                for node in ast.walk(function):
                    if isinstance(node, ast.Assert):
                        _rewrite(node)
        return compile(ast.fix_missing_locations(tree), self.path, "exec", dont_inherit=True)


class _Finder:
    def __init__(self, file: str) -> None:
        self._file = file

    def find_spec(self, name: str, path: Sequence[str] | None = None, target: Any = None) -> ModuleSpec | None:
        spec = PathFinder.find_spec(name, path)
        if spec is None or spec.origin != self._file:
            return None
        spec.loader = _Loader(name, self._file)
        return spec


@contextmanager
def rewriting(file: str) -> Iterator[None]:
    """Rewrites the file at this path if it is imported."""
    finder = _Finder(file)
    sys.meta_path.insert(0, finder)
    try:
        yield
    finally:
        sys.meta_path.remove(finder)


def _show(value: Any) -> str:
    try:
        text = repr(value)
    except Exception:
        text = object.__repr__(value)
    return text if len(text) <= _MAX_REPR else text[:_MAX_REPR] + "…"


def values(error: BaseException) -> str:
    """Returns one line for each side of a failed comparison, or "" for any other error."""
    match error:
        case AssertionError(args=[(str() as mark, left, right)]) if mark == _MARK:
            return f"\nleft:  {_show(left)}\nright: {_show(right)}"
    return ""
