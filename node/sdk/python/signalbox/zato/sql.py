"""Outgoing SQL connections and their sessions."""

import importlib.util
from collections.abc import Iterator, Mapping
from contextlib import closing
from functools import cache
from typing import Any

from .. import dbapi
from .bunch import Bunch
from .scope import Scope


@cache
def _has_sqlalchemy() -> bool:
    return importlib.util.find_spec("sqlalchemy") is not None


class Row(tuple[Any, ...]):
    """A row whose values can be read by position, name or attribute."""

    _fields: tuple[str, ...]

    def __getitem__(self, key: Any) -> Any:
        return self._mapping[key] if isinstance(key, str) else super().__getitem__(key)

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_") or name not in self._fields:
            raise AttributeError(name)
        return self[name]

    def _asdict(self) -> dict[str, Any]:
        return dict(self.items())

    _mapping = property(_asdict)

    def keys(self) -> list[str]:
        return list(self._fields)

    def values(self) -> list[Any]:
        return list(self)

    def items(self) -> list[tuple[str, Any]]:
        return list(zip(self._fields, self, strict=True))


class Result:
    """The result of a statement."""

    def __init__(self, cursor: dbapi.Cursor) -> None:
        self._names = tuple(column[0] for column in cursor.description or ())
        self._rows: Iterator[Any] = map(self._row, cursor)
        self.rowcount, self.lastrowid, self.returns_rows = cursor.rowcount, cursor.lastrowid, cursor.description is not None

    def _row(self, values: tuple[Any, ...]) -> Row:
        row = Row(values)
        row._fields = self._names
        return row

    def __iter__(self) -> Iterator[Any]:
        return self._rows

    def keys(self) -> list[str]:
        return list(self._names)

    def mappings(self) -> "Result":
        self._rows = map(Row._asdict, self._rows)
        return self

    def fetchone(self) -> Any:
        return next(self._rows, None)

    def fetchmany(self, size: int = 1) -> list[Any]:
        return [row for _, row in zip(range(size), self._rows, strict=False)]

    def fetchall(self) -> list[Any]:
        return list(self._rows)

    first, all = fetchone, fetchall

    def scalar(self) -> Any:
        return (self.fetchone() or (None,))[0]

    def close(self) -> None:
        self._rows = iter(())


class Session:
    """A session for interpreters without SQLAlchemy."""

    def __init__(self, connection: dbapi.Connection) -> None:
        self._connection = connection
        self.commit, self.rollback, self.close = connection.commit, connection.rollback, connection.rollback

    def execute(self, statement: str, params: Any = None) -> Result:
        cursor = self._connection.cursor()
        if isinstance(params, list | tuple):
            cursor.executemany(statement, params)
        else:
            cursor.execute(statement, params)
        return Result(cursor)

    def flush(self) -> None: ...

    def __enter__(self) -> "Session":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class Pool:
    """An outgoing SQL connection, which is also its own `pool` and `conn`."""

    def __init__(self, scope: Scope, name: str, driver: str) -> None:
        self._scope, self._driver = scope, driver
        self.name = name
        self.config = Bunch(name=name, engine="postgresql" if driver == "postgres" else driver)

    @property
    def pool(self) -> "Pool":
        return self

    conn = pool

    @property
    def engine(self) -> Any:
        from . import alchemy

        return alchemy.engine(self.name, self._driver)

    def session(self) -> Any:
        """Returns a new session. A transaction that is still open when the call ends is rolled back."""
        if self._driver == "sqlserver":
            from . import mssql

            return mssql.Session(self._connect)
        if not _has_sqlalchemy():
            return Session(self._connect())
        from . import alchemy

        return alchemy.Session(bind=self.engine)

    def _connect(self) -> dbapi.Connection:
        return dbapi.Connection(self._scope.run, self.name, self._driver)

    def ping(self, *_: Any) -> None:
        self.execute("SELECT 1 FROM dual" if self._driver == "oracle" else "SELECT 1")

    def execute(self, statement: str, params: Mapping[str, Any] | None = None) -> list[Bunch]:
        """Runs and commits one statement, and returns its rows."""
        with closing(self._connect()) as connection:
            connection.autocommit = True
            return [Bunch(row.items()) for row in Session(connection).execute(statement, params)]

    def one_or_none(self, statement: str, params: Mapping[str, Any] | None = None) -> Bunch | None:
        rows = self.execute(statement, params)
        if len(rows) > 1:
            raise LookupError(f"{self.name}: the query returned {len(rows)} rows instead of one")
        return rows[0] if rows else None

    def one(self, statement: str, params: Mapping[str, Any] | None = None) -> Bunch:
        if (row := self.one_or_none(statement, params)) is None:
            raise LookupError(f"{self.name}: the query returned no row")
        return row
