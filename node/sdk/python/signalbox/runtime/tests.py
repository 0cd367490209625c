"""Lists and runs a package's tests. The node runs them one at a time, so that it can enforce a timeout."""

import inspect
import unittest
from collections.abc import Iterator
from typing import Any

from . import faults
from .inspection import failure
from .package import Package

_loaded: dict[str, list[tuple[str, int, unittest.TestCase]]] = {}


def _flatten(suite: unittest.TestSuite) -> Iterator[unittest.TestCase]:
    for test in suite:
        if isinstance(test, unittest.TestSuite):
            yield from _flatten(test)
        else:
            yield test


def _line(function: Any) -> int:
    return int(getattr(getattr(inspect.unwrap(function), "__code__", None), "co_firstlineno", 0))


def _function_test(function: Any) -> unittest.TestCase:
    def run() -> None:
        if inspect.iscoroutine(result := function()):
            import asyncio

            asyncio.run(result)

    return unittest.FunctionTestCase(run)


def _collect(package: Package, file: str) -> list[tuple[str, int, unittest.TestCase]]:
    if file not in _loaded:
        module = package.module(file)
        tests = []
        for test in _flatten(unittest.defaultTestLoader.loadTestsFromModule(module)):
            tests.append((f"{type(test).__name__} > {test._testMethodName}", _line(getattr(test, test._testMethodName)), test))
        for name, value in vars(module).items():
            if name.startswith("test") and inspect.isfunction(value) and value.__module__ == module.__name__:
                tests.append((name, _line(value), _function_test(value)))
        _loaded[file] = sorted(tests, key=lambda test: test[1])
    return _loaded[file]


def _describe(error: BaseException) -> dict[str, Any]:
    import linecache

    frames = faults.origin(error)
    file, line, _ = frames[0] if frames else ("", 0, "")
    message = "; caused by ".join(faults.text(e) for e in (error, *faults.causes(error))).removeprefix("AssertionError: ")
    if message == "AssertionError":
        message = "failed: " + linecache.getline(faults.root + file, line).strip()
    if details := getattr(error, "details", None):
        message += f" {details}"
    return {"message": message, "file": file, "line": line, "column": 1 if line else 0, "stack": faults.stack(frames)}


class _Result(unittest.TestResult):
    """Records the first failure."""

    error: dict[str, Any] | None = None

    def addError(self, test: unittest.TestCase, err: Any) -> None:
        self.error = self.error or _describe(err[1])

    addFailure = addError

    def addSubTest(self, test: unittest.TestCase, subtest: unittest.TestCase, err: Any) -> None:
        if err is not None and self.error is None:
            self.error = _describe(err[1])
            self.error["message"] += subtest.id().removeprefix(test.id())

    def addUnexpectedSuccess(self, test: unittest.TestCase) -> None:
        self.error = {"message": "the test is marked as an expected failure, but passed"}


def command(package: Package, request: dict[str, Any]) -> dict[str, Any]:
    """Lists the tests of a file or, given an index, runs one."""
    try:
        package.load(request.get("plan", {}))
        tests = _collect(package, request["file"])
    except unittest.SkipTest:
        return {"tests": []}
    except BaseException as error:
        message = failure(package, error)
        return {"error": {**message, "message": message["text"]}}
    if "index" not in request:
        return {"tests": [{"name": name, "line": line} for name, line, _ in tests]}
    result = _Result()
    unittest.TestSuite([tests[request["index"]][2]]).run(result)
    return {"error": result.error, "skipped": bool(result.skipped) and result.error is None}
