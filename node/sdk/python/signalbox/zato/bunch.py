"""The bunch module: dicts whose keys are also attributes."""

from collections.abc import Iterator
from typing import Any

__all__ = ["Bunch", "bunchify", "unbunchify"]


class Bunch(dict[Any, Any]):
    """A dict with attribute access, and the iteration methods of Python 2."""

    def __getattr__(self, name: str) -> Any:
        try:
            return self[name]
        except KeyError:
            raise AttributeError(name) from None

    def __setattr__(self, name: str, value: Any) -> None:
        self[name] = value

    def __delattr__(self, name: str) -> None:
        try:
            del self[name]
        except KeyError:
            raise AttributeError(name) from None

    def toDict(self) -> Any:
        return unbunchify(self)

    to_dict = toDict

    @staticmethod
    def fromDict(value: Any) -> Any:
        return bunchify(value)

    def toJSON(self, **options: Any) -> str:
        from .values import dumps

        return dumps(self, **options)

    def has_key(self, key: Any) -> bool:
        return key in self

    def iteritems(self) -> Iterator[tuple[Any, Any]]:
        return iter(self.items())

    def iterkeys(self) -> Iterator[Any]:
        return iter(self)

    def itervalues(self) -> Iterator[Any]:
        return iter(self.values())


def _copy(value: Any, mapping: type[dict[Any, Any]]) -> Any:
    if isinstance(value, dict):
        return mapping((key, _copy(item, mapping)) for key, item in value.items())
    if type(value) in (list, tuple):
        return type(value)(_copy(item, mapping) for item in value)
    return value


def bunchify(value: Any) -> Any:
    """Returns a copy in which every dict is a Bunch."""
    return _copy(value, Bunch)


def unbunchify(value: Any) -> Any:
    """Returns a copy in which every Bunch is a dict."""
    return _copy(value, dict)
