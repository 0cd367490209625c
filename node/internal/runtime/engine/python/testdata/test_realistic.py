"""Exercises the test kit's database and clock."""

import time
import unittest
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta, timezone

from signalbox import ServiceError, convert, library as lib, service
from signalbox.testing import FakeClock, FakeContext, Sqlite, call

INSERT = "INSERT INTO t VALUES (:a)"
SHARED = Sqlite("CREATE TABLE t (a INTEGER PRIMARY KEY)")


@dataclass
class Stamped:
    at: datetime = field(default_factory=datetime.now)


class Realistic(unittest.TestCase):
    def test_sqlite(self):
        @service("demo.forgets")
        def forgets(ctx, _):
            target = {"connection": "db", **ctx.host("sql.begin", {"connection": "db"})}
            ctx.host("sql.exec", {**target, "sql": "DELETE FROM t"})

        ctx = FakeContext(conn={"sql": {"db": SHARED}})
        db = ctx.conn.sql("db")
        self.assertRaisesRegex(ServiceError, "syntax error", db.query, "selec a frm t")
        self.assertRaisesRegex(ServiceError, "no value for :a", db.exec, INSERT, {"b": 1})
        db.exec(INSERT, {"a": 1})
        with self.assertRaisesRegex(ServiceError, "UNIQUE"), db.transaction() as tx:
            tx.exec(INSERT, {"a": 9})
            tx.exec(INSERT, {"a": 1})
        call(forgets, None, ctx)
        with db.transaction() as tx:
            tx.exec_many(INSERT, [{"a": 2}])
        self.assertEqual(db.query("SELECT a FROM t"), [{"a": 1}, {"a": 2}])

    def test_clock(self):
        ctx, later = FakeContext(), datetime(2001, 1, 4, 9, tzinfo=timezone.utc)
        with FakeClock("2001-01-04T08:00:00Z") as clock:
            ctx.kv.set("k", "v", expires="1h")
            ctx.once("k", lambda: 1, keep="1h")
            clock.advance("59m")
            self.assertEqual((ctx.kv.get("k"), ctx.once("k", lambda: 2)), ("v", 1))
            clock.advance(timedelta(minutes=1))
            self.assertEqual((ctx.kv.get("k"), ctx.once("k", lambda: 2)), (None, 2))
            self.assertEqual({datetime.now(timezone.utc), lib.date.now(), convert("2001-01-04T09:00:00Z", datetime)}, {later})
            self.assertEqual((time.time(), date.today().year), (later.timestamp(), 2001))
            self.assertEqual((Stamped().at.year, time.strftime("%Y"), time.gmtime().tm_year), (2001, "2001", 2001))
            self.assertIsInstance(later, datetime)
            self.assertIs(type(datetime.fromisoformat("2001-01-04")), type(later))
        self.assertGreater(min(lib.date.now(), datetime.now(timezone.utc)), later)
