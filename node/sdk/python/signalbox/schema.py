"""Derives a JSON Schema and a converter from a type hint."""

import collections.abc as abc
import dataclasses
import types
import typing
from collections.abc import Callable
from decimal import Decimal
from enum import Enum
from functools import lru_cache
from typing import Annotated, Any, Literal, TypeVar, get_args, get_origin, get_type_hints

from . import codec, foreign
from .scalars import LOCAL, LOCAL_PATTERN, Mismatch, Reader, scalar

T = TypeVar("T")
Schema = dict[str, Any]


@dataclasses.dataclass(frozen=True, kw_only=True)
class Field:
    """Constraints for a value: `Annotated[int, Field(minimum=1)]`. The node enforces them."""

    description: str | None = None
    minimum: int | float | None = None
    maximum: int | float | None = None
    min_length: int | None = None
    max_length: int | None = None
    pattern: str | None = None
    format: str | None = None
    min_items: int | None = None
    max_items: int | None = None
    scale: int | None = None
    """The maximum number of decimal places of a Decimal."""
    additional: bool | None = None
    """Whether a dataclass or TypedDict ignores undeclared properties. By default, they are rejected."""


def _constrain(schema: Schema, field: Field) -> Schema:
    if "anyOf" in schema:
        rest = dataclasses.replace(field, description=None)
        options = [s if s == {"type": "null"} else _constrain(s, rest) for s in schema["anyOf"]]
        return {**schema, "anyOf": options, **codec.given(description=field.description)}
    kinds = {"minimum": ("integer", "number"), "maximum": ("integer", "number"), "min_items": ("array",), "max_items": ("array",)}
    kinds["additional"] = ("object",)
    out = dict(schema)
    for name, value in codec.given(**vars(field)).items():
        applies = schema.get("format") == "decimal" if name == "scale" else schema.get("type") in kinds.get(name, ("string",))
        if name != "description" and not applies:
            raise TypeError(f"Field({name}=…) does not apply to the type {schema.get('format') or schema.get('type', 'Any')}")
        if name == "scale":
            out["pattern"] = "^-?(0|[1-9][0-9]*)" + (f"(\\.[0-9]{{1,{value}}})?$" if value else "$")
        elif name == "additional":
            out["additionalProperties"] = value
        else:
            first, _, second = name.partition("_")
            out[first + second.title()] = value
    return out


def _same(value: Any) -> Any:
    return value


def _at(key: object, read: Reader, value: Any) -> Any:
    try:
        return read(value)
    except Mismatch as error:
        error.within(key)
        raise


def _expect(value: Any, kind: type, name: str) -> None:
    if not isinstance(value, kind):
        raise Mismatch(f"expected {name}, got {type(value).__name__}")


