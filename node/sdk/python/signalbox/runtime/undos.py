"""Finds undo services whose input types reject what their steps pass to them."""

import ast
from collections.abc import Iterable
from typing import Any

from ..declaration import Service, declared
from ..schema import Schema


def _service(node: ast.expr | None) -> Service[..., Any] | None:
    """Returns the declared service that an expression names, unless that is ambiguous."""
    if isinstance(node, ast.Constant):
        found = [service for service in declared if service.name == node.value]
    else:
        name = getattr(node, "id", None) or getattr(node, "attr", None)
        found = [service for service in declared if getattr(service.function, "__name__", "") == name]
    return found[0] if len(found) == 1 else None


def _mismatch(given: Schema, accepted: Schema, path: str) -> str:
    """Returns why values of one schema evidently fail another, or "". It compares types and the names of fields."""
    types = (given.get("type"), accepted.get("type"))
    structures = ("object", "array")
    if all(isinstance(one, str) for one in types) and types[0] != types[1] and any(one in structures for one in types):
        return f"{path or 'its input'} must be of type {types[1]}"
    if "properties" not in given or "properties" not in accepted:
        return ""
    prefix = path and path + "."
    for name in accepted.get("required", ()):
        if name not in given["properties"]:
            return f"it requires {prefix}{name}"
    for name, field in given["properties"].items():
        if name in accepted["properties"]:
            if problem := _mismatch(field, accepted["properties"][name], prefix + name):
                return problem
        elif accepted.get("additionalProperties") is False:
            return f"it has no field {prefix}{name}"
    return ""


def _problem(step: Service[..., Any] | None, undo: Service[..., Any]) -> str:
    try:
        input, result = (None, None) if step is None else (step.input[0], step.output[0])
        accepted = undo.input[0]
    except Exception:  # an invalid type hint is reported with its service
        return ""
    return _mismatch({"type": "object", "properties": {"input": input or {}, "result": result or {}}}, accepted or {}, "")


def warnings(calls: Iterable[ast.Call]) -> Iterable[tuple[int, str]]:
    """Yields the line and the text of a warning for each step or child with such an undo."""
    for call in calls:
        options = {keyword.arg: keyword.value for keyword in call.keywords}
        if (undo := _service(options.get("undo"))) is None:
            continue
        step = _service(call.args[1] if len(call.args) > 1 else options.get("service") or options.get("workflow"))
        if problem := _problem(step, undo):
            yield call.lineno, f'the undo {undo.name} gets {{"input", "result"}} of its step, but {problem}; its runs would park'
