"""Lists and runs a package's tests. The node runs them one at a time, so that it can enforce a timeout."""

import inspect
import unittest
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from typing import Any

from ..hints import signature
from . import assertions, call, children, faults
from .inspection import failure
from .package import Package

Test = tuple[str, int, unittest.TestCase]
"""A name, a line and the test."""

_loaded: dict[str, list[Test]] = {}


def _flatten(suite: unittest.TestSuite) -> Iterator[unittest.TestCase]:
    for test in suite:
        if isinstance(test, unittest.TestSuite):
            yield from _flatten(test)
        else:
            yield test


def _line(function: Any) -> int:
    return int(getattr(getattr(inspect.unwrap(function), "__code__", None), "co_firstlineno", 0))


def _is_generator(function: Any) -> bool:
    return inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function)


def _run(function: Any) -> None:
    if _is_generator(function):
        raise AssertionError("the test contains yield, so its body would never run; remove it")
    parameters = signature(function, follow_wrapped=False).parameters.values()  # mock.patch supplies arguments
    if needed := [p.name for p in parameters if p.default is p.empty and p.kind not in (p.VAR_POSITIONAL, p.VAR_KEYWORD)]:
        raise AssertionError(f"the test requires {', '.join(needed)}, but pytest fixtures and parameters work only under pytest")
    if inspect.iscoroutine(result := function()):
        import asyncio

        asyncio.run(result)


def _hook(owner: Any, name: str, argument: Any) -> None:
    if hook := getattr(owner, name, None):
        hook(*[argument][: len(signature(hook).parameters)])


def _run_method(cls: type, name: str) -> None:
    """Runs a test of a plain class on a new instance, between pytest's setup and teardown methods."""
    with ExitStack() as cleanup:
        _hook(cls, "setup_class", cls)
        cleanup.callback(_hook, cls, "teardown_class", cls)
        method = getattr(instance := cls(), name)
        _hook(instance, "setup_method", method)
        cleanup.callback(_hook, instance, "teardown_method", method)
        _run(method)


def _case(run: Callable[..., None], *arguments: Any) -> unittest.TestCase:
    return unittest.FunctionTestCase(lambda: run(*arguments))


def _plain_tests(cls: type, title: str) -> Iterator[Test]:
    if issubclass(cls, unittest.TestCase) or not getattr(cls, "__test__", True):
        return
    for name, member in inspect.getmembers(cls):
        if name.startswith("test") and inspect.isroutine(member):
            yield f"{title} > {name}", _line(member), _case(_run_method, cls, name)
        elif name.startswith("Test") and inspect.isclass(member) and member.__qualname__ == f"{cls.__qualname__}.{name}":
            yield from _plain_tests(member, f"{title} > {name}")


def _collect(package: Package, file: str) -> list[Test]:
    if file not in _loaded:
        with assertions.rewriting(package.path(file)):
            module = package.module(file)
        tests = []
        for test in _flatten(unittest.defaultTestLoader.loadTestsFromModule(module)):
            method = getattr(test, test._testMethodName)
            case = _case(_run, method) if _is_generator(method) else test
            tests.append((f"{type(test).__name__} > {test._testMethodName}", _line(method), case))
        for name, value in vars(module).items():
            if name.startswith("test") and inspect.isfunction(value) and value.__module__ == module.__name__:
                tests.append((name, _line(value), _case(_run, value)))
            elif name.startswith("Test") and inspect.isclass(value) and value.__module__ == module.__name__:
                tests.extend(_plain_tests(value, name))
        _loaded[file] = sorted(tests, key=lambda test: test[1])
    return _loaded[file]


def _details(details: Any, message: str) -> str:
    """Formats schema violations one per line, except those that the message already has."""
    if not (isinstance(details, list) and all(isinstance(d, dict) and d.keys() >= {"pointer", "message"} for d in details)):
        return f" {details}"
    lines = (f"{d['pointer']}: {d['message']}".removeprefix(": ") for d in details)
    return "".join("\n" + line for line in lines if line not in message)


def _describe(error: BaseException) -> dict[str, Any]:
    import linecache

    frames = faults.origin(error)
    file, line, _ = frames[0] if frames else ("", 0, "")
    message = "; caused by ".join((faults.text(error), *map(faults.located, faults.causes(error)))).removeprefix("AssertionError: ")
    values = assertions.values(error)
    if values or message == "AssertionError":
        message = "failed: " + linecache.getline(faults.root + file, line).strip() + values
    if details := getattr(error, "details", None):
        message += _details(details, message)
    return {"message": message, "file": file, "line": line, "column": 1 if line else 0, "stack": faults.chained_stack(error)}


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
        children.inherit(package, list(request.get("plan", {})))
        call.save_context()
        return {"tests": [{"name": name, "line": line} for name, line, _ in tests]}
    result = _Result()
    unittest.TestSuite([tests[request["index"]][2]]).run(result)
    return {"error": result.error, "skipped": bool(result.skipped) and result.error is None}
