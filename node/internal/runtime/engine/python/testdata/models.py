"""Valid for pydantic 1 and 2."""

from dataclasses import dataclass
from datetime import datetime
from decimal import Decimal
from enum import Enum
from typing import Any, Literal, Optional

import numpy
from pydantic import VERSION, BaseModel, Field, SecretStr, constr

from signalbox import Context, service

if VERSION.startswith("1."):
    from pydantic import validator as field_validator

    Code = constr(regex=r"^(?!x)\w+$")
else:
    from pydantic import field_validator

    Code = constr(pattern=r"^[^x]\w+$")


class Unit(str, Enum):
    BOX = "box"


class Line(BaseModel):
    price: Decimal
    quantity: int = Field(1, gt=0)
    unit: Unit = Unit.BOX
    parts: "list[Line]" = []

    @field_validator("price")
    def is_positive(cls, value):
        if value <= 0:
            raise ValueError("must be positive")
        return value


if VERSION.startswith("1."):
    Line.update_forward_refs()


class Order(BaseModel):
    code: Code = Field(alias="orderCode")
    lines: list[Line]
    at: Optional[datetime] = None
    notes: list[Optional[str]] = []
    size: Optional[tuple[int, int]] = None
    kind: Literal["web", "shop"] = "web"


@dataclass
class Batch:
    orders: list[Order]
    extra: Line | None = None


@service("order")
def order(ctx: Context, value: Order) -> Order:
    value.lines[0].price *= 2
    return value


@service("line")
def line(ctx: Context, value: Line) -> list[str]:
    return sorted(value.__fields_set__ if VERSION.startswith("1.") else value.model_fields_set)


@service("batch")
def batch(ctx: Context, value: Batch) -> Any:
    return {"first": ctx.invoke(order, value.orders[0]).code, "extra": value.extra is None}


if VERSION.startswith("1."):

    class Count(BaseModel):
        n: int = Field(gt=0)

else:
    from pydantic import PositiveInt

    @dataclass
    class Count:
        n: PositiveInt


@service("count")
def count(ctx: Context, value: Count) -> int:
    return value.n


@dataclass
class Total:
    amount: Decimal


@service("total")
def total(ctx: Context) -> Total:
    return Total(numpy.arange(4).sum())


class Login(BaseModel):
    password: SecretStr


@service("login")
def login(ctx: Context, value: Login) -> Login:
    ctx.log.info("login", value=value)
    return value


@service("length")
def length(ctx: Context, value: Login) -> int:
    return len(value.password.get_secret_value())


@service("secret")
def secret(ctx: Context, how: str) -> Any:
    value, plain = Login(password="abc"), {"password": "abc"}
    if how == "plain":
        return ctx.invoke(length, plain)
    return ctx.invoke(length, value) if how == "model" else ctx.invoke(login, plain)


@service("arrays")
def arrays(ctx: Context, bad: str = "") -> Any:
    if bad:
        return {"value": {"nan": numpy.float32("nan"), "delta": numpy.timedelta64(1, "ns")}[bad]}
    times = numpy.array(["2026-01-02T03:04:05"], "datetime64[ns]")
    return [numpy.uint64(2**63), numpy.float32(0.1), numpy.bool_(True), numpy.eye(2, dtype=int), numpy.float32([0.1]), times, numpy.array(5)]
