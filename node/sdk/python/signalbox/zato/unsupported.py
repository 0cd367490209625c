"""Stand-ins for the parts of the Zato API that are not implemented. They fail only when they are used."""

from typing import Any, NoReturn


def explain(name: str) -> str:
    return f"{name} is not supported in Signalbox; see docs/tasks/zato.md"


def fail(name: str) -> NoReturn:
    raise NotImplementedError(explain(name))


class Unsupported:
    """An object whose attributes can be read, but not called, indexed or formatted."""

    def __init__(self, name: str) -> None:
        self._name = name

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):
            raise AttributeError(name)
        return Unsupported(f"{self._name}.{name}")

    def __call__(self, *_: Any, **__: Any) -> NoReturn:
        fail(self._name)

    __getitem__ = __setitem__ = __iter__ = __enter__ = __exit__ = __str__ = __call__


class Partial:
    """An object of which only some attributes are implemented."""

    _label = ""

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):
            raise AttributeError(name)
        return Unsupported(f"{self._label}.{name}")


class UnsupportedClass(type):
    """A class that can be subclassed and caught, but not instantiated."""

    def __getattr__(cls, name: str) -> Any:
        if name.startswith("_"):
            raise AttributeError(name)
        return Unsupported(f"{cls.__name__}.{name}")

    def __call__(cls, *_: Any, **__: Any) -> NoReturn:
        fail(next(f"{c.__module__}.{c.__name__}" for c in reversed(cls.__mro__) if isinstance(c, UnsupportedClass)))
