"""Faked SQL connections."""

from collections.abc import Callable, Iterator
from datetime import date, datetime
from decimal import Decimal
from itertools import islice
from typing import Any

from ..sql import Change
from .state import Fake

SqlFake = Callable[[str, dict[str, Any]], Any]


_TYPES: dict[type, str] = {Decimal: "NUMERIC", datetime: "TIMESTAMP", date: "DATE"}


class SqlFakes:
    def __init__(self, find: Callable[[str], SqlFake]) -> None:
        self._find = find
        self._cursors: list[tuple[Iterator[Any], int]] = []

    def _rows(self, a: dict[str, Any]) -> list[Any]:
        rows = self._find(a["connection"])(a["sql"], a.get("params") or {})
        if not isinstance(rows, list):
            raise AssertionError(f"the fake for the sql connection {a['connection']} must return a list of rows for a query")
        return rows

    def _change(self, a: dict[str, Any]) -> Change:
        result = self._find(a["connection"])(a["sql"], a.get("params") or {})
        return result if isinstance(result, Change) else Change()

    def _any(self, a: dict[str, Any]) -> dict[str, Any]:
        result = self._find(a["connection"])(a["sql"], a.get("params") or {})
        rows = result if isinstance(result, list) else []
        first = rows[0] if rows else {}
        columns = [{"name": name, "type": _TYPES.get(type(value), "")} for name, value in first.items()]
        change = result if isinstance(result, Change) else Change()
        return {"columns": columns, "rows": [[row[name] for name in first] for row in rows], **vars(change)}

    def _open(self, a: dict[str, Any]) -> dict[str, Any]:
        self._cursors.append((iter(self._rows(a)), a["size"]))
        return self._fetch({"cursor": len(self._cursors) - 1})

    def _fetch(self, a: dict[str, Any]) -> dict[str, Any]:
        rows = list(islice(*self._cursors[a["cursor"]]))
        return {"cursor": a["cursor"] if rows else None, "rows": rows}

    def operations(self) -> dict[str, Fake]:
        return {
            "sql.query": lambda a: {"rows": self._rows(a)},
            "sql.one": lambda a: next(iter(self._rows(a)), None),
            "sql.run": self._any,
            "sql.dialect": lambda _: {"dialect": "sqlite"},
            "sql.exec": self._change,
            "sql.execMany": lambda a: {"affected": sum(self._change({**a, "params": row}).affected for row in a["rows"])},
            "sql.begin": lambda _: {"transaction": "test"},
            "sql.commit": lambda _: None,
            "sql.rollback": lambda _: None,
            "sql.open": self._open,
            "sql.fetch": self._fetch,
            "sql.close": lambda _: None,
            "sql.transaction": lambda a: [self._change({**a, **statement}) for statement in a["statements"]],
        }
