"""Messages whose nested elements are created by assigning to them, as in `payload.order.total = 5`."""

from typing import Any


def filled(value: Any) -> bool:
    """Reports whether a value is sent. Elements that were only read, and empty lists, are not."""
    if isinstance(value, list):
        return any(map(filled, value))
    return bool(value) if isinstance(value, Message) else True


def plain(value: Any) -> Any:
    if isinstance(value, list):
        return [plain(item) for item in value if filled(item)]
    return value.to_dict() if isinstance(value, Message) else value


class Message:
    """Reading an element that does not exist creates it."""

    _children: dict[str, Any]

    def __init__(self) -> None:
        vars(self)["_children"] = {}

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_") and name not in vars(self).get("_children", ()):
            raise AttributeError(name)
        if name not in self._children:
            self._children[name] = type(self)()
        return self._children[name]

    def __setattr__(self, name: str, value: Any) -> None:
        self._children[name] = value

    def __len__(self) -> int:
        return sum(map(filled, self._children.values()))

    def __call__(self, *_: Any, **__: Any) -> Any:
        raise TypeError("an element of a message is not a method; assign a list or dict before you call its methods")

    def __repr__(self) -> str:
        return f"{type(self).__name__}({self.to_dict()})"

    def to_dict(self) -> dict[str, Any]:
        return {name: plain(value) for name, value in self._children.items() if filled(value)}

    getvalue = to_dict


class Payload(Message):
    """A response that also acts as an empty string until it has content, as it does before Zato 4.1."""

    def __str__(self) -> str:
        return repr(self) if self else ""

    def __eq__(self, other: object) -> bool:
        return self is other or (not self and isinstance(other, str) and not other)

    __hash__ = Message.__hash__

    def __add__(self, other: Any) -> Any:
        return NotImplemented if self or not isinstance(other, str) else other

    __radd__ = __add__

    def __setitem__(self, name: Any, value: Any) -> None:
        raise TypeError("cannot set an item of response.payload: set an attribute, declare the output, or assign a dict")
