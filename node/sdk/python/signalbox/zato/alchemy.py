# mypy: disable-error-code="import-not-found,import-untyped,misc"
"""SQLAlchemy 1.4 and 2.0 sessions, with the parts of 1.3 that Zato services use."""

from collections.abc import Callable
from functools import cache, partial
from typing import Any

import sqlalchemy
import sqlalchemy.orm
from sqlalchemy.engine import Row

from ..dbapi.dialects import create_engine

engine = cache(create_engine)


class Session(sqlalchemy.orm.Session):
    def execute(self, statement: Any, *args: Any, **kwargs: Any) -> Any:
        return super().execute(_statement(statement), *args, **kwargs)

    def scalar(self, statement: Any, *args: Any, **kwargs: Any) -> Any:
        return super().scalar(_statement(statement), *args, **kwargs)


def _statement(statement: Any) -> Any:
    return sqlalchemy.text(statement) if isinstance(statement, str) else statement


def _restore(name: str, method: Callable[[Any], Any]) -> None:
    """Adds a method to rows. A column of the same name takes precedence."""
    setattr(Row, name, property(lambda row: row._mapping[name] if name in row._fields else partial(method, row)))


def _restore_rows() -> None:
    _restore("keys", lambda row: list(row._fields))
    _restore("values", list)
    _restore("items", lambda row: list(zip(row._fields, row, strict=False)))
    by_position = Row.__getitem__
    Row.__getitem__ = lambda row, key: row._mapping[key] if isinstance(key, str) else by_position(row, key)


_restore_rows()
