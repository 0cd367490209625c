"""Prepares a statement and its parameters for the node."""

import re
from collections.abc import Iterable, Mapping
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from itertools import count
from typing import Any

from .values import parameter

_TOKEN = re.compile(r"""'[^']*'|"[^"]*"|--[^\n]*|/\*.*?\*/|::|:(\w+)|(\?)|((?:\b\w+)?\()|\)""", re.DOTALL)
_IS_NULL = re.compile(r"\s+IS\s+(NOT\s+)?NULL\b", re.IGNORECASE)
_UNTYPED_ARGUMENTS = re.compile(r"(concat|concat_ws|format|jsonb?_build_(object|array)|to_jsonb?)\(", re.IGNORECASE)
_TYPES = {bool: "bool", float: "numeric", Decimal: "numeric", date: "date", time: "time", timedelta: "interval", bytes: "bytea"}


def _before(match: re.Match[str]) -> str:
    return match.string[max(0, match.start() - 80) : match.start()].rstrip().upper()


def _typed(name: str, value: Any, match: re.Match[str], function: str) -> str:
    """Returns a PostgreSQL parameter with the type that a literal would have. The server cannot infer it everywhere."""
    kind = _TYPES.get(type(value))
    if value is None:
        return "NULL"
    if _IS_NULL.match(match.string, match.end()):
        return "TRUE"
    if type(value) is int:
        kind = "int4" if abs(value) < 1 << 31 else "int8" if abs(value) < 1 << 63 else "numeric"
    elif isinstance(value, datetime):
        kind = "timestamptz" if value.tzinfo else "timestamp"
    elif isinstance(value, str) and _UNTYPED_ARGUMENTS.fullmatch(function) and _before(match).endswith((",", "(")):
        kind = "text"
    return f":{name}::{kind}" if kind else ":" + name


def _rewrite(sql: str, params: Mapping[str, Any], typed: bool) -> tuple[str, set[str]]:
    """Returns the statement and the parameters that it uses, since the node rejects unused ones."""
    used, positions, functions = set(), count(), [""]

    def token(match: re.Match[str]) -> str:
        if match[3]:
            functions.append(match[3])
        elif match[0] == ")" and len(functions) > 1:
            functions.pop()
        name = f"_{next(positions)}" if match[2] else match[1]
        if name not in params:
            return match[0]
        text = ":" + name
        if isinstance(params[name], tuple) and _before(match).endswith("IN"):
            text = f"({text})"
        elif typed:
            text = _typed(name, params[name], match, functions[-1])
        if ":" in text:
            used.add(name)
        return text

    return _TOKEN.sub(token, sql), used


def bind(sql: str, params: Mapping[str, Any], driver: str) -> tuple[str, dict[str, Any]]:
    sql, used = _rewrite(sql, params, driver == "postgres")
    return sql, {name: parameter(params[name], driver) for name in used}


def bind_many(sql: str, rows: Iterable[Mapping[str, Any]], driver: str) -> tuple[str, list[dict[str, Any]]]:
    listed = list(rows)
    sql, used = _rewrite(sql, listed[0] if listed else {}, False)
    return sql, [{name: parameter(row[name], driver) for name in used if name in row} for row in listed]
