"""A Redis client on the cluster's key/value store."""

import math
import random
import re
from collections.abc import Callable, Iterator, Mapping
from datetime import timedelta
from decimal import Decimal
from fnmatch import fnmatchcase
from functools import partial
from typing import Any

from .. import codec
from ..errors import ServiceError
from ..state import KeyValues
from .scope import Scope
from .unsupported import Partial

Seconds = float | timedelta


def _key(value: Any) -> str:
    return value.decode() if isinstance(value, bytes) else str(value)


def _stored(value: Any) -> str | int:
    """Integers are stored as JSON numbers, so that they can be incremented."""
    text = _key(value)
    return int(text) if re.fullmatch(r"0|-?[1-9][0-9]{0,17}", text) else text


def _text(value: Any) -> str | None:
    return value if value is None or isinstance(value, str) else codec.dumps(value).decode()


def _duration(seconds: Seconds) -> timedelta:
    return seconds if isinstance(seconds, timedelta) else timedelta(seconds=float(seconds))


class Redis(Partial):
    """The common commands of redis-py. Values are returned as strings."""

    _label = "kvdb.conn"

    def __init__(self, scope: Scope) -> None:
        self._scope = scope
        self._kv = KeyValues(scope.run)

    def ping(self) -> bool:
        self._kv.get("ping")
        return True

    def get(self, name: Any) -> str | None:
        return _text(self._kv.get(_key(name)))

    def mget(self, names: Any, *more: Any) -> list[str | None]:
        return [self.get(name) for name in [*([names] if isinstance(names, str | bytes) else names), *more]]

    def set(self, name: Any, value: Any, ex: Seconds | None = None, px: Seconds | None = None, nx: bool = False, xx: bool = False) -> Any:
        if xx and not self.exists(name):
            return None
        expires = _duration(ex) if ex else px if isinstance(px, timedelta) else timedelta(milliseconds=px) if px else None
        return self._kv.set(_key(name), _stored(value), expires=expires, absent=nx) or None

    def mset(self, mapping: Mapping[Any, Any]) -> bool:
        return all(self.set(name, value) for name, value in mapping.items())

    def setnx(self, name: Any, value: Any) -> bool:
        return bool(self.set(name, value, nx=True))

    def setex(self, name: Any, time: Any, value: Any) -> Any:
        if isinstance(time, str | bytes) and isinstance(value, int | timedelta):  # the order in redis-py 2
            time, value = value, time
        return self.set(name, value, ex=time)

    def getset(self, name: Any, value: Any) -> str | None:
        while True:  # unlike update, this removes the expiry
            old = self._scope.run("kv.get", {"key": _key(name)})
            condition = {"was": old.get("value")} if old["found"] else {"absent": True}
            if self._kv.set(_key(name), _stored(value), **condition):
                return _text(old.get("value"))

    def append(self, key: Any, value: Any) -> int:
        return len(str(self._kv.update(_key(key), lambda old: _stored((_text(old) or "") + _key(value)))).encode())

    def strlen(self, name: Any) -> int:
        return len((self.get(name) or "").encode())

    def type(self, name: Any) -> str:
        """Returns "hash" for a set too."""
        probes: dict[str, Callable[[Any], Any]] = {"string": lambda key: self.get(key) is not None, "list": self.llen, "hash": self.hlen}
        for kind, probe in probes.items():
            try:
                return kind if probe(name) else "none"
            except ServiceError as error:
                if error.code != "kv.type":
                    raise
        return "none"

    def delete(self, *names: Any) -> int:
        return sum(self._kv.delete(_key(name)) for name in names)

    def exists(self, *names: Any) -> int:
        found = 0
        for name in names:
            try:
                found += self._scope.run("kv.get", {"key": _key(name)})["found"]
            except ServiceError as error:
                if error.code != "kv.type":
                    raise
                found += 1
        return found

    def expire(self, name: Any, time: Seconds) -> bool:
        after = _duration(time)
        return self._kv.expire(_key(name), after) if after > timedelta() else bool(self.delete(name))

    def pttl(self, name: Any) -> int:
        return int(self._scope.run("kv.ttl", {"key": _key(name)}))

    def ttl(self, name: Any) -> int:
        left = self.pttl(name)
        return left if left < 0 else (left + 500) // 1000

    def persist(self, name: Any) -> bool:
        return self._kv.expire(_key(name), None)

    def incr(self, name: Any, amount: int = 1) -> int:
        return self._kv.increment(_key(name), amount)

    def decr(self, name: Any, amount: int = 1) -> int:
        return self.incr(name, -amount)

    incrby, decrby = incr, decr

    def incrbyfloat(self, name: Any, amount: float = 1.0) -> float:
        def add(old: Any) -> str | int:
            try:
                total = Decimal("0" if old is None else str(old)) + Decimal(_key(amount))
            except ArithmeticError:
                total = Decimal("NaN")
            if not math.isfinite(total):
                raise ValueError(f"incrbyfloat {_key(name)}: the value and the amount must be finite numbers")
            return _stored(format(total.normalize(), "f"))

        return float(self._kv.update(_key(name), add))

    def scan_iter(self, match: str | None = None, count: int | None = None) -> Iterator[str]:
        pattern = _key(match or "*")
        return (key for key in self._kv.keys(re.split(r"[*?\[]", pattern)[0]) if fnmatchcase(key, pattern))

    def keys(self, pattern: str = "*") -> list[str]:
        return list(dict.fromkeys(self.scan_iter(pattern)))

    def hget(self, name: Any, key: Any) -> str | None:
        return _text(self._kv.hash(_key(name)).get(_key(key)))

    def hmget(self, name: Any, keys: Any, *more: Any) -> list[str | None]:
        return [self.hget(name, key) for key in [*([keys] if isinstance(keys, str | bytes) else keys), *more]]

    def hset(self, name: Any, key: Any = None, value: Any = None, mapping: Mapping[Any, Any] | None = None) -> int:
        fields = {**({} if key is None else {key: value}), **(mapping or {})}
        added = sum(not self.hexists(name, field) for field in fields)
        self.hmset(name, fields)
        return added

    def hsetnx(self, name: Any, key: Any, value: Any) -> int:
        return int(self._scope.run("kv.addField", {"key": _key(name), "field": _key(key), "value": _stored(value)}))

    def hmset(self, name: Any, mapping: Mapping[Any, Any]) -> bool:
        self._kv.hash(_key(name)).set({_key(key): _stored(value) for key, value in mapping.items()})
        return True

    def hgetall(self, name: Any) -> dict[str, str | None]:
        return {key: _text(value) for key, value in self._kv.hash(_key(name)).all().items()}

    def hexists(self, name: Any, key: Any) -> bool:
        return self.hget(name, key) is not None

    def hdel(self, name: Any, *keys: Any) -> int:
        return sum(self._kv.hash(_key(name)).delete(_key(key)) for key in keys)

    def hincrby(self, name: Any, key: Any, amount: int = 1) -> int:
        return self._kv.hash(_key(name)).increment(_key(key), amount)

    def hkeys(self, name: Any) -> list[str]:
        return list(self.hgetall(name))

    def hvals(self, name: Any) -> list[str | None]:
        return list(self.hgetall(name).values())

    def hlen(self, name: Any) -> int:
        return len(self.hgetall(name))

    # A set is a hash of counters, which makes adding a member atomic.

    def sadd(self, name: Any, *values: Any) -> int:
        return sum(self.hincrby(name, value) == 1 for value in values)

    def smembers(self, name: Any) -> Any:
        return {*self.hgetall(name)}

    def spop(self, name: Any, count: int | None = None) -> Any:
        taken: list[str] = []
        wanted = 1 if count is None else count
        while len(taken) < wanted and (members := self.hkeys(name)):
            # Of concurrent callers, only one succeeds in deleting a member.
            taken += [member for member in random.sample(members, min(len(members), wanted - len(taken))) if self.hdel(name, member)]
        return next(iter(taken), None) if count is None else taken

    srem, sismember, scard = hdel, hexists, hlen

    def rpush(self, name: Any, *values: Any) -> int:
        return self._kv.list(_key(name)).push(*map(_stored, values))

    def lpush(self, name: Any, *values: Any) -> int:
        return self._kv.list(_key(name)).push(*map(_stored, reversed(values)), first=True)

    def rpop(self, name: Any) -> str | None:
        return _text(self._kv.list(_key(name)).pop())

    def lpop(self, name: Any) -> str | None:
        return _text(self._kv.list(_key(name)).pop(first=True))

    def lrange(self, name: Any, start: int, end: int) -> list[str | None]:
        return [_text(value) for value in self._kv.list(_key(name)).range(int(start), int(end))]

    def lindex(self, name: Any, index: int) -> str | None:
        return next(iter(self.lrange(name, index, index)), None)

    def llen(self, name: Any) -> int:
        return self._kv.list(_key(name)).length()

    def lrem(self, name: Any, count: Any = 0, value: Any = None, num: int | None = None) -> int:
        if value is None or not isinstance(count, int):  # redis-py 2 has (name, value, num)
            count, value = value or 0, count
        return int(self._scope.run("kv.removeItems", {"key": _key(name), "value": _stored(value), "count": count if num is None else num}))

    def ltrim(self, name: Any, start: int, end: int) -> bool:
        self._kv.list(_key(name)).trim(int(start), int(end))
        return True

    def pipeline(self, *_: Any, **__: Any) -> "Pipeline":
        return Pipeline(self)

    def __getitem__(self, name: Any) -> str:
        if (value := self.get(name)) is None:
            raise KeyError(name)
        return value

    def __setitem__(self, name: Any, value: Any) -> None:
        self.set(name, value)

    def __delitem__(self, name: Any) -> None:
        self.delete(name)

    def __contains__(self, name: Any) -> bool:
        return bool(self.exists(name))


class Pipeline:
    """Queues commands and runs them in order, but not atomically."""

    def __init__(self, redis: Redis) -> None:
        self._redis = redis
        self._queued: list[Callable[[], Any]] = []

    def __getattr__(self, name: str) -> Callable[..., "Pipeline"]:
        def queue(*args: Any, **kwargs: Any) -> Pipeline:
            self._queued.append(partial(getattr(self._redis, name), *args, **kwargs))
            return self

        return queue

    def execute(self) -> list[Any]:
        queued, self._queued = self._queued, []
        return [command() for command in queued]

    def __enter__(self) -> "Pipeline":
        return self

    def __exit__(self, *_: object) -> None:
        self._queued = []


class KVDB(Redis):
    """`self.kvdb`, which is the client itself in 4.1 and has it as `conn` before."""

    _label = "self.kvdb"

    @property
    def conn(self) -> Redis:
        return Redis(self._scope)
