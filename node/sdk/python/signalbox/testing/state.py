"""Shared state in memory, as on a single node."""

import itertools
import re
from collections.abc import Callable, Mapping
from typing import Any

from .. import library
from ..errors import ServiceError
from .clock import now, seconds

Fake = Callable[[Any], Any]
Args = dict[str, Any]


def _deadline(duration: str | None) -> float:
    return now() + seconds(duration) if duration else float("inf")


def _found(values: list[Any]) -> Args:
    return {"found": True, "value": values[0]} if values else {"found": False}


def _add(key: str, value: Any, by: Any) -> int:
    if type(value) is not int or type(by) is not int or not -(2**63) <= value + by < 2**63:
        raise ServiceError("kv.number", f"increment {key}: the value and the result must be 64-bit integers")
    return value + by


class _Store:
    """Keys with an expiry. Each holds a "value" (as a list of one), a "list" or a "hash"."""

    def __init__(self) -> None:
        self._entries: dict[str, tuple[str, Any]] = {}
        self.expiry: dict[str, float] = {}

    def has(self, key: str) -> bool:
        if key in self._entries and self._entries[key][1] and self.expiry.get(key, float("inf")) > now():
            return True
        self._entries.pop(key, None)
        self.expiry.pop(key, None)
        return False

    def of(self, key: str, kind: str) -> Any:
        if key in ("", ".", "..") or len(key.encode()) > 500 or re.search(r"[\x00-\x1f\x7f]", key):
            raise ServiceError("kv.key", f"the key {key[:80]!r} is invalid; use 1 to 500 bytes without control characters")
        if not self.has(key):
            self._entries[key] = (kind, {} if kind == "hash" else [])
        if self._entries[key][0] != kind:
            raise ServiceError("kv.type", f"{key}: the key holds a different type; a key is either a value, a list or a hash")
        return self._entries[key][1]

    def set(self, a: Args) -> bool:
        key, deadline = a["key"], _deadline(a.get("expires"))
        if (a.get("absent") and self.has(key)) or ("was" in a and self.of(key, "value") != [a["was"]]):
            return False
        if a.get("keep_expiry") and not a.get("expires"):
            deadline = self.expiry.get(key, deadline)
        self.delete(a)
        self.of(key, "value").append(a["value"])
        self.expiry[key] = deadline
        return True

    def delete(self, a: Args) -> bool:
        return self.has(a["key"]) and bool(self._entries.pop(a["key"]))

    def keys(self, prefix: str) -> list[str]:
        return sorted(key for key in list(self._entries) if key.startswith(prefix) and self.has(key))

    def increment(self, a: Args) -> int:
        value = self.of(a["key"], "value")
        if not value:
            self.expiry[a["key"]] = _deadline(a.get("expires"))
        value[:] = [_add(a["key"], value[0] if value else 0, a["by"])]
        return int(value[0])

    def expire(self, a: Args) -> bool:
        if exists := self.has(a["key"]):
            self.expiry[a["key"]] = _deadline(a.get("after"))
        return exists

    def ttl(self, a: Args) -> int:
        if not self.has(a["key"]):
            return -2
        left = self.expiry.get(a["key"], float("inf")) - now()
        return -1 if left == float("inf") else round(1000 * left)

    def remove_items(self, a: Args) -> int:
        items = self.of(a["key"], "list")
        found = [i for i, item in enumerate(items) if item == a["value"]]
        found = found[a["count"] :] if a["count"] <= 0 else found[: a["count"]]
        for i in reversed(found):
            del items[i]
        return len(found)

    def add_field(self, a: Args) -> bool:
        fields = self.of(a["key"], "hash")
        added = a["field"] not in fields
        fields.setdefault(a["field"], a["value"])
        return added

    def push(self, a: Args) -> int:
        items = self.of(a["key"], "list")
        at = 0 if a["first"] else len(items)
        items[at:at] = a["values"]
        return len(items)

    def pop(self, a: Args) -> Args:
        items = self.of(a["key"], "list")
        return _found([items.pop(0 if a["first"] else -1)] if items else [])

    def range(self, a: Args) -> Any:
        return self.of(a["key"], "list")[a["from"] : a["to"] + 1 or None]

    def trim(self, a: Args) -> None:
        self.of(a["key"], "list")[:] = self.range(a)

    def field(self, a: Args, *, delete: bool = False) -> Args:
        fields = self.of(a["key"], "hash")
        return _found([(fields.pop if delete else fields.get)(a["field"])] if a["field"] in fields else [])

    def increment_field(self, a: Args) -> int:
        fields = self.of(a["key"], "hash")
        fields[a["field"]] = _add(a["key"], fields.get(a["field"], 0), a["by"])
        return int(fields[a["field"]])


