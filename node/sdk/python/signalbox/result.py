"""Prepares the result of a service for its caller."""

import copy
import dataclasses
from collections.abc import Mapping
from decimal import Decimal
from typing import Any

from . import codec, foreign
from .errors import ServiceError
from .scalars import Mismatch
from .schema import Schema

_ARRAYS = (list, tuple, set, frozenset)


def _properties(value: Any) -> Mapping[Any, Any] | None:
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        return {codec.json_name(f): getattr(value, f.name) for f in dataclasses.fields(value)}
    return value if isinstance(value, Mapping) else None


def has_decimals(schema: Any) -> bool:
    if isinstance(schema, dict):
        return schema.get("format") == "decimal" or any(map(has_decimals, schema.values()))
    return isinstance(schema, list) and any(map(has_decimals, schema))


def _fits(schema: Schema, value: Any) -> bool:
    """Reports whether an option of a union has the outline of a value."""
    kind = schema.get("type")
    if isinstance(value, int | float):
        return kind in (None, "number") or schema.get("format") == "decimal" or (kind == "integer" and isinstance(value, int))
    if (given := _properties(value)) is None:
        return kind == "array" and isinstance(value, _ARRAYS)
    return kind == "object" and set(schema.get("required", ())) <= given.keys() <= schema.get("properties", given).keys()


def with_decimals(value: Any, schema: Schema, definitions: dict[str, Schema]) -> Any:
    """Converts each int or float that the schema declares as a Decimal. Objects are copied, not changed."""
    if value is None or isinstance(value, str | bool) or type(value) is Decimal:
        return value
    if not isinstance(value, float) and foreign.is_numpy(value):
        value = foreign.from_numpy(value)
    options = [definitions[s["$ref"].rpartition("/")[2]] if "$ref" in s else s for s in schema.get("anyOf", (schema,))]
    if len(options) > 1:
        options = [option for option in options if _fits(option, value)]
    if len(options) != 1 or not (schema := options[0]):
        return value
    if isinstance(value, int | float | Decimal):
        return Decimal(float.__repr__(value) if isinstance(value, float) else value) if schema.get("format") == "decimal" else value
    if isinstance(value, _ARRAYS) and "items" in schema:
        items = [with_decimals(item, schema["items"], definitions) for item in value]
        return type(value)(items) if type(value) in _ARRAYS else items
    declared, others = schema.get("properties", {}), schema.get("additionalProperties")
    changed = {}
    for name, old in (_properties(value) or {}).items():
        if isinstance(inner := declared.get(name, others), dict) and (new := with_decimals(old, inner, definitions)) is not old:
            changed[name] = new
    return _replace(value, changed) if changed else value


def _replace(value: Any, changed: dict[str, Any]) -> Any:
    if isinstance(value, Mapping):
        return {**value, **changed}
    value = copy.copy(value)
    for f in dataclasses.fields(value):
        if (name := codec.json_name(f)) in changed:
            object.__setattr__(value, f.name, changed[name])  # the class may be frozen
    return value


def _culprit(value: Any, parents: set[int]) -> Mismatch | None:
    """Finds the first part of a value that has no JSON form."""
    if id(value) in parents:
        return Mismatch("the value contains itself")
    parts = dict(enumerate(value)) if isinstance(value, _ARRAYS) else _properties(value)
    if parts is None:
        try:
            codec.dumps(value, masked=True)
        except (TypeError, ValueError) as error:
            return Mismatch(f"{value} is not a JSON number" if isinstance(value, float | Decimal) else str(error))
        return None
    parents.add(id(value))
    for key, part in parts.items():
        if found := _culprit(part, parents):
            found.within(key)
            return found
    parents.remove(id(value))
    return None


def encode(service: str, value: Any) -> bytes:
    """Returns the JSON of a result, or raises invalid_output with the path of the part that has none."""
    try:
        return codec.dumps(value, masked=True)
    except (TypeError, ValueError) as error:
        found = _culprit(value, set()) or Mismatch(str(error))
    raise ServiceError("invalid_output", f"the output of {service} cannot be encoded as JSON: {found}", 500, found.details)
