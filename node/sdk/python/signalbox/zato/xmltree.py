"""`SOAPMessage`, and its conversion from and to XML."""

import re
from datetime import date
from decimal import Decimal
from typing import Any

from .. import codec
from .tree import Message, filled
from .unsupported import fail

_XSI = "http://www.w3.org/2001/XMLSchema-instance"
_NIL = f"{{{_XSI}}}nil"
_NAME = re.compile(r"(?:\{[^{}]*\})?[^\W\d][\w.-]*")
_FORBIDDEN = re.compile("[\x00-\x08\x0b\x0c\x0e-\x1f\ud800-\udfff\ufffe\uffff]")


class SOAPMessage(Message):
    """An XML element. Attributes are its children; items are its XML attributes, "text" and "namespace"."""

    _items: dict[str, Any]

    def __init__(self) -> None:
        super().__init__()
        vars(self)["_items"] = {}

    def __getattr__(self, name: str) -> Any:
        return self[name] if name == "namespace" else super().__getattr__(name)

    def __setattr__(self, name: str, value: Any) -> None:
        (self._items if name == "namespace" else self._children)[name] = value

    def __getitem__(self, name: str) -> Any:
        return self._items.get(name) if name in ("text", "namespace") else self._items[name]

    def __setitem__(self, name: str, value: Any) -> None:
        self._items[name] = value

    def __contains__(self, name: str) -> bool:
        return name in _attributes(self)

    def __iter__(self) -> Any:
        raise TypeError("a SOAP element is a list only if it occurs more than once; check with isinstance(element, list)")

    def __bool__(self) -> bool:
        return self["text"] is not None or bool(_attributes(self)) or len(self) > 0

    def __str__(self) -> str:
        return "" if self["text"] is None else str(self["text"])


def _attributes(message: SOAPMessage) -> dict[str, Any]:
    return {name: value for name, value in message._items.items() if name not in ("text", "namespace")}


def _lexical(value: Any) -> str:
    if isinstance(value, bool):
        return str(value).lower()
    if isinstance(value, bytes):
        return codec.to_base64(value)
    if isinstance(value, date):
        return value.isoformat()
    if not isinstance(value, str | int | float | Decimal):
        raise TypeError(f"a SOAP message cannot contain a {type(value).__name__}; use a SOAPMessage, list, string, number, date or bytes")
    if _FORBIDDEN.search(text := str(value)):
        raise ValueError("a SOAP message cannot contain control characters; send them as bytes")
    return text


def _checked(name: str) -> str:
    if not _NAME.fullmatch(name):
        raise ValueError(f"{name[:100]!r} is not a valid XML name")
    return name


def _element(name: str, value: Any, namespace: str | None) -> Any:
    from xml.etree.ElementTree import Element

    if isinstance(value, SOAPMessage) and value["namespace"] is not None:
        namespace = value["namespace"]
    element = Element(_checked(f"{{{namespace}}}{name}" if namespace else name))
    if value is None:
        element.set(_NIL, "true")
    elif not isinstance(value, SOAPMessage):
        element.text = _lexical(value)
    else:
        element.attrib.update({_checked(key): _lexical(item) for key, item in _attributes(value).items()})
        element.text = None if value["text"] is None else _lexical(value["text"])
        for key, child in value._children.items():
            element.extend([_element(key, item, namespace) for item in (child if isinstance(child, list) else [child]) if filled(item)])
    return element


def to_xml(message: SOAPMessage, name: str) -> str:
    """Returns a message as the element `name`. Children inherit the namespace."""
    from xml.etree.ElementTree import tostring

    return tostring(_element(name, message, None), encoding="unicode").replace("\r", "&#13;")


def _local(name: str) -> str:
    return name.rpartition("}")[2]


def from_xml(element: Any) -> SOAPMessage:
    """Converts an ElementTree element. Names lose their namespace, values are strings, and repeated elements are lists."""
    message = SOAPMessage()
    message._items.update({_local(name): value for name, value in element.attrib.items() if name != _NIL})
    message["text"] = (element.text or "").strip() or None
    found: dict[str, list[Any]] = {}
    for child in element:
        if child.tag == "{http://www.w3.org/2004/08/xop/include}Include":
            fail("an MTOM attachment in a SOAPMessage")
        value = None if child.get(_NIL) == "true" else from_xml(child) if len(child) or child.attrib else child.text or ""
        found.setdefault(_local(child.tag), []).append(value)
    message._children.update({name: items[0] if len(items) == 1 else items for name, items in found.items()})
    return message


def from_json(value: Any) -> Any:
    """Converts XML that the node has decoded, with the same result as from_xml."""
    if isinstance(value, list):
        return from_json(value[0]) if len(value) == 1 else [from_json(item) for item in value]
    if not isinstance(value, dict):
        return None if value is None else _lexical(value)
    message = SOAPMessage()
    for name, item in value.items():
        if name.startswith(("@", "#")):
            message[_local(name[1:]).rpartition(":")[2]] = from_json(item)
        elif item != []:
            message._children[_local(name)] = from_json(item)
    return message


class Received(dict[str, Any]):
    """The payload of a SOAP channel: a dict whose elements can also be read as those of a SOAPMessage."""

    def __init__(self, value: dict[str, Any]) -> None:
        super().__init__(value)
        self._message = from_json(value)

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):
            raise AttributeError(name)
        return getattr(self._message, name)

    def __getattribute__(self, name: str) -> Any:
        """Prefers an element, such as items, to the method of dict. Calling the element still calls the method."""
        if name.startswith("_") or (element := self._message._children.get(name)) is None:
            return super().__getattribute__(name)
        if not hasattr(dict, name):
            return element
        kind = type(name, (type(element),), {"__call__": staticmethod(super().__getattribute__(name))})
        if not isinstance(element, SOAPMessage):
            return kind(element)
        both = kind()
        vars(both).update(vars(element))
        return both

    def __missing__(self, name: str) -> Any:
        return self._message._items[name]

    def __reduce__(self) -> Any:
        return Received, (dict(self.items()),)


class ReceivedWithParts(dict[str, Any]):
    """The payload of an MTOM request. Zato's elements are bytes, but the node does not say which ones were attachments."""

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):
            raise AttributeError(name)
        fail(f"reading the element {name} of an MTOM request as an attribute, instead of payload[{name!r}],")
