"""Recognizes and converts the values of pydantic and NumPy without importing either."""

import dataclasses
import json
import sys
from collections.abc import Callable, Iterator, Mapping
from decimal import Decimal
from typing import Any

MASK = "**********"
"""What pydantic writes instead of a secret."""


def is_model(cls: Any) -> bool:
    """Reports whether a class is a model of pydantic 1 or 2."""
    bases = getattr(cls, "__mro__", ())
    return any(base.__name__ == "BaseModel" and base.__module__ in ("pydantic.main", "pydantic.v1.main") for base in bases)


def has_constraints(metadata: tuple[Any, ...]) -> bool:
    """Reports whether the metadata of an Annotated hint is for pydantic 2, as that of PositiveInt is."""
    loaded = getattr(sys.modules.get("pydantic"), "VERSION", "1.")
    return not loaded.startswith("1.") and any(type(m).__module__.startswith(("pydantic.", "annotated_types")) for m in metadata)


def is_version_2(cls: Any) -> bool:
    return hasattr(cls, "__pydantic_validator__")


def dump_model(model: Any, number: Callable[[Decimal], Any]) -> Any:
    """Returns a model as pydantic writes it. `number` replaces the conversion of Decimal to float in version 1."""
    if is_version_2(type(model)):
        return model.model_dump(mode="json", by_alias=True)

    def encode(value: Any) -> Any:
        if isinstance(value, Decimal) and Decimal not in model.__config__.json_encoders:
            return number(value)
        return from_numpy(value) if is_numpy(value) else model.__json_encoder__(value)

    return json.loads(model.json(by_alias=True, encoder=encode))


def secrets(value: Any, name: Any = "the value") -> Iterator[tuple[Any, Any]]:
    """Returns the field name and content of each SecretStr or SecretBytes, at any depth."""
    if isinstance(value, str | int | float | None):
        return
    if hasattr(type(value), "get_secret_value"):
        yield name, value.get_secret_value()
    elif isinstance(value, list | tuple | set | frozenset):
        for item in value:
            yield from secrets(item, name)
    elif dataclasses.is_dataclass(type(value)):
        for field in dataclasses.fields(value):
            yield from secrets(getattr(value, field.name, None), field.name)
    elif isinstance(value, Mapping) or is_model(type(value)):
        for key, item in (value if isinstance(value, Mapping) else vars(value)).items():
            yield from secrets(item, key)


def masked_field(value: Any, source: Any) -> Any:
    """Returns the name of a secret that holds only asterisks in a value that was read from the parsed JSON `source`."""
    if "pydantic" not in sys.modules or MASK not in repr(source):
        return None
    return next((name for name, content in secrets(value) if content in (MASK, MASK.encode())), None)


def is_numpy(value: Any) -> bool:
    numpy = sys.modules.get("numpy")
    return numpy is not None and isinstance(value, (numpy.generic, numpy.ndarray))


def from_numpy(value: Any) -> Any:
    """Returns a scalar as a Python value, and an array as a list whose items may need the same conversion."""
    kind = value.dtype.kind
    if kind in "mcV":
        raise TypeError(f"a NumPy value of type {value.dtype} cannot be written as JSON; convert it to a number or string")
    if value.ndim:
        return list(value) if kind == "M" or (kind == "f" and value.itemsize != 8) else value.tolist()
    if kind == "f":
        return float(str(value))  # item() would turn a float32 of 0.1 into 0.10000000149011612
    if kind == "M" and str(value) == "NaT":  # item() would return None
        raise ValueError("NaT cannot be written as JSON; use None for a missing value")
    if kind == "M" and value.dtype.name[-3:-1] in ("ns", "ps", "fs", "as"):
        value = value.astype("datetime64[us]")  # item() would return an integer
    return value.item()
