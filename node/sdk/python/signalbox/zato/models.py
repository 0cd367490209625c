"""Dataclass models as input and output."""

import dataclasses
import json
import types
import typing
from collections.abc import Mapping
from datetime import date, datetime
from functools import cache
from typing import Any

from .elements import parse_time
from .errors import BadRequest
from .values import dumps

_SCALARS: dict[Any, str] = {str: "string", int: "integer", float: "number", bool: "boolean", list: "array", dict: "object"}


class Model:
    """The base of dataclasses that declare input or output."""

    def to_dict(self) -> dict[str, Any]:
        model: type = type(self)
        return {name: _plain(getattr(self, name) if hasattr(self, name) else _absent(model, name)) for name in _hints(model)}

    def to_json(self, **options: Any) -> str:
        return dumps(self.to_dict(), **options)

    @classmethod
    def from_dict(cls, data: Mapping[str, Any]) -> Any:
        return read(cls, data, "")

    @classmethod
    def from_json(cls, text: str | bytes) -> Any:
        return cls.from_dict(json.loads(text))

    def clone(self) -> Any:
        return self.from_dict(self.to_dict())

    def __getattr__(self, name: str) -> Any:
        """Applies a default factory, which init=False would otherwise skip."""
        field = getattr(type(self), "__dataclass_fields__", {}).get(name)
        if field is None or field.default_factory is dataclasses.MISSING:
            raise AttributeError(f"{type(self).__name__} has no value for {name}")
        return vars(self).setdefault(name, field.default_factory())

    def __getitem__(self, name: str) -> Any:
        if not isinstance(name, str) or not hasattr(self, name):
            raise KeyError(name)
        return getattr(self, name)

    def __contains__(self, name: str) -> bool:
        return hasattr(self, name)

    def get(self, name: str, default: Any = None) -> Any:
        return getattr(self, name, default)


def _plain(value: Any) -> Any:
    if isinstance(value, Model):
        return value.to_dict()
    if isinstance(value, dict):
        return {key: _plain(item) for key, item in value.items()}
    return [_plain(item) for item in value] if isinstance(value, list) else value


def is_model(hint: Any) -> bool:
    return isinstance(hint, type) and not typing.get_args(hint) and (issubclass(hint, Model) or dataclasses.is_dataclass(hint))


def is_declaration(hint: Any) -> bool:
    """Reports whether a value is a model or a list of models, such as list[User]."""
    return is_model(hint) or (typing.get_origin(hint) is list and all(map(is_model, typing.get_args(hint))))


@cache
def _hints(model: type) -> dict[str, Any]:
    try:
        hints = typing.get_type_hints(model)
    except (NameError, TypeError):  # a name is imported only for type checkers, so its fields are not converted
        hints = {}
        for base in reversed(model.__mro__):
            for name, hint in getattr(base, "__annotations__", {}).items():
                try:
                    one = type("One", (), {"__annotations__": {name: hint}, "__module__": base.__module__})
                    hints[name] = typing.get_type_hints(one)[name]
                except (NameError, TypeError):
                    hints[name] = object | None if "none" in str(hint).lower() or "optional" in str(hint).lower() else Any
    return {name: hint for name, hint in hints.items() if typing.get_origin(hint) is not typing.ClassVar}


def _unwrap(hint: Any) -> tuple[Any, bool]:
    """Returns a hint without None, and whether it allowed None."""
    if typing.get_origin(hint) not in (typing.Union, types.UnionType):
        return hint, False
    others = [arg for arg in typing.get_args(hint) if arg is not type(None)]
    return others[0] if len(others) == 1 else Any, len(others) < len(typing.get_args(hint))


def _default(model: type, name: str) -> Any:
    field = getattr(model, "__dataclass_fields__", {}).get(name) or getattr(model, name, dataclasses.MISSING)
    if not isinstance(field, dataclasses.Field):
        return field
    return field.default if field.default_factory is dataclasses.MISSING else field.default_factory()


def _optional(model: type, name: str) -> bool:
    return _unwrap(_hints(model)[name])[1] or _default(model, name) is not dataclasses.MISSING


def _absent(model: type, name: str) -> Any:
    if (default := _default(model, name)) is not dataclasses.MISSING:
        return default
    hint = _unwrap(_hints(model)[name])[0]
    kind = typing.get_origin(hint) or hint
    return kind() if kind in _SCALARS else None


def read(hint: Any, value: Any, cid: str, path: str = "") -> Any:
    """Builds a model from parsed JSON. Only integers and dates are converted."""
    hint = _unwrap(hint)[0]
    if value is None:
        return None
    if is_model(hint):
        return value if isinstance(value, hint) else _build(hint, value, cid, path)
    if typing.get_origin(hint) is list and typing.get_args(hint):
        if not isinstance(value, list | tuple):
            raise BadRequest(cid, f"the input element {path or '/'} is not a list")
        return [read(typing.get_args(hint)[0], item, cid, f"{path}[{i}]") for i, item in enumerate(value)]
    try:
        if hint is int:
            return int(value)
        if hint in (date, datetime) and not isinstance(value, date):
            return parse_time(value) if hint is datetime else parse_time(value).date()
    except (ValueError, TypeError, AttributeError, OverflowError):
        raise BadRequest(cid, f"the input element {path} is not a valid {'integer' if hint is int else hint.__name__}") from None
    return value


def _build(model: Any, given: Any, cid: str, path: str) -> Any:
    if not isinstance(given, Mapping):
        raise BadRequest(cid, f"the input element {path or '/'} is not an object")
    result = object.__new__(model)  # models are usually declared with init=False
    for name, hint in _hints(model).items():
        if name in given:
            value = read(hint, given[name], cid, f"{path}/{name}")
        elif _optional(model, name):
            value = _absent(model, name)
        else:
            raise BadRequest(cid, f"the required input element {path}/{name} is missing")
        object.__setattr__(result, name, value)
    for hook in ("__post_init__", "after_created"):
        if hasattr(result, hook):
            getattr(result, hook)(*([types.SimpleNamespace(data=given, DataClass=model)] if hook == "after_created" else []))
    return result


def schema(hint: Any, outer: tuple[Any, ...] = ()) -> dict[str, Any]:
    """Returns a descriptive JSON schema."""
    hint = _unwrap(hint)[0]
    if is_model(hint) and hint not in outer:
        hints = _hints(hint)
        properties = {name: schema(field, (*outer, hint)) for name, field in hints.items()}
        return {"type": "object", "properties": properties, "required": [name for name in hints if not _optional(hint, name)]}
    if typing.get_origin(hint) is list and typing.get_args(hint):
        return {"type": "array", "items": schema(typing.get_args(hint)[0], outer)}
    if hint in (date, datetime):
        return {"type": "string", "format": "date" if hint is date else "date-time"}
    kind = _SCALARS.get(typing.get_origin(hint) or hint)
    return {"type": kind} if kind else {}
