"""Starts the worker and serves its control connection."""

import os
import sys
import threading
import traceback
from contextlib import suppress
from typing import Any

from .. import codec, host
from . import call, children, faults, output, side, sockets, threads
from .confine import confine
from .link import STACK, THREAD, Link
from .package import Package


def _serve(boot: dict[str, Any]) -> None:
    call.serve(Link(boot, threading.get_ident()))


def _control(boot: dict[str, Any], link: Link) -> None:
    """Starts threads and reports stacks. The process exits when the node closes the link."""
    try:
        while True:
            kind, head, _ = link.receive()
            if kind == THREAD:
                threading.Thread(target=_serve, args=(boot,), daemon=True).start()
            elif kind == STACK:
                frame = sys._current_frames().get(int(head))
                link.send(STACK, head, faults.stack(faults.places(traceback.walk_stack(frame)) if frame else []).encode())
                del frame
    except (OSError, EOFError):
        pass
    except BaseException as error:
        output.write_raw(faults.text(error))
    finally:
        os._exit(1)


def main() -> None:
    boot = codec.loads(sys.stdin.buffer.read())
    with suppress(OSError), open("/proc/self/oom_score_adj", "w") as score:
        score.write("1000")  # the kernel kills a worker before the node
    package = Package(boot["root"], boot["manifest"], boot["node"])
    faults.root = package.root + os.sep
    unconfined = confine(boot["writable"], boot["hidden"])
    host.in_worker = True
    side.boot.update(boot)
    output.install()
    threads.install()
    sockets.install()
    children.install()

    def inspect(_: call.Call, body: bytes) -> bytes:
        from .inspection import inspect

        return codec.dumps({**inspect(package, codec.loads(body)), "unconfined": unconfined})

    def load(_: call.Call, body: bytes) -> bytes:
        plan = codec.loads(body)
        call.services.update({d.name: d.handle for d in package.load(plan)})
        children.inherit(package, list(plan))
        call.save_context()
        return b"null"

    def test(_: call.Call, body: bytes) -> bytes:
        from .tests import command

        return codec.dumps(command(package, codec.loads(body)))

    call.commands.update(inspect=inspect, load=load, test=test)
    threading.Thread(target=_control, args=(boot, Link(boot, 0)), daemon=True).start()
    _serve(boot)  # the package loads on the main thread, which some libraries require
    threading.Event().wait()
