"""State that the services of a cluster share. Values are stored as JSON."""

from collections.abc import AsyncGenerator, Callable, Coroutine, Generator, Iterator, Mapping
from contextlib import suppress
from typing import Any

from . import codec
from . import host as hosts
from .codec import Duration, duration, given
from .errors import ServiceError
from .host import Host
from .runtime import faults, sockets

UNSET: Any = object()


def _found(result: dict[str, Any], default: Any = None) -> Any:
    return result.get("value") if result["found"] else default


class _Named:
    def __init__(self, host: Host, name: str) -> None:
        self._host = host
        self.name = name


class KeyList(_Named):
    """The list under a key. Positions count from 0, negative ones from the end, and include both ends."""

    def push(self, *values: Any, first: bool = False) -> int:
        """Appends values, or prepends them with `first`, and returns the new length."""
        return int(self._host("kv.push", {"key": self.name, "values": values, "first": first}))

    def pop(self, *, first: bool = False) -> Any:
        """Removes and returns the last or first value, or returns None."""
        return _found(self._host("kv.pop", {"key": self.name, "first": first}))

    def range(self, start: int = 0, end: int = -1) -> list[Any]:
        return list(self._host("kv.range", {"key": self.name, "from": start, "to": end}))

    def length(self) -> int:
        return int(self._host("kv.length", {"key": self.name}))

    def trim(self, start: int, end: int = -1) -> None:
        """Removes all values outside the positions."""
        self._host("kv.trim", {"key": self.name, "from": start, "to": end})


class KeyHash(_Named):
    """The named values under a key."""

    def get(self, field: str, default: Any = None) -> Any:
        return _found(self._host("kv.field", {"key": self.name, "field": field}), default)

    def set(self, fields: Mapping[str, Any]) -> None:
        self._host("kv.setFields", {"key": self.name, "fields": fields})

    def delete(self, field: str) -> bool:
        return bool(self._host("kv.deleteField", {"key": self.name, "field": field}))

    def all(self) -> dict[str, Any]:
        return dict(self._host("kv.fields", {"key": self.name}))

    def increment(self, field: str, by: int = 1) -> int:
        return int(self._host("kv.incrementField", {"key": self.name, "field": field, "by": by}))


class KeyValues:
    """The cluster's key/value store. A key holds a value, a list or a hash."""

    def __init__(self, host: Host) -> None:
        self._host = host

    def get(self, key: str, default: Any = None) -> Any:
        return _found(self._host("kv.get", {"key": key}), default)

    def set(self, key: str, value: Any, *, expires: Duration | None = None, absent: bool = False, was: Any = UNSET) -> bool:
        """Stores a value and reports whether it did: with `absent` only if the key is new, with `was` only if it has that value."""
        condition = {} if was is UNSET else {"was": was}
        return bool(
            self._host("kv.set", {"key": key, "value": value, **given(expires=duration(expires), absent=absent or None), **condition})
        )

    def update(self, key: str, change: Callable[[Any], Any], *, expires: Duration | None = None) -> Any:
        """Changes a value atomically. After a concurrent write, `change` runs again."""
        while True:
            now = self._host("kv.get", {"key": key})
            # A copy, because change may modify its argument.
            condition = {"was": codec.loads(codec.dumps(_found(now))), "keep_expiry": True} if now["found"] else {"absent": True}
            value = change(_found(now))
            if self._host("kv.set", {"key": key, "value": value, **given(expires=duration(expires)), **condition}):
                return value

    def delete(self, key: str) -> bool:
        return bool(self._host("kv.delete", {"key": key}))

    def increment(self, key: str, by: int = 1, *, expires: Duration | None = None) -> int:
        """Adds to a counter and returns it. `expires` counts from the counter's creation."""
        return int(self._host("kv.increment", given(key=key, by=by, expires=duration(expires))))

    def expire(self, key: str, after: Duration | None) -> bool:
        """Sets or, with None, removes the expiry, and reports whether the key exists."""
        return bool(self._host("kv.expire", given(key=key, after=duration(after))))

    def keys(self, prefix: str = "") -> Iterator[str]:
        """Iterates over the keys that start with a prefix."""
        after = None
        while True:
            page = self._host("kv.keys", given(prefix=prefix, after=after, limit=1000))
            yield from page["keys"] or ()
            if not (after := page.get("next")):
                return

    def list(self, key: str) -> KeyList:
        return KeyList(self._host, key)

    def hash(self, key: str) -> KeyHash:
        return KeyHash(self._host, key)


