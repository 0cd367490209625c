import decimal
from contextvars import ContextVar
from dataclasses import dataclass
from decimal import Decimal
from typing import Any

from signalbox import service

decimal.getcontext().rounding = decimal.ROUND_HALF_UP
tenant = ContextVar("tenant")
tenant.set("imported")


@service("rounds")
def rounds(ctx):
    seen = [Decimal("1000.125").quantize(Decimal("0.01")), tenant.get()]
    decimal.getcontext().prec = 3
    tenant.set("leaked")
    return seen


@dataclass(frozen=True)
class Price:
    amount: Decimal
    rate: float | Decimal = 0.5
    parts: "dict[str, list[Price | None]] | None" = None


@service("price")
def price(ctx, how: str = "float") -> Price:
    if how == "float":
        return Price(19.9, parts={"a": [Price(0), None]})
    loop: list[Any] = []
    loop.append(loop)
    return Price({"nan": float("nan"), "object": object(), "generator": (n for n in ()), "loop": loop, "text": "much"}[how])


@dataclass
class Span:
    days: int

    def __post_init__(self):
        if self.days < 0:
            raise ValueError("days must not be negative")


@service("spans")
def spans(ctx, given: list[Span] = [Span(5)]) -> int:
    return given[0].days
