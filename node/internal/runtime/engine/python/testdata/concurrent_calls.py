import asyncio
import logging
import multiprocessing
import os
import threading
import time
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor

from signalbox import Blob, Context, ServiceError, service

log = logging.getLogger("threads")
shared = ThreadPoolExecutor(1)
released = threading.Event()


@service("meets")
def meets(ctx: Context, n: int) -> int:
    return ctx.host("meet", {"n": n})


@service("pool")
def pool(ctx: Context) -> list[int]:
    with ThreadPoolExecutor(2) as threads:
        others = [threads.submit(ctx.host, "meet", {"n": 1}), threads.submit(ctx.invoke, meets, 2)]
        own = ctx.host("meet", {"n": 3})
        return [*(other.result() for other in others), own]


@service("gathers")
async def gathers(ctx: Context) -> list[int]:
    return await asyncio.gather(*(asyncio.to_thread(ctx.host, "meet", {"n": n}) for n in (1, 2, 3)))


@service("many")
def many(ctx: Context) -> bool:
    with ThreadPoolExecutor(100) as threads:
        return list(threads.map(lambda n: Blob.of(str(n)).text(), range(300))) == [str(n) for n in range(300)]


@service("fails")
def fails(ctx: Context) -> None:
    shared.submit(ctx.host, "broken", {}).result()


@service("slow", timeout="1ms")
def slow(ctx: Context) -> None:
    time.sleep(0.02)
    ctx.remaining()


@service("survives")
def survives(ctx: Context) -> list[object]:
    return [shared.submit(ctx.invoke, slow).exception().code, shared.submit(ctx.invoke, many).result()]


@service("blocks")
def blocks(ctx: Context) -> None:
    print("thread got", shared.submit(ctx.host, "gate", {}).exception().code)


@service("logs")
def logs(ctx: Context) -> None:
    thread = threading.Thread(target=print, args=("thread of", ctx.cid))
    thread.start()
    thread.join()
    shared.submit(log.info, "task of %s", ctx.cid, extra={"order": 7, "level": "gold", "odd": object}).result()


@service("leaves")
def leaves(ctx: Context) -> None:
    def later():
        released.wait()
        try:
            ctx.remaining()
        except ServiceError as error:
            log.error("later %s", error.code)

    threading.Thread(target=later).start()


@service("releases")
def releases(ctx: Context) -> None:
    released.set()


def square(n):
    return n * n, os.getpid()


@service("processes")
def processes(ctx: Context, method: str | None) -> int:
    context = multiprocessing.get_context(method)
    with ProcessPoolExecutor(1, context) as children:
        result, pid = children.submit(square, 3).result()
    assert pid != os.getpid()
    return result


@service("manages")
def manages(ctx: Context) -> list[int]:
    with multiprocessing.Manager() as manager:
        return list(manager.list([1]))


@service("debugs")
def debugs(ctx: Context) -> int:
    breakpoint()  # pauses
    return 1


def parse(text):
    return int(text)  # parses


@service("wraps")
def wraps(ctx: Context) -> None:
    try:
        parse("x")
    except ValueError as error:
        raise RuntimeError("bad order") from error  # wraps
