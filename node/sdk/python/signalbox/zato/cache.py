"""Zato's built-in caches on the node's caches.

Items are JSON with tags for the common Python types. Pickle is not used, because services in other
languages can write to a cache and could then run code in a worker.
"""

import os
import time
from collections import OrderedDict
from collections.abc import Callable
from datetime import date, datetime, timedelta
from decimal import Decimal
from threading import Lock
from typing import Any

from .. import codec, state
from .bunch import Bunch
from .kvdb import KVDB
from .lookup import clean_name
from .scope import Scope
from .unsupported import Partial, fail

_TEXTS: dict[type, Callable[[str], Any]] = {
    Decimal: Decimal,
    datetime: datetime.fromisoformat,
    date: date.fromisoformat,
    bytes: codec.from_base64,
    float: float,
}
_READERS: dict[str, Any] = {kind.__name__: read for kind, read in _TEXTS.items()}
_CONTAINERS: dict[str, Any] = {kind.__name__: kind for kind in (list, tuple, set, frozenset, dict, Bunch, OrderedDict)}

_MAX_OBJECTS = 10_000
_objects: OrderedDict[str, Any] = OrderedDict()
"""Values of other types. They stay in this worker, and other workers see a cache miss."""
_objects_lock = Lock()
_MISS: Any = object()


def _pack(value: Any) -> Any:
    kind = type(value)
    if value is None or kind in (str, int, bool):
        return value
    if isinstance(value, bytes):
        return ["bytes", codec.to_base64(value)]
    if kind in _TEXTS:
        return [kind.__name__, str(value)]
    if kind in _CONTAINERS.values():
        return [kind.__name__, [[_pack(k), _pack(v)] for k, v in value.items()] if isinstance(value, dict) else [*map(_pack, value)]]
    token = os.urandom(12).hex()
    with _objects_lock:
        _objects[token] = value
        if len(_objects) > _MAX_OBJECTS:
            _objects.popitem(last=False)
    return ["object", token]


def _unpack(value: Any) -> Any:
    if not isinstance(value, list):
        return value
    tag, content = value
    if tag in _CONTAINERS:
        kind = _CONTAINERS[tag]
        return kind((_unpack(k), _unpack(v)) for k, v in content) if issubclass(kind, dict) else kind(map(_unpack, content))
    return _objects[content] if tag == "object" else _READERS[tag](content)


class Cache(Partial):
    """One cache."""

    _label = "cache"

    def __init__(self, scope: Scope, name: str) -> None:
        self._cache = state.Cache(scope.run, clean_name(name))

    def _entry(self, key: Any) -> Bunch | None:
        item = self._cache.get(_key(key), _MISS)
        if item is _MISS:
            return None
        if not (isinstance(item, dict) and "$zato" in item):  # from a service that does not use this API
            item = {"$zato": _pack(item), "written": 0.0, "expiry": 0}
        try:
            value = _unpack(item["$zato"])
        except KeyError:
            return None
        written, expiry = float(item["written"]), float(item["expiry"])
        return Bunch(key=key, value=value, last_write=written, expiry=expiry, expires_at=expiry and written + expiry)

    def get(self, key: Any, default: Any = None, details: bool = False) -> Any:
        entry = self._entry(key)
        return default if entry is None else _detailed(entry) if details else entry.value

    def set(self, key: Any, value: Any, expiry: float = 0.0, details: bool = False) -> Any:
        written = time.time()
        item = {"$zato": _pack(value), "written": written, "expiry": expiry or 0}
        if not self._cache.set(_key(key), item, expires=timedelta(seconds=expiry) if expiry else None):
            self.delete(key)
            raise ValueError(f"the value is too large for the cache {self._cache.name}; increase its item_size")
        if details:
            return _detailed(Bunch(key=key, value=value, last_write=written, expiry=expiry, expires_at=expiry and written + expiry))
        return None

    def delete(self, key: Any, *_: Any, **__: Any) -> Any:
        value = self.get(key)
        self._cache.delete(_key(key))
        return value

    def expire(self, key: Any, expiry: float = 0.0) -> bool:
        if entry := self._entry(key):
            self.set(key, entry.value, expiry)
        return entry is not None

    def clear(self) -> None:
        self._cache.clear()

    def __getitem__(self, key: Any) -> Any:
        if (entry := self._entry(key)) is None:
            raise KeyError(key)
        return entry.value

    __setitem__, __delitem__ = set, delete

    def __contains__(self, key: Any) -> bool:
        return self._entry(key) is not None


def _digest(text: str) -> str:
    import hashlib

    return hashlib.sha256(text.encode("utf-8", "backslashreplace")).hexdigest()


def _key(key: Any) -> str:
    text = key if isinstance(key, str) else repr(key)
    return text if text.isprintable() and text.strip(".") and len(text.encode()) <= 500 else _digest(text)


def _detailed(entry: Bunch) -> Bunch:
    written = datetime(1970, 1, 1) + timedelta(seconds=entry.last_write)
    entry.update(hash=_digest(repr(entry.value)), last_write_iso=written.isoformat())
    entry.last_write_http = written.strftime("%a, %d %b %Y %H:%M:%S GMT")
    return entry


class Caches(KVDB):
    """`self.cache`: the named caches before 4.1, and a Redis client since then."""

    _label = "self.cache"

    def get_cache(self, cache_type: str, name: str) -> Cache:
        return Cache(self._scope, name) if cache_type == "builtin" else fail(f"the cache type {cache_type}")

    def get_builtin_cache(self, name: str) -> Cache:
        return Cache(self._scope, name)

    @property
    def default(self) -> Cache:
        return Cache(self._scope, "default")

    def set(self, name: Any, value: Any, *args: Any, expiry: float | None = None, **options: Any) -> Any:
        if expiry:
            options["ex"] = expiry
        return super().set(name, value, *args, **options)
