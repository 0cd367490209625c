"""Derives a schema and a converter from a pydantic model.

The node checks types, required properties and limits. Anything that it would judge differently is left to the model.
"""

import copy
import importlib
from decimal import Decimal
from typing import Any

from . import codec, foreign
from .scalars import LOCAL, Mismatch, Reader

Schema = dict[str, Any]

_MAX_ERRORS = 20
_OMITTED = (
    "default",  # the node would fill it in, so that the field counts as set
    "pattern",  # the node's regular expressions have no lookaround, and \w matches only ASCII
    "multipleOf",  # pydantic tolerates the rounding of floats
    "uniqueItems",  # a set drops duplicates
    "patternProperties",
    "discriminator",
    "$defs",
    "definitions",
)
_FORMATS = ("date", "decimal", "uuid", "ipv4", "ipv6")
_DECIMAL_TEXT = {"type": "string", "format": "decimal"}
"""The format makes the node read such text in the channel's notation."""


def _adapt(schema: Any, prefix: str) -> Any:
    if isinstance(schema, list):
        return [_adapt(item, prefix) for item in schema]
    if not isinstance(schema, dict):
        return schema
    out: Schema = {}
    for key, value in schema.items():
        if key in _OMITTED:
            continue
        if key == "$ref":
            out[key] = "#/$defs/" + prefix + value.rpartition("/")[2]
        elif key == "properties":
            out[key] = {name: _adapt(inner, prefix) for name, inner in value.items()}
        elif key == "items" and isinstance(value, list):  # a tuple in version 1
            out["prefixItems"] = _adapt(value, prefix)
        elif key in ("items", "prefixItems", "additionalProperties", "propertyNames", "anyOf", "oneOf", "allOf", "not"):
            out["anyOf" if key == "oneOf" else key] = _adapt(value, prefix)
        elif key == "format" and value == "date-time":
            out["anyOf"] = [{"type": "string", "format": value}, LOCAL]
        elif key != "format" or value in _FORMATS:
            out[key] = value
    if "patternProperties" in schema:
        out.pop("additionalProperties", None)
    return out


def _nullable(schema: Schema, field: Any) -> Schema:
    """Adds null to an optional field of version 1, whose schemas omit it."""
    inner = field.sub_fields or []
    for key in ("items", "additionalProperties"):
        if isinstance(schema.get(key), dict) and len(inner) == 1:
            schema = {**schema, key: _nullable(schema[key], inner[0])}
    for key in ("items", "anyOf"):
        if isinstance(schema.get(key), list) and len(inner) == len(schema[key]):
            schema = {**schema, key: list(map(_nullable, schema[key], inner))}
    if field.type_ is Decimal and schema.get("type") == "number":
        schema = {**schema, "anyOf": [{"type": "number"}, _DECIMAL_TEXT]}
        del schema["type"]
    return {"anyOf": [schema, {"type": "null"}]} if field.allow_none else schema


def _version_1(model: Any) -> Schema:
    package = next(base.__module__ for base in model.__mro__ if base.__name__ == "BaseModel").removesuffix(".main")
    helpers = importlib.import_module(package + ".schema")
    root: Schema = copy.deepcopy(model.schema(by_alias=True))  # pydantic caches it
    definitions = root.get("definitions", {})
    for cls, name in helpers.get_model_name_map(helpers.get_flat_models_from_model(model)).items():
        properties = definitions.get(name, root if cls is model else {}).get("properties", {})
        for field in getattr(cls, "__fields__", {}).values():
            if field.alias in properties:
                properties[field.alias] = _nullable(properties[field.alias], field)
    return root


def _version_2(model: Any, output: bool) -> Schema:
    base: Any = importlib.import_module("pydantic.json_schema").GenerateJsonSchema

    def decimal_schema(self: Any, core: Any) -> Any:
        schema = base.decimal_schema(self, core)
        for choice in schema.get("anyOf", ()):  # only the schema of an input has choices
            if choice.get("type") == "string":
                choice.update(_DECIMAL_TEXT)
        return schema

    generator = type("Generator", (base,), {"decimal_schema": decimal_schema})
    root: Schema = model.model_json_schema(by_alias=True, mode="serialization" if output else "validation", schema_generator=generator)
    return root


def _reporting(validate: Reader) -> Reader:
    def read(value: Any) -> Any:
        try:
            return validate(value)
        except ValueError as error:
            if not hasattr(error, "errors"):
                raise
            found = [Mismatch(e["msg"], (part for part in e["loc"] if part != "__root__")) for e in error.errors()[:_MAX_ERRORS]]
        found[0].others = found[1:]
        raise found[0]  # without pydantic's error, whose text repeats the input

    return read


def _reader(model: Any) -> Reader:
    if not foreign.is_version_2(model):
        return _reporting(model.parse_obj)
    if model.model_config.get("strict"):  # it accepts dates and decimals as strings only from JSON
        return _reporting(lambda value: model.model_validate_json(codec.dumps(value)))
    return _reporting(model.model_validate)


def constrained(hint: Any, read: Reader) -> Reader:
    """Adds the constraints and validators of an Annotated hint outside a model to its converter."""
    adapter = importlib.import_module("pydantic").TypeAdapter(hint)
    return _reporting(lambda value: adapter.validate_python(read(value)))


def compile_model(model: Any, output: bool, definitions: dict[str, Schema]) -> tuple[Schema, Reader]:
    """Returns the schema and converter of a model, and adds the schemas that it refers to to `definitions`."""
    root = _version_2(model, output) if foreign.is_version_2(model) else _version_1(model)
    own = root.get("$defs") or root.get("definitions") or {}
    prefix = f"Model{len(definitions)}." if definitions else ""  # two models can use one name for different schemas
    definitions.update({prefix + name: _adapt(schema, prefix) for name, schema in own.items()})
    if "$ref" in root:  # a recursive model; forms and parameters need its properties at the top
        root = own[root["$ref"].rpartition("/")[2]]
    return _adapt(root, prefix), _reader(model)
