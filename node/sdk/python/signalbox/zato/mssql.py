"""The sessions of SQL Server connections, for which Zato uses pytds instead of SQLAlchemy."""

import re
from collections.abc import Callable, Iterator, Mapping
from itertools import count
from typing import Any

from .. import dbapi

Rows = list[dict[str, Any]]

_PART = r'(?:[^\W\d][\w@#$]*|\[[^\]:?\'"]+\]|"[^":?\']+")'
_PROCEDURE = re.compile(rf"{_PART}(?:\.{_PART}?){{0,3}}")
_PLACEHOLDER = re.compile(r"%(?:%|s|\((\w+)\)s)")


def _rows(cursor: dbapi.Cursor) -> Rows:
    names = [column[0] for column in cursor.description or ()]
    return [dict(zip(names, row, strict=True)) for row in cursor]


def _named(statement: str, params: Any) -> tuple[str, dict[str, Any]]:
    """Converts the placeholders %s and %(name)s."""
    positions = count()
    if not isinstance(params, Mapping):
        params = {f"_{i}": value for i, value in enumerate(params if isinstance(params, list | tuple) else [params])}
    return _PLACEHOLDER.sub(lambda m: "%" if m[0] == "%%" else ":" + (m[1] or f"_{next(positions)}"), statement), dict(params)


def _call(name: str, params: Any) -> tuple[str, dict[str, Any]]:
    """Returns the statement that runs a procedure. Names become part of it, so they are validated."""
    if not _PROCEDURE.fullmatch(name):
        raise dbapi.ProgrammingError(f"{name!r} is not the name of a procedure, such as dbo.get_orders")
    pairs = list(params.items()) if isinstance(params, Mapping) else [("", value) for value in params or ()]
    for key, _ in pairs:
        if isinstance(params, Mapping) and not re.fullmatch(r"@?\w+", key):
            raise dbapi.ProgrammingError(f"{key!r} is not the name of a parameter, such as @order_id")
    arguments = ", ".join((f"@{key.lstrip('@')} = " if key else "") + f":_{i}" for i, (key, _) in enumerate(pairs))
    return f"EXEC {name} {arguments}".rstrip(), {f"_{i}": value for i, (_, value) in enumerate(pairs)}


class Session:
    """Each statement is committed when it ends."""

    def __init__(self, connect: Callable[[], dbapi.Connection]) -> None:
        self._connection = connect()
        self._connection.autocommit = True

    def execute(self, statement: str, params: Any = ()) -> Rows:
        """Returns the rows."""
        absent = params is None or (isinstance(params, list | tuple | Mapping) and not params)
        return _rows(self._connection.cursor().execute(*((statement,) if absent else _named(statement, params))))

    def callproc(self, name: str, params: Any = None, use_yield: bool = False) -> list[Rows] | Iterator[Rows]:
        """Returns a list of result sets. The node rejects a response with more than one."""
        results = [_rows(self._connection.cursor().execute(*_call(name, params)))]
        return iter(results) if use_yield else results

    def ping(self) -> Rows:
        return self.execute("SELECT 1")

    def close(self) -> None: ...

    def __call__(self) -> "Session":
        return self

    __enter__ = __call__

    def __exit__(self, *_: object) -> None: ...
