"""Reads a function's annotations without evaluating those that only type checkers can resolve."""

import inspect
import sys
from collections.abc import Callable
from typing import Any, get_type_hints

if sys.version_info >= (3, 14):
    from annotationlib import Format, get_annotations

    def signature(function: Callable[..., Any], follow_wrapped: bool = True) -> inspect.Signature:
        return inspect.signature(function, follow_wrapped=follow_wrapped, annotation_format=Format.FORWARDREF)

    def _annotations(function: Any) -> dict[str, Any]:
        return get_annotations(function, format=Format.FORWARDREF)

else:

    def signature(function: Callable[..., Any], follow_wrapped: bool = True) -> inspect.Signature:
        return inspect.signature(function, follow_wrapped=follow_wrapped)

    def _annotations(function: Any) -> dict[str, Any]:
        return dict(function.__annotations__)


def resolve(function: Any, name: str | None) -> Any:
    """Returns the type of one parameter, or of "return". It is Any if there is no hint."""

    def holder() -> None: ...

    holder.__annotations__ = {"hint": _annotations(function).get(name or "", Any)}
    return get_type_hints(holder, function.__globals__, include_extras=True)["hint"]
