"""Tests in the style of pytest. Those whose names start with test_bad must fail."""

import decimal
import unittest
from datetime import datetime
from decimal import Decimal
from unittest import mock

from conversions import Price, price, rounds
from signalbox.operations import FileInfo
from signalbox.testing import FakeContext, call

raises = unittest.TestCase().assertRaisesRegex


class TestPlain:
    def setup_method(self):
        self.want = [Decimal("1000.13"), "imported"]

    def test_changes_the_context(self):
        decimal.getcontext().prec = 2

    def test_starts_from_the_imported_context(self):
        assert call(rounds) == call(rounds) == self.want

    @mock.patch("os.getcwd")
    def test_patched(self, getcwd): ...

    def test_bad_method(self):
        assert not self.want  # plain


class Generates(unittest.TestCase):
    def test_bad_yield(self):
        yield


def test_bad_generator():
    yield


def test_bad_fixture(tmp_path): ...


def test_bad_output():
    call(price, "text")


def test_output():
    assert call(price).amount == Decimal("19.9")
    raises(Exception, "invalid_output.*/amount: NaN", call, price, "nan")


def test_file_fakes():
    def write(path, data):
        return FileInfo(name=path, path=path, size=len(data), modified=datetime.now(), folder=False)

    out = FakeContext(conn={"file": {"out": {"write": write, "move": lambda path, to: None}}}).conn.file("out")
    assert out.write("a", data=b"\xff").size == 1
    raises(TypeError, "data must be bytes, not str", out.write, "a", data="abcd")
    raises(AssertionError, "fake for move of the file connection out must return FileInfo", out.move, "a", "b")


def test_sql_messages():
    db = FakeContext(conn={"sql": {"erp": lambda sql, params: [{"amount": "1"}, {"amount": None}]}}).conn.sql("erp")
    raises(TypeError, "must be a dict, not tuple: write :name", db.one, "select ?", (1,))
    raises(ValueError, r'row 2 does not match Price: the column amount is NULL; add "\| None"', db.query, "select", into=Price)
