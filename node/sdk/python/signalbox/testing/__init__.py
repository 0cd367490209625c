"""Fakes for the tests of services. Run the tests with `signalbox test` or pytest.

ctx = FakeContext(invoke={"fx.rate": lambda _: {"rate": "4.25"}})
assert call(accept, order, ctx).total == Decimal("39.80")
"""

from .clock import FakeClock
from .context import FakeContext, call
from .sqlite import Sqlite
from .workflows import run_workflow

__all__ = ["FakeClock", "FakeContext", "Sqlite", "call", "run_workflow"]