class State:
    def __init__(self, values: Mapping[str, Any], dictionaries: Mapping[str, str], variables: Mapping[str, Any]) -> None:
        self._kv = _Store()
        for key, value in values.items():
            self._kv.set({"key": key, "value": value})
        self._dictionaries = dictionaries
        self._variables = variables
        self._caches: dict[str, dict[str, tuple[Any, float]]] = {}
        self._ids = itertools.count(1)
        self._locks: dict[int, str] = {}
        self._outcomes: dict[str, Args] = {}
        self.running: dict[int, tuple[str, int]] = {}
        """The key of each running ctx.once, and `effects` at its start."""
        self.effects = 0
        """The number of operations that may have changed another system."""

    def _cached(self, a: Args) -> Args:
        value, deadline = self._caches.get(a["cache"], {}).get(a["key"], (None, 0))
        return _found([value] if deadline > now() else [])

    def _cache(self, a: Args) -> bool:
        if "value" in a:
            self._caches.setdefault(a["cache"], {})[a["key"]] = (a["value"], _deadline(a.get("expires")))
        return "value" in a

    def _evict(self, a: Args) -> None:
        self._caches.get(a["cache"], {}).pop(a["key"], None)

    def _variable(self, a: Args) -> Any:
        if a["name"] not in self._variables:
            raise ServiceError("variable.not_found", f'variable "{a["name"]}" not found; add it with FakeContext(variables=…)')
        return self._variables[a["name"]]

    def _translate(self, a: Args) -> Any:
        name = a["dictionary"]
        if name not in self._dictionaries:
            raise ServiceError("dictionary.not_found", f'dictionary "{name}" not found; add it with FakeContext(dictionaries=…)')
        systems, *rows = [[code.strip() for code in row] for row in library.csv.parse(self._dictionaries[name], header=False)]
        for system in (a["from"], a["to"]):
            if system not in systems:
                raise ServiceError("dictionary.system", f'the dictionary {name} has no system "{system}"')
        for row in rows:
            if row[systems.index(a["from"])] == a["code"].strip() and (code := row[systems.index(a["to"])]):
                return code
        if "default" not in a:
            raise ServiceError("dictionary.code", f'the dictionary {name} has no {a["to"]} code for "{a["code"]}" in {a["from"]}', 422)
        return a["default"]

    def _lock(self, a: Args) -> Args:
        if a["name"] in self._locks.values():
            raise ServiceError("lock.own", f"the lock {a['name']} is already held by this call or a parent call")
        self._locks[number := next(self._ids)] = a["name"]
        return {"id": number, "fence": number}

    def _begin(self, a: Args) -> Args:
        key, before = a["key"], self._outcomes.get(a["key"])
        if before and before.get("until", float("inf")) <= now():
            before = None
        if any(key == other for other, _ in self.running.values()):
            raise ServiceError("once.own", f"the operation {key} is already running in this call or a parent call")
        if before and "value" in before:
            return _found([before["value"]])
        if before and not before.get("unknown"):
            raise ServiceError("once.no_answer", f"the operation {key} completed; its result was not stored", 409)
        if before and a.get("lost") != "again":
            raise ServiceError("once.lost", f"the operation {key} was interrupted, so its outcome is unknown", 409)
        self.running[number := next(self._ids)] = (key, self.effects)
        return {"found": False, "id": number}

    def _end(self, a: Args) -> None:
        key, effects = self.running.pop(a["id"])
        if not a.get("failed"):
            self._outcomes[key] = {**a, "until": _deadline(a.get("keep") or "7d")}
        elif self.effects > effects or a.get("effect"):
            self._outcomes[key] = {"unknown": True}

    def operations(self) -> dict[str, Fake]:
        kv = self._kv
        return {
            "kv.get": lambda a: _found(kv.of(a["key"], "value")),
            "kv.set": kv.set,
            "kv.delete": kv.delete,
            "kv.increment": kv.increment,
            "kv.expire": kv.expire,
            "kv.keys": lambda a: {"keys": kv.keys(a["prefix"])},
            "kv.ttl": kv.ttl,
            "kv.removeItems": kv.remove_items,
            "kv.addField": kv.add_field,
            "kv.push": kv.push,
            "kv.pop": kv.pop,
            "kv.range": kv.range,
            "kv.length": lambda a: len(kv.of(a["key"], "list")),
            "kv.trim": kv.trim,
            "kv.field": kv.field,
            "kv.setFields": lambda a: kv.of(a["key"], "hash").update(a["fields"]),
            "kv.fields": lambda a: kv.of(a["key"], "hash"),
            "kv.deleteField": lambda a: kv.field(a, delete=True)["found"],
            "kv.incrementField": kv.increment_field,
            "cache.get": self._cached,
            "cache.begin": self._cached,
            "cache.set": self._cache,
            "cache.made": self._cache,
            "cache.delete": self._evict,
            "cache.clear": lambda a: self._caches.get(a["cache"], {}).clear(),
            "dictionary.translate": self._translate,
            "variable.get": self._variable,
            "lock.take": self._lock,
            "lock.held": lambda a: a["id"] in self._locks,
            "lock.release": lambda a: self._locks.pop(a["id"], None) is not None,
            "once.begin": self._begin,
            "once.end": self._end,
        }
