import ctypes
import os
import re
import subprocess
import sys
import tempfile

from signalbox import Context, ServiceError, service


@service("pid")
def pid(ctx: Context) -> int:
    return os.getpid()


@service("waits")
def waits(ctx: Context) -> int:
    ctx.host("gate", {})
    return os.getpid()


@service("retries")
def retries(ctx: Context) -> None:
    for _ in range(2):
        try:
            ctx.host("gate", {})
        except ServiceError as error:
            print("gave up:", error.code)


@service("loop", timeout="2s")
def loop(ctx: Context) -> None:
    while True: pass  # loops


@service("regex", timeout="1s")
def regex(ctx: Context) -> None:
    re.match(r"(a+)+$", "a" * 64 + "b")


@service("bomb")
def bomb(ctx: Context) -> None:
    held = [b"x" * (1 << 20) for _ in range(200)]
    ctx.host("gate", {"held": len(held)})


@service("exit")
def exit(ctx: Context) -> None:
    os._exit(3)


@service("crash")
def crash(ctx: Context) -> None:
    # On Windows, ctypes turns the invalid access into an exception.
    os.abort() if os.name == "nt" else ctypes.string_at(0)  # crashes


@service("child")
def child(ctx: Context) -> int:
    return subprocess.Popen([sys.executable, "-c", "import time; time.sleep(600)"]).pid


@service("environment")
def environment(ctx: Context) -> list[str]:
    return sorted(os.environ)


@service("touch")
def touch(ctx: Context, path: str) -> str:
    try:
        with open(path or os.path.join(tempfile.gettempdir(), "new"), "a+"):
            return "allowed"
    except PermissionError:
        return "denied"
