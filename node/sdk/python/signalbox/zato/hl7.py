"""The HL7 v2 messages of Zato 4.1, on the node's parsed form."""

import re
from typing import Any

from .. import host
from .hl7names import COMPONENTS, FIELDS, Field

_PATH = re.compile(r"(\w{3})\.(\w+)(?:\[(\d+)\])?(?:\.(\w+)(?:\.(\d+))?)?")
_SINGLE = ("MSH", "MSA", "EVN", "PID", "PV1")
_MAX_NUMBER = 9999

Value = list[list[list[Any]]]
"""The repetitions of a field, their components, and the subcomponents of those."""


def _listed(value: Any) -> list[Any]:
    return list(value) if isinstance(value, list) else [value]


def _read(fields: dict[str, Any], number: int) -> Value:
    value = fields.get(str(number))
    repetitions = value["repeat"] if isinstance(value, dict) and "repeat" in value else [] if value is None else [value]
    return [[_listed(component) for component in _listed(repetition)] for repetition in repetitions]


def _text(leaf: Any) -> str:
    """Text with formatting sequences stays as it is written."""
    return str(leaf["escaped"] if isinstance(leaf, dict) else leaf)


def _at(value: Any, *indexes: int) -> Any:
    for index in indexes:
        if not 0 <= index < len(value):
            return None
        value = value[index]
    return value


def _write(fields: dict[str, Any], number: int, indexes: tuple[int, int, int], text: Any) -> None:
    if not isinstance(text, str | int | float):
        raise TypeError(f"an HL7 value must be text or a number, not {type(text).__name__}; assign each component separately")
    if not all(0 <= index < _MAX_NUMBER for index in (number - 1, *indexes)):
        raise ValueError(f"HL7 fields and components are numbered from 1 to {_MAX_NUMBER}")
    value = _read(fields, number)
    repetition, component, subcomponent = indexes
    value += [[[""]] for _ in range(len(value), repetition + 1)]
    value[repetition] += [[""] for _ in range(len(value[repetition]), component + 1)]
    leaves = value[repetition][component]
    leaves += [""] * (subcomponent + 1 - len(leaves))
    leaves[subcomponent] = str(text)
    fields[str(number)] = {"repeat": value}


def _field(segment: str, name: str) -> Field:
    known = FIELDS.get(segment, {})
    if name.isdecimal():
        return next((field for field in known.values() if field.number == int(name)), Field(int(name)))
    if name.lower() not in known:
        raise AttributeError(f"Signalbox does not know the HL7 field {segment}.{name}; use its number, as in get('{segment}.5.1')")
    return known[name.lower()]


def _component(datatype: str, name: str) -> int:
    """Returns the index of a component, which is given by its name, its number, or as in xpn_1."""
    if (number := name.lower().removeprefix(datatype.lower() + "_")).isdecimal():
        return int(number) - 1
    if number not in COMPONENTS.get(datatype, ()):
        raise AttributeError(f"Signalbox does not know the HL7 component {name} of this field; use its number, as in get('PID.5.1')")
    return COMPONENTS[datatype][number] - 1


class Repeated(list[Any]):
    """Segments or repetitions. Attributes are those of the first."""

    def __getattr__(self, name: str) -> Any:
        if not self or name.startswith("_"):
            raise AttributeError(f"cannot read {name}: the message has no such segment or field")
        return getattr(self[0], name)

    def __setattr__(self, name: str, value: Any) -> None:
        setattr(self[0], name, value)


class Composite:
    """One repetition of a field that has components."""

    _place: tuple[dict[str, Any], Field, int]

    def __init__(self, fields: dict[str, Any], field: Field, repetition: int) -> None:
        vars(self)["_place"] = fields, field, repetition

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):
            raise AttributeError(name)
        fields, field, repetition = self._place
        texts = [_text(leaf) for leaf in _at(_read(fields, field.number), repetition, _component(field.datatype, name)) or ()]
        return texts[0] if len(texts) == 1 else texts or None

    def __setattr__(self, name: str, value: Any) -> None:
        fields, field, repetition = self._place
        _write(fields, field.number, (repetition, _component(field.datatype, name), 0), value)


class Segment:
    """As in Zato, a field with one component is its text."""

    _name: str
    _fields: dict[str, Any]

    def __init__(self, name: str, fields: dict[str, Any]) -> None:
        vars(self).update(_name=name, _fields=fields)

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):
            raise AttributeError(name)
        field = _field(self._name, name)
        values = [
            Composite(self._fields, field, i) if field.datatype and (len(one) > 1 or len(one[0]) > 1) else _text(one[0][0]) or None
            for i, one in enumerate(_read(self._fields, field.number))
        ]
        return Repeated(filter(None, values)) or None if field.repeats else _at(values, 0)

    def __setattr__(self, name: str, value: Any) -> None:
        number, replacement = _field(self._name, name).number, dict[str, Any]()
        _write(replacement, number, (0, 0, 0), "" if value is None else value)
        self._fields.update(replacement)


class HL7Message:
    """Segments are attributes, wherever they are in the message. Structures and groups are not known."""

    __slots__ = ("_parsed",)

    def __init__(self, parsed: dict[str, Any]) -> None:
        self._parsed = parsed

    @classmethod
    def parse(cls, raw: str) -> "HL7Message":
        return cls(host.run("hl7.parse", {"text": raw}))

    def _segments(self, name: str) -> list[dict[str, Any]]:
        return [segment[name] for segment in self._parsed["segments"] if name in segment]

    def __getattr__(self, name: str) -> Any:
        if not re.fullmatch("[a-z][a-z0-9]{2}", name):
            raise AttributeError(f"{name} of an HL7 message is not supported in Signalbox; use its segments, such as pid and obx, or get")
        found = Repeated(Segment(name.upper(), fields) for fields in self._segments(name.upper()))
        return _at(found, 0) if name.upper() in _SINGLE else found

    def _locate(self, path: str) -> tuple[dict[str, Any] | None, int, tuple[int, int, int]]:
        if not (match := _PATH.fullmatch(path)):
            raise ValueError(f"{path!r} is not an HL7 path such as PID.5.1 or pid.patient_name.family_name")
        field = _field(match[1].upper(), match[2])
        indexes = int(match[3] or 0), _component(field.datatype, match[4] or "1"), int(match[5] or 1) - 1
        return _at(self._segments(match[1].upper()), 0), field.number, indexes

    def get(self, path: str) -> str | None:
        """Returns the text at SEGMENT.field[repetition].component.subcomponent. Repetitions start at 0."""
        fields, number, indexes = self._locate(path)
        return _text(_at(_read(fields or {}, number), *indexes) or "") or None

    def set(self, path: str, value: str) -> None:
        fields, number, indexes = self._locate(path)
        if fields is None:
            raise KeyError(f"cannot set {path}: the message has no such segment")
        _write(fields, number, indexes, value)

    def serialize(self) -> str:
        return str(host.run("hl7.format", {"message": self._parsed})).rstrip("\r")

    to_er7 = to_hl7 = to_hl7v2 = serialize


def parse_hl7(raw: str, validate: bool = True, tolerance: Any = None) -> HL7Message:
    """Checks only the syntax."""
    return HL7Message.parse(raw)
