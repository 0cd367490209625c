import asyncio
import logging
import os
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from datetime import date, datetime
from decimal import Decimal
from enum import Enum
from typing import Annotated, Any, Literal

from signalbox import Context, Field, ServiceError, service


class Unit(Enum):
    PIECE = "piece"
    BOX = "box"


@dataclass
class Line:
    price: Annotated[Decimal, Field(scale=2)]
    quantity: Annotated[int, Field(minimum=1)] = 1
    unit: Unit = Unit.PIECE
    parts: "list[Line]" = field(default_factory=list)


@dataclass
class Order:
    lines: list[Line]
    at: datetime
    due: date | None = None
    discount: Decimal | None = None
    from_: Literal["web", "shop"] = "web"


@service("echo")
def echo(ctx: Context, value: Any) -> Any:
    return value


@service("order", timeout="1m")
def order(ctx: Context, value: Order) -> Order:
    """Doubles the first price.

    More text."""
    assert isinstance(value.at, datetime) and isinstance(value.lines[0].unit, Unit)
    value.lines[0].price *= 2
    return value


@service("awaits")
async def awaits(ctx: Context) -> list[Any]:
    return list(await asyncio.gather(asyncio.to_thread(ctx.invoke, "echo", 1), asyncio.to_thread(ctx.invoke, "echo", 2)))


@service("threads")
def threads(ctx: Context) -> int:
    with ThreadPoolExecutor(4) as pool:
        return sum(pool.map(lambda n: ctx.invoke("echo", n), range(100)))


def divide(n: int) -> float:
    return 1 / n  # divides


@service("fails")
def fails(ctx: Context, how: str) -> Any:
    if how == "own":
        raise ServiceError("order.unknown", "no such order", 404, {"id": 7})
    if how == "exit":
        sys.exit(3)  # exits
    if how == "recursion":
        return fails(ctx, how)
    if how == "object":
        return object()
    if how == "nan":
        return float("nan")
    if how == "huge":
        return "x" * (65 << 20)
    if how == "operation":
        return ctx.host("broken", {})  # operates
    return divide(0)


@service("where")
def where(ctx: Context) -> list[int]:
    return [os.getpid(), threading.get_ident()]


@service("nests")
def nests(ctx: Context, depth: int) -> bool:
    return ctx.invoke(where) == where(ctx) and (depth == 0 or ctx.invoke(nests, depth - 1))


@service("fans")
def fans(ctx: Context) -> list[Any]:
    return [r.value if r.ok else r.error.code for r in ctx.parallel([(echo, 1), ("fails", "own"), (nests, 1)])]


@service("slow", timeout="1ms")
def slow(ctx: Context) -> None:
    time.sleep(0.02)
    try:
        ctx.invoke(slow)
    except ServiceError:
        ctx.remaining()


@service("survives")
def survives(ctx: Context) -> list[Any]:
    try:
        ctx.invoke(slow)
    except ServiceError as error:
        return [error.code, ctx.invoke(echo, "next")]
    return []


@service("logs")
def logs(ctx: Context) -> None:
    print("printed", 1)
    logging.getLogger("orders").warning("logged %d", 2)
    ctx.log.info("structured", total=Decimal("1.50"), odd=object)
    print("incomplete", end="")


@service("context")
def context(ctx: Context) -> Any:
    return [ctx.cid, ctx.service, ctx.channel, ctx.settings, ctx.user.name, ctx.http.query_all, ctx.job.planned.year, ctx.message]