class Cache(_Named):
    """A cache. Its definition sets the size and lifetime."""

    def get(self, key: str, default: Any = None) -> Any:
        return _found(self._host("cache.get", {"cache": self.name, "key": key}), default)

    def set(self, key: str, value: Any, *, expires: Duration | None = None) -> bool:
        """Stores an item, and returns False if it is too large."""
        return bool(self._host("cache.set", {"value": value, **given(cache=self.name, key=key, expires=duration(expires))}))

    def delete(self, key: str) -> None:
        self._host("cache.delete", {"cache": self.name, "key": key})

    def clear(self) -> None:
        self._host("cache.clear", {"cache": self.name})

    def fetch(self, key: str, compute: Callable[[], Any], *, expires: Duration | None = None) -> Any:
        """Returns the JSON form of an item. If it is missing, one call per node computes it while the others wait."""
        begun = self._host("cache.begin", {"cache": self.name, "key": key})
        if begun["found"]:
            return begun.get("value")
        end = given(cache=self.name, key=key, token=begun.get("token"), expires=duration(expires))
        try:
            value = codec.loads(codec.dumps(compute()))
        except BaseException:
            with suppress(ServiceError):  # the node also cleans up when the call ends
                self._host("cache.made", end)
            raise
        self._host("cache.made", {**end, "value": value})
        return value


class Dictionary(_Named):
    """Translates codes between systems."""

    def translate(self, code: str | int, *, source: str, target: str, default: Any = UNSET) -> Any:
        """Without a default, an unknown code raises the error "dictionary.code"."""
        fallback = {} if default is UNSET else {"default": default}
        return self._host("dictionary.translate", {"dictionary": self.name, "from": source, "to": target, "code": str(code), **fallback})


class Lock(_Named):
    """A cluster-wide lock that this call holds."""

    def __init__(self, host: Host, name: str, id: int, fence: int) -> None:
        super().__init__(host, name)
        self._id = id
        self.fence = fence
        """A fencing token: larger than that of any earlier holder."""

    def held(self) -> bool:
        return bool(self._host("lock.held", {"id": self._id}))

    def release(self) -> bool:
        """Releases the lock and reports whether it was still held."""
        return bool(self._host("lock.release", {"id": self._id}))

    def __enter__(self) -> "Lock":
        return self

    def __exit__(self, *_: object) -> None:
        with suppress(ServiceError):  # the node also releases it when the call ends
            self.release()


def _soap_rejection(details: dict[str, Any]) -> bool:
    """Reports whether the details of an error say that a SOAP server has definitely rejected the request."""
    fault = details.get("fault")
    code = fault.get("code") if isinstance(fault, dict) else None
    return details.get("rejected") is True or str(code).partition(".")[0] in ("Client", "Sender")


def _outcome_unknown(error: BaseException | None) -> bool:
    """Reports whether an error or one of its causes says that another system may have changed."""
    for _ in range(16):
        if isinstance(error, ServiceError):
            details = error.details if isinstance(error.details, dict) else {}
            if details.get("outcome") == "unknown" or (details.get("sent") is True and not _soap_rejection(details)):
                return True
            if details.get("sent") is False:
                return False
            if error.status == 504 or error.code in ("timeout", "canceled"):
                return True
        elif isinstance(error, OSError) and not sockets.failed_to_connect(error):  # I/O of the service's own, which the node cannot track
            return True
        error = error and (error.__cause__ or error.__context__)
    return False


def _used_sockets(before: sockets.Mark, error: BaseException) -> bool:
    """Reports whether failed work may have reached another system without the node, unless its error denies that."""
    details = error.details if isinstance(error, ServiceError) and faults.is_deliberate(error) else None
    denied = isinstance(details, dict) and details.get("sent") is False
    return hosts.in_worker and not denied and sockets.used_since(before)


def _reject_unfinished(result: object) -> None:
    """Raises if a result only stands for work that has not run yet, or is still running."""
    message = "the work of ctx.once must finish before it returns; it cannot be async, or return a generator, task or future"
    if isinstance(result, Coroutine | Generator):
        result.close()
        raise ServiceError("invalid_arguments", message, 500)
    if isinstance(result, AsyncGenerator) or hasattr(result, "add_done_callback"):
        raise ServiceError("invalid_arguments", message, 500, {"outcome": "unknown"})


def once(host: Host, key: str, work: Callable[[], Any], options: dict[str, Any]) -> Any:
    begun = host("once.begin", {"key": key, **options})
    if begun["found"]:
        return begun.get("value")
    end = given(id=begun["id"], keep=options.get("keep"))
    before = sockets.mark()
    try:
        result = work()
        _reject_unfinished(result)
    except BaseException as error:
        outcome = {"unknown" if _outcome_unknown(error) else "failed": True}
        if _used_sockets(before, error):
            outcome["effect"] = True
        with suppress(ServiceError):
            host("once.end", {**end, **outcome})
        raise
    try:
        result = codec.loads(codec.dumps(result))
        host("once.end", {**end, "value": result})
    except Exception:
        with suppress(ServiceError):
            host("once.end", end)  # the work is done, but has no stored result
        raise
    return result
