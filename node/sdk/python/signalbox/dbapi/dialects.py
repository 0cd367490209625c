# mypy: disable-error-code="import-not-found,import-untyped,misc,name-defined"
"""SQLAlchemy 1.4 and 2.0 dialects for the DB-API module."""

import importlib
from decimal import Decimal
from typing import Any

import sqlalchemy
from sqlalchemy.dialects import registry
from sqlalchemy.pool import NullPool

from .. import dbapi, host

_NAMES = {"sqlite": "sqlite", "postgres": "postgresql", "mysql": "mysql", "oracle": "oracle"}


class _Common:
    driver = "signalbox"
    default_paramstyle = "named"
    supports_native_decimal = True
    use_insertmanyvalues = False  # PostgreSQL cannot infer the types of the parameters that it generates

    @classmethod
    def import_dbapi(cls) -> Any:
        return dbapi

    def create_connect_args(self, url: Any) -> Any:
        return [], {}

    def get_default_isolation_level(self, connection: Any) -> str:
        return "DEFAULT"

    get_isolation_level = get_default_isolation_level

    def get_isolation_level_values(self, connection: Any) -> list[str]:
        return ["DEFAULT", "AUTOCOMMIT"]

    def set_isolation_level(self, connection: Any, level: str) -> None:
        if level not in ("DEFAULT", "AUTOCOMMIT"):
            raise dbapi.NotSupportedError(f"the isolation level {level} must be set in the connection's definition")
        getattr(connection, "dbapi_connection", connection).autocommit = level == "AUTOCOMMIT"


def _sqlite(base: Any) -> Any:
    class Dialect(_Common, base.SQLiteDialect):
        supports_native_decimal = False

        def __init__(self, **options: Any) -> None:
            # The base class would ask the module for SQLite's version. Without a module, it assumes a recent one.
            module = options.pop("dbapi")
            super().__init__(**options)
            self.dbapi = module

        def _get_server_version_info(self, connection: Any) -> tuple[int, ...]:
            return tuple(map(int, connection.exec_driver_sql("SELECT sqlite_version()").scalar().split(".")))

        def _get_table_pragma(self, connection: Any, pragma: str, table_name: str, schema: str | None = None) -> Any:
            # The node does not allow PRAGMA statements.
            return connection.exec_driver_sql(f"SELECT * FROM pragma_{pragma}(:name)", {"name": table_name}).fetchall()

    return Dialect


def _postgres(base: Any) -> Any:
    types = importlib.import_module("sqlalchemy.dialects.postgresql")

    class Parsed:
        def result_processor(self, dialect: Any, coltype: Any) -> None:
            return None

    class JSON(Parsed, types.JSON): ...

    class JSONB(Parsed, types.JSONB): ...

    class Numeric(sqlalchemy.Numeric):
        def result_processor(self, dialect: Any, coltype: Any) -> Any:
            convert = Decimal if self.asdecimal else float
            return lambda value: None if value is None else convert(str(value))

    class UUID(types.UUID):
        def result_processor(self, dialect: Any, coltype: Any) -> Any:
            return None if self.as_uuid else lambda value: value and str(value)

    class Path(types.json.JSONPathType):
        def bind_processor(self, dialect: Any) -> Any:
            return lambda value: value if isinstance(value, str) else list(value)

    class Dialect(_Common, base.PGDialect):
        colspecs = base.PGDialect.colspecs | {
            sqlalchemy.JSON: JSON,
            types.JSON: JSON,
            types.JSONB: JSONB,
            sqlalchemy.JSON.JSONPathType: Path,
            sqlalchemy.Numeric: Numeric,
            getattr(sqlalchemy, "Uuid", types.UUID): UUID,
        }

    return Dialect


def _mysql(base: Any) -> Any:
    class Dialect(_Common, base.MySQLDialect):
        supports_sane_rowcount = supports_sane_multi_rowcount = True

        def _detect_charset(self, connection: Any) -> str:
            return "utf8mb4"

        def _extract_error_code(self, exception: Any) -> Any:
            return getattr(exception, "errno", None)

        def is_disconnect(self, *_: Any) -> bool:
            return False

    return Dialect


def _oracle(base: Any) -> Any:
    class Dialect(_Common, base.OracleDialect):
        implicit_returning = insert_returning = update_returning = delete_returning = False  # they need output parameters

    return Dialect


def __getattr__(driver: str) -> Any:
    """Builds a dialect when the registry asks for it, so that only the databases in use are imported."""
    if driver not in _NAMES:
        raise AttributeError(driver)
    dialect = globals()["_" + driver](importlib.import_module(f"sqlalchemy.dialects.{_NAMES[driver]}.base"))
    dialect.supports_statement_cache = True
    if sqlalchemy.__version__.startswith("1."):
        dialect.dbapi = dialect.import_dbapi
    globals()[driver] = dialect
    return dialect


def create_engine(name: str, driver: str) -> Any:
    """Returns an engine for an outgoing SQL connection. It holds no connections, so calls can share it."""
    if driver not in _NAMES:
        raise dbapi.NotSupportedError(f"{name}: SQLAlchemy is not supported with the driver {driver}; run SQL statements directly")
    registry.register(_NAMES[driver] + ".signalbox", __name__, driver)
    return sqlalchemy.create_engine(
        _NAMES[driver] + "+signalbox://", creator=lambda: dbapi.Connection(host.run, name, driver), poolclass=NullPool
    )