class _Compiler:
    def __init__(self, output: bool) -> None:
        self.output = output
        self.open: dict[Any, Reader] = {}  # the records and aliases that are being compiled
        self.recursive: dict[Any, str] = {}
        self.definitions: dict[str, Schema] = {}

    def compile(self, hint: Any) -> tuple[Schema, Reader]:
        origin, args = get_origin(hint) or hint, get_args(hint)
        if hint is Any or hint is object:
            return {}, _same
        if hasattr(hint, "__supertype__"):  # NewType
            return self.compile(hint.__supertype__)
        if type(origin).__name__ == "TypeAliasType":
            return self.alias(hint, origin, args)
        if origin is Annotated:
            schema, read = self.compile(args[0])
            for field in args[1:]:
                schema = LOCAL if field is LOCAL_PATTERN else schema
                schema = _constrain(schema, field) if isinstance(field, Field) else schema
            # pydantic checks the fields of its own dataclasses.
            checked = any(hasattr(cls, "__pydantic_validator__") for cls in self.open)
            if not checked and foreign.has_constraints(args[1:]):
                from .pydantic_schema import constrained

                read = constrained(hint, read)
            return schema, read
        if getattr(origin, "_name", "") in ("Required", "NotRequired", "ReadOnly"):
            return self.compile(args[0])
        if origin is typing.Union or origin is types.UnionType:
            return self.union(args)
        if origin is Literal:
            return self.choice([(a.value if isinstance(a, Enum) else a, a) for a in args])
        if origin in (list, set, frozenset, abc.Sequence) or (origin is tuple and args[1:] in ((), (...,)) and len(args) != 1):
            return self.array(list if origin is abc.Sequence else origin, args[0] if args else Any)
        if origin in (dict, abc.Mapping) and args[:1] in ((), (str,), (Any,)):
            return self.mapping(args[1] if args else Any)
        return self.named(hint)

    def named(self, hint: Any) -> tuple[Schema, Reader]:
        if found := scalar(hint):
            return found
        if isinstance(hint, type) and issubclass(hint, Enum):
            return self.choice([(member.value, member) for member in hint])
        if foreign.is_model(hint):
            from .pydantic_schema import compile_model

            return compile_model(hint, self.output, self.definitions)
        if isinstance(hint, type) and (dataclasses.is_dataclass(hint) or hasattr(hint, "__required_keys__")):
            return self.record(hint)
        raise TypeError(
            f"the type {hint!r} has no JSON form; use a dataclass, TypedDict, pydantic model, list, dict with str keys, scalar or Any"
        )

    def choice(self, members: list[tuple[Any, Any]]) -> tuple[Schema, Reader]:
        values = [value for value, _ in members]

        def read(value: Any) -> Any:
            for candidate, member in members:
                if candidate == value:
                    return member
            raise Mismatch(f"expected one of {values}")

        kind = {str: "string", int: "integer"}.get(type(values[0])) if len({type(v) for v in values}) == 1 else None
        return codec.given(type=kind, enum=values), read

    def union(self, hints: tuple[Any, ...]) -> tuple[Schema, Reader]:
        options = [self.compile(hint) for hint in hints]

        def read(value: Any) -> Any:
            if type(value) in hints and not isinstance(value, list | dict):
                return value
            errors = []
            for _, option in options:
                try:
                    return option(value)
                except Mismatch as error:
                    errors.append(error)
            raise max(errors, key=lambda error: len(error.path))

        return {"anyOf": [schema for schema, _ in options]}, read

    def array(self, kind: Callable[[Any], Any], hint: Any) -> tuple[Schema, Reader]:
        items, item = self.compile(hint)

        def read(value: Any) -> Any:
            value = [] if value is None else value  # the node writes some empty lists as null
            _expect(value, list, "a list")
            return kind(value if item is _same else [_at(i, item, v) for i, v in enumerate(value)])

        return codec.given(type="array", items=items or None), read

    def mapping(self, hint: Any) -> tuple[Schema, Reader]:
        values, item = self.compile(hint)

        def read(value: Any) -> Any:
            value = {} if value is None else value
            _expect(value, dict, "an object")
            return value if item is _same else {k: _at(k, item, v) for k, v in value.items()}

        return codec.given(type="object", additionalProperties=values or None), read

    def reference(self, hint: Any) -> tuple[Schema, Reader]:
        name = self.recursive.setdefault(hint, f"{hint.__name__}{len(self.recursive) + 1}")
        return {"$ref": f"#/$defs/{name}"}, self.open[hint]

    def alias(self, hint: Any, alias: Any, args: tuple[Any, ...]) -> tuple[Schema, Reader]:
        """Compiles a type statement, which can be generic and can refer to itself."""
        if hint in self.open:
            return self.reference(hint)
        value, given = alias.__value__, dict(zip(alias.__type_params__, args, strict=False))
        if isinstance(value, TypeVar):
            value = given.get(value, Any)
        elif alias.__type_params__ and getattr(value, "__parameters__", ()):
            value = value[tuple(given.get(parameter, Any) for parameter in value.__parameters__)]
        self.open[hint] = lambda value: read(value)
        schema, read = self.compile(value)
        del self.open[hint]
        if hint in self.recursive:
            self.definitions[self.recursive[hint]] = schema
        return schema, read

    def record(self, cls: Any) -> tuple[Schema, Reader]:
        if cls in self.open:
            return self.reference(cls)
        readers: dict[str, Reader] = {}
        required, defaults, hints = _members(cls)
        attributes = {codec.json_name(f): f.name for f in dataclasses.fields(cls)} if dataclasses.is_dataclass(cls) else {}
        build: Any = cls

        def read(value: Any) -> Any:
            _expect(value, dict, "an object")
            for name in required:
                if name not in value:
                    raise Mismatch(f"missing property {name!r}")
            arguments = {attributes.get(n, n): _at(n, reader, value[n]) for n, reader in readers.items() if n in value}
            try:
                return build(**arguments)
            except ValueError as error:  # from __post_init__
                raise Mismatch(str(error) or f"is not a valid {cls.__name__}") from error

        self.open[cls] = read
        properties = {}
        for name, hint in hints.items():
            try:
                properties[name], readers[name] = self.compile(hint)
            except TypeError as error:
                raise TypeError(f"{cls.__name__}.{name}: {error}") from None
            if name in defaults:
                properties[name] = {**properties[name], "default": defaults[name]}
            if name in attributes and not cls.__dataclass_fields__[attributes[name]].init:
                del readers[name]  # computed by the class
        del self.open[cls]
        schema = codec.given(type="object", properties=properties, required=required or None, additionalProperties=False)
        if cls in self.recursive:
            self.definitions[self.recursive[cls]] = schema
        return schema, read


def _members(cls: Any) -> tuple[list[str], dict[str, Any], dict[str, Any]]:
    """Returns the required names, the defaults to publish and the hints of a dataclass or TypedDict."""
    hints = get_type_hints(cls, localns={cls.__name__: cls}, include_extras=True)
    if not dataclasses.is_dataclass(cls):
        # __required_keys__ does not see these markers in postponed annotations.
        marks = {name: getattr(get_origin(hint), "_name", "") for name, hint in hints.items()}
        keys = cls.__required_keys__
        return [name for name, mark in marks.items() if mark == "Required" or (name in keys and mark != "NotRequired")], {}, hints
    fields = {codec.json_name(f): f for f in dataclasses.fields(cls)}
    required = [
        name for name, f in fields.items() if f.init and f.default is dataclasses.MISSING and f.default_factory is dataclasses.MISSING
    ]
    defaults = {name: f.default for name, f in fields.items() if isinstance(f.default, str | int | float | Decimal | Enum)}
    return required, defaults, {name: hints[f.name] for name, f in fields.items()}


def compile_hint(hint: Any, output: bool = False) -> tuple[Schema | None, Reader]:
    """Returns the schema of a type (None for Any) and a function that converts parsed JSON to it."""
    compiler = _Compiler(output)
    schema, read = compiler.compile(hint)
    if compiler.definitions:
        schema = {**schema, "$defs": compiler.definitions}
    return schema or None, read


@lru_cache(maxsize=512)
def reader(hint: Any) -> Reader:
    return compile_hint(hint)[1]


def convert(value: Any, into: type[T]) -> T:
    """Converts parsed JSON or an SQL row to a type, such as a dataclass. Raises ValueError if it does not match."""
    hint: Any = into
    result: T = reader(hint)(value)
    return result
