import datetime as dt
import uuid
from contextlib import closing
from decimal import Decimal

import sqlalchemy as sa
from signalbox import dbapi
from signalbox.zato.sql import Session
from sqlalchemy import orm
from sqlalchemy.dialects import postgresql
from zato.server.service import Service

Base = orm.declarative_base()


class Author(Base):
    __tablename__ = "author"
    id = sa.Column(sa.Integer, primary_key=True)
    name = sa.Column(sa.String(50), unique=True)
    books = orm.relationship("Book", backref="author", cascade="all, delete-orphan", order_by="Book.id")


class Book(Base):
    __tablename__ = "book"
    id = sa.Column(sa.Integer, primary_key=True)
    author_id = sa.Column(sa.ForeignKey("author.id"))
    name = sa.Column(sa.Text)
    price = sa.Column(sa.Numeric(12, 2))
    weight = sa.Column(sa.Float)
    big = sa.Column(sa.BigInteger)
    sold = sa.Column(sa.Boolean)
    day = sa.Column(sa.Date)
    at = sa.Column(sa.DateTime)
    clock = sa.Column(sa.Time)
    span = sa.Column(sa.Interval)
    cover = sa.Column(sa.LargeBinary)
    extra = sa.Column(sa.JSON)
    state = sa.Column(sa.Enum("new", "used", name="state"))


VALUES = {
    "name": "100% 'ż' :x",
    "price": Decimal("1234567890.10"),
    "weight": 1.5,
    "big": 2**62 + 1,
    "sold": True,
    "day": dt.date(2026, 1, 2),
    "at": dt.datetime(2026, 1, 2, 3, 4, 5),
    "clock": dt.time(3, 4, 5),
    "span": dt.timedelta(days=2, seconds=5),
    "cover": b"\xff\x00",
    "extra": {"a": [1, "b", None]},
    "state": "used",
}


def same(got, want):
    assert got == want and type(got) is type(want), (got, want)


class ORM(Service):
    name = "sql.orm"

    def handle(self):
        pool = self.outgoing.sql["db"]
        for _ in range(2):
            Base.metadata.create_all(pool.engine)
        with closing(pool.session()) as session:
            session.add(author := Author(name="a", books=[Book(**VALUES), Book(), Book()]))
            session.flush()
            same(author.id, 1)
            session.commit()
            for name, value in VALUES.items():
                same(getattr(author.books[0], name), value)
                same(getattr(author.books[1], name), None)
            same(session.query(Book).filter(Book.at == VALUES["at"], Book.price > Decimal("1.5"), Book.id.in_([1, 2])).count(), 1)
            same(tuple(session.query(Author.name, Book.name).join(Book).order_by(Book.id).limit(1).one()), ("a", VALUES["name"]))
            same(session.query(Book).filter(Book.name.contains("0%"), Book.extra["a"][1].as_string() == "b").count(), 1)
            same(session.query(sa.func.sum(Book.price)).scalar(), VALUES["price"])
            assert session.query(sa.func.sum(sa.case((Book.sold, 2), else_=1))).scalar() == 4
            for book in author.books:
                book.weight = 2
            session.commit()
            session.add(Author(name="a"))
            try:
                session.commit()
                raise AssertionError("a duplicate was accepted")
            except sa.exc.IntegrityError:
                session.rollback()
            session.add(Author(name="kept"))
            nested = session.begin_nested()
            session.add(Author(name="undone"))
            session.flush()
            nested.rollback()
            session.delete(author)
            session.commit()
            session.add(Author(name="uncommitted"))
            session.flush()
        with closing(pool.session()) as session:
            same([a.name for a in session.query(Author)], ["kept"])
            same(session.query(Book).count(), 0)
        reflected = sa.Table("book", sa.MetaData(), autoload_with=pool.engine)
        same(reflected.c.keys(), Book.__table__.c.keys())
        if pool.engine.name == "postgresql":
            self.postgres(pool)
        self.response.payload = "ok"

    def postgres(self, pool):
        columns = {
            "id": (postgresql.UUID(as_uuid=True), uuid.uuid4()),
            "text_id": (postgresql.UUID(as_uuid=False), str(uuid.uuid4())),
            "tags": (postgresql.ARRAY(sa.Text), ["a,b", 'q"\\', None, "NULL", ""]),
            "grid": (postgresql.ARRAY(sa.Integer), [[1, 2], [3, 4]]),
            "doc": (postgresql.JSONB, {"base64": "AA=="}),
            "at": (sa.DateTime(timezone=True), dt.datetime(2026, 1, 2, 3, 4, 5, 600, dt.timezone(dt.timedelta(hours=2)))),
        }
        table = sa.Table("special", sa.MetaData(), *(sa.Column(name, kind) for name, (kind, _) in columns.items()))
        with pool.engine.begin() as connection:
            table.create(connection)
            connection.execute(table.insert(), {name: value for name, (_, value) in columns.items()})
            same(list(connection.execute(table.select()).one()), [value for _, value in columns.values()])


def statements(session, table):
    session.execute(f"create table {table} (id integer primary key, items varchar(9))")
    session.commit()
    same(session.execute(f"insert into {table} values (:id, :items)", [{"id": 1, "items": "a"}, {"id": 2, "items": "b"}]).rowcount, 2)
    session.commit()
    same(session.execute(f"delete from {table} where id = :id", {"id": 1, "unused": 0}).rowcount, 1)
    session.rollback()
    row = session.execute(f"select id, items as name from {table} order by id").fetchone()
    same((row[0], row.name, row["name"]), (1, "a", "a"))
    same(dict(row), {"id": 1, "name": "a"})
    same(row.items(), [("id", 1), ("name", "a")])
    same(session.execute(f"select count(*) from {table}").scalar(), 2)
    same(session.execute(f"select items from {table} where id = 2").first()["items"], "b")
    for items, count in ((None, 2), ("a", 1)):
        query = f"select count(*) from {table} where (:items is null or items = :items) and id in :ids"
        same(session.execute(query, {"items": items, "ids": (1, 2)}).scalar(), count)
    session.close()


class Legacy(Service):
    name = "sql.legacy"

    def handle(self):
        statements(self.out.sql["db"].session(), "legacy")
        same(self.out.sql["db"].one("select items from legacy where id = :id", {"id": 2}).get("items"), "b")
        self.response.payload = "ok"


class Plain(Service):
    name = "sql.plain"

    def handle(self):
        statements(Session(dbapi.connect("db")), "plain")
        self.response.payload = "ok"


class Forgetful(Service):
    name = "sql.forgetful"

    def handle(self):
        self.session = self.out.sql["db"].session()
        self.session.execute("insert into legacy values (9, 'lost')")
        self.response.payload = "ok"
