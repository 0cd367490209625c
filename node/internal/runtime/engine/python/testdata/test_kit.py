"""Exercises the SDK against the test kit. Tests whose names start with test_bad must fail."""

import asyncio
import csv
import os
import unittest
from concurrent.futures import Future
from dataclasses import dataclass, field
from datetime import datetime, timedelta, timezone
from decimal import Decimal
from typing import Annotated, TypedDict
from uuid import UUID

from calls import Line, Order, echo, order
from signalbox import Blob, BlobWriter, Field, ServiceError, convert, library as lib, service
from signalbox.schema import compile_hint
from signalbox.sql import Change
from signalbox.testing import FakeContext, call

NOON = datetime(2026, 3, 28, 12, tzinfo=timezone.utc)


class Kit(unittest.TestCase):
    def fails(self, code, function, *args, **kwargs):
        with self.assertRaises(ServiceError) as caught:
            function(*args, **kwargs)
        self.assertEqual(caught.exception.code, code)

    def test_decimal_is_a_number_only_for_sql_server(self):
        for dialect, want in {"sqlserver": "[0.075, 100.0]", "postgres": "['0.075', '100']"}.items():
            ctx = FakeContext(conn={"sql": {"db": lambda *_: None}}, host={"sql.dialect": lambda _, name=dialect: {"dialect": name}})
            ctx.conn.sql("db").exec("DELETE FROM t WHERE a IN (:a)", {"a": [Decimal("0.075"), Decimal(100)]})
            self.assertEqual([str(arguments["params"]["a"]) for _, arguments in ctx.calls], [want])

    def test_call_validates(self):
        self.assertEqual(call(order, Order([Line(Decimal("1.10"))], NOON)).lines[0].price, Decimal("2.20"))
        self.fails("invalid_input", call, order, {"lines": [], "at": NOON, "typo": 1})

    def test_schemas(self):
        class Tag(TypedDict, total=False):
            id: UUID

        @dataclass
        class Item:
            tags: tuple[Tag, ...]
            data: bytes = field(metadata={"json": "Data"})
            total: int = field(init=False, default=0)

        item = convert({"tags": [{"id": "0" * 32}, {}], "Data": "AP8=", "total": 5}, Item)
        self.assertEqual(item, Item(({"id": UUID(int=0)}, {}), b"\0\xff"))
        self.assertEqual(compile_hint(Annotated[str | None, Field(min_length=1)])[0], {"anyOf": [{"type": "string", "minLength": 1}, {"type": "null"}]})
        for hint in (dict[int, str], tuple[int, str], complex, Annotated[Decimal, Field(minimum=0)]):
            self.assertRaises(TypeError, compile_hint, hint)

    def test_connections(self):
        @dataclass
        class Row:
            price: Decimal
            at: datetime

        def db(sql, params):
            return [{"price": "1.10", "at": "2026-03-28T12:00:00Z"}] * 3 if sql == "select" else Change(1)

        ctx = FakeContext(
            invoke={"echo": echo},
            conn={
                "http": {"crm": lambda request: {"json": request}},
                "sql": {"erp": db},
                "file": {"inbox": {"read": lambda path: {"base64": b"\xff", "size": 1, "modified": NOON}}},
            },
        )
        self.assertEqual(ctx.invoke("echo", [1]), [1])
        self.assertEqual(ctx.conn.http("crm").post("/a", body=b"\xff", timeout=1.5).json["timeout_ms"], 1500)
        self.assertEqual(ctx.conn.file("inbox").read("a").data, b"\xff")
        page, row = ctx.parallel([lambda p: p.conn.http("crm").get("/b"), lambda p: p.conn.sql("erp").one("select", into=Row)])
        self.assertEqual((page.value.json["path"], row.value.at), ("/b", NOON))
        erp = ctx.conn.sql("erp")
        self.assertEqual(erp.one("select", into=Row), Row(Decimal("1.10"), NOON))
        self.assertEqual((erp.run("select").rows[0][0], erp.run("update").affected), ("1.10", 1))
        self.assertEqual([len(rows) for rows in erp.batches("select", size=2)], [2, 1])
        with self.assertRaises(KeyError), erp.transaction() as tx:
            self.assertEqual(tx.exec_many("insert", [Row(Decimal(1), NOON)] * 2), 2)
            raise KeyError
        self.assertEqual(ctx.calls[-1][0], "sql.rollback")
        self.assertRaisesRegex(AssertionError, "no fake for the sql connection other", ctx.conn.sql("other").exec, "x")

    def test_unfinished_transaction(self):
        async def write(ctx):
            with ctx.conn.sql("erp").transaction() as tx:
                tx.exec("insert")
                await asyncio.Event().wait()

        def rows(ctx, statement):
            with ctx.conn.sql("erp").transaction() as tx:
                yield getattr(tx, statement)("statement")

        @service("forgets")
        async def forgets(ctx, cancel: bool):
            task = asyncio.create_task(write(ctx))
            await asyncio.sleep(0)
            if cancel:
                task.cancel()
                await asyncio.wait([task])

        @service("abandons")
        def abandons(ctx, statement: str):
            next(rows(ctx, statement))

        ctx = FakeContext(conn={"sql": {"erp": lambda *_: []}})
        for handler, value in (forgets, False), (abandons, "exec"):
            self.assertRaisesRegex(ServiceError, "before its transaction had ended", call, handler, value, ctx)
        call(forgets, True, ctx)
        call(abandons, "query", ctx)

    def test_unfinished_once(self):
        async def work():
            return 1

        ctx = FakeContext()
        self.fails("invalid_arguments", ctx.once, "a", work)
        self.fails("invalid_arguments", ctx.once, "a", lambda: (n for n in [1]))
        self.assertEqual(ctx.once("a", lambda: 2), 2)
        self.fails("invalid_arguments", ctx.once, "b", Future)
        self.fails("once.lost", ctx.once, "b", list)

    def test_once_after_a_soap_fault(self):
        def second_error(details: dict[str, object]) -> str:
            def fault(*_: object, **__: object) -> None:
                raise ServiceError("outgoing_failed", "fault", 502, {"sent": True, **details})

            ctx = FakeContext(conn={"soap": {"erp": {"call": fault}}})
            for _ in range(2):
                with self.assertRaises(ServiceError) as raised:
                    ctx.once("a", lambda: ctx.conn.soap("erp").call(operation="Reserve"))
            return raised.exception.code

        assert second_error({"fault": {"code": "Client"}}) == "outgoing_failed"
        assert second_error({"fault": {"code": "Server"}, "rejected": True}) == "outgoing_failed"
        assert second_error({"fault": {"code": "Server"}}) == "once.lost"

    def test_once(self):
        ctx = FakeContext(conn={"http": {"crm": lambda _: {}}})
        self.assertEqual([ctx.once("a", lambda n=n: Decimal(n)) for n in (1, 2)], ["1", "1"])
        self.assertRaises(ZeroDivisionError, ctx.once, "b", lambda: 1 / 0)
        self.assertRaises(ZeroDivisionError, ctx.once, "b", lambda: ctx.conn.http("crm").post().status / 0)
        self.fails("once.lost", ctx.once, "b", list)

    def test_state(self):
        from state import exercise

        exercise(FakeContext(dictionaries={"countries": "iso,erp\nDE,004\n"}, variables={"ports": [80, 443]}))

    def test_keys(self):
        ctx = FakeContext()
        for value in (4711, " 4711 ", "A-1", None, "x" * 201):
            ctx.track("order", value)
        self.assertEqual(ctx.keys, {"order": ["4711", "A-1"]})
        with self.assertRaisesRegex(Exception, "must be a string or a number"):
            ctx.track("order", [1])

    def test_blobs(self):
        writer = BlobWriter(name="a.csv")
        csv.writer(writer).writerow(["ä", 1])
        writer.write(Blob.of(b"\xff"))
        blob = writer.finish()
        self.assertEqual(b"".join(blob.gzip().gunzip().chunks(2)), "ä,1\r\n".encode() + b"\xff")
        self.assertEqual(blob.slice(0, 4).text(), "ä,1")
        self.assertEqual(blob.hash(), lib.hash("sha256", blob.read()))
        self.assertIn(b'filename="a.csv"', Blob.multipart({"file": blob}).read())
        blob.release()
        self.fails("blob_not_found", blob.read)

    def test_containers(self):
        book = lib.xlsx.format({"A": ({"n": Decimal("1.5")} for _ in range(2)), "B": Blob.of("n\n7\n")}, columns=[{"name": "n", "type": "number"}])
        archive = lib.zip.create({"a/b.xlsx": book, "c.txt": "text"})
        self.assertEqual([e.name for e in lib.zip.entries(archive)], [b.name for b in lib.zip.extract(archive)])
        book = lib.zip.read(archive, "a/b.xlsx")
        self.assertEqual([lib.xlsx.rows(book, sheet=s["name"], typed=True) for s in lib.xlsx.sheets(book)], [[{"n": 1.5}] * 2, [{"n": 7}]])

    def test_eml(self):
        mail = lib.eml.parse(Blob.of("From: a@example.com\nContent-Disposition: attachment; filename=a.csv\n\n1,2"))
        self.assertEqual((mail.from_.address, mail.attachments[0].blob.read()), ("a@example.com", b"1,2"))
        self.fails("eml.invalid", lambda: lib.eml.parse(b"%PDF"))

    def test_pgp(self):
        message = lib.pgp.encrypt(Blob.of("a;b", name="a.csv"), to="us", sign="bank")
        opened = lib.pgp.decrypt(message, keys=["old", "us"], verify="bank")
        self.assertEqual((opened.blob.name, opened.blob.text(), opened.signer.key), ("a.csv", "a;b", "bank"))
        self.assertIsNone(lib.pgp.decrypt(message, keys="us").signer)
        self.fails("pgp_signature", lambda: lib.pgp.decrypt(message, keys="us", verify="other"))
        self.fails("invalid_arguments", lambda: lib.pgp.decrypt(message, keys="us", verify=[]))
        self.assertEqual(lib.pgp.verify(opened.blob, keys="us", signature=lib.pgp.sign(opened.blob, key="us")).signer.key, "us")
        ctx = FakeContext(message={"pgp": {"name": "a.csv", "signer": {"key": "bank", "fingerprint": "AB", "time": "2026-01-01T00:00:00Z"}}})
        self.assertEqual(ctx.message.pgp.signer.time.year, 2026)

    def test_library(self):
        for got, want in [
            (lib.xml.parse(lib.xml.format({"a": {"b": "1"}})), {"a": {"b": "1"}}),
            (lib.xml.xpath(b"<a>1</a>", "string(/a)"), "1"),
            (lib.csv.parse(lib.csv.format([{"a": 1}]), lazy_quotes=True), [{"a": "1"}]),
            (lib.json.canonical(lib.json.merge({"b": 1}, {"a": 2})), '{"a":2,"b":1}'),
            (lib.json.pointer({}, "/a", default=None), None),
            (lib.template.render("x"), "x"),
            (lib.date.add(NOON, days=1, zone="Europe/Berlin") - NOON, timedelta(hours=23)),
            (lib.date.diff(lib.date.start_of(NOON, "week", week_start="monday"), NOON, "days"), 5),
            (lib.date.parse(lib.date.format(NOON)), NOON),
            (lib.date.now().tzinfo, timezone.utc),
            (lib.date.zones("Europe/Berl"), ["Europe/Berlin"]),
            (lib.decimal.sum([lib.decimal.add(1, 2), lib.decimal.sub(1, 2), lib.decimal.mul(2, "1.5")]), 5),
            (lib.decimal.format(lib.decimal.round(lib.decimal.div(2, 3, 4), 2), point=","), "0,67"),
            (lib.decimal.cmp(1, 2), -1),
            (lib.base64.decode(lib.base64.encode(b"\xff")) + lib.hex.decode(lib.hex.encode("a")), b"\xffa"),
            (lib.hmac.verify("sha256", b"k", "d", lib.hmac.sign("sha256", "k", b"d")), True),
            (len(lib.random.uuid() + lib.random.token(2, "hex")), 40),
            (lib.url.decode(lib.url.encode("a b")) + lib.url.parse("http://h/")["host"], "a bh"),
            (lib.hl7.get(lib.hl7.parse(b"MSH|^~\\&|\xe9", charset="latin1"), "MSH-3"), "é"),
            (lib.hl7.bytes(lib.hl7.parse(b"MSH|^~\\&|\xe9||\n", "latin1")), b"MSH|^~\\&|\xe9||\n"),
            (lib.hl7.bytes(lib.hl7.set("MSH|^~\\&|||\n", "MSH-4", "a")), b"MSH|^~\\&||a|\n"),
            (lib.hl7.get("MSH|^~\\&\rOBX|a\rNTE\rOBX|b", "OBX[2]-1"), "b"),
            (lib.hl7.format(lib.hl7.ack({"segments": [{"MSH": {"10": "7"}}]}, "AE", "a|b")).split("\r")[1], "MSA|AE|7|a\\F\\b"),
            (lib.form.parse(lib.form.format({"a": 1})), {"a": "1"}),
        ]:
            self.assertEqual(got, want)

        @dataclass
        class Message:
            segments: list[object]
            layout: str | None = None

        @dataclass
        class Header:
            MSH: dict[str, str]

        typed = Message(**lib.hl7.parse("MSH|^~\\&\rPID|a||\r", exact=True))
        self.assertIs(lib.hl7.set(typed, "PID-1", "b"), typed)
        self.assertEqual(lib.hl7.bytes(typed), b"MSH|^~\\&\rPID|b||\r")
        with self.assertRaisesRegex(TypeError, "in place"):
            lib.hl7.set(Message([Header({})]), "MSH-3", "b")

    @unittest.skip("for the report")
    def test_skipped(self): ...

    def test_bad_subtest(self):
        with self.subTest(n=2):
            self.assertEqual(1, 2)  # subtest


def test_bad_assert():
    print("before")
    assert 1 + 1 == 3  # asserts


def test_bad_exit():
    os._exit(4)


def test_after_a_crash():
    assert call(echo, 1) == 1
