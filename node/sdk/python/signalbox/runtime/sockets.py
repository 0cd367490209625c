"""Detects whether a call may have reached another system without the node. See sockets.go."""

import errno
import functools
import socket
import sys
import threading
import weakref
from collections.abc import Callable
from contextlib import suppress
from importlib.machinery import ExtensionFileLoader
from typing import Any

if sys.platform != "win32":
    import resource

_NATIVE_CLIENTS = ("asyncio.windows_events",)
"""The modules of the standard library that use sockets in native code."""

_SENDING = ("send", "sendall", "sendto", "sendmsg", "sendfile", "write")

_UNREACHABLE = (errno.ECONNREFUSED, errno.EHOSTUNREACH, errno.ENETUNREACH)


class _Uses:
    """`last` is another object after each use of a socket."""

    last = object()


class _Native:
    """Native code can use sockets at any time once it is loaded, and this module cannot observe them."""

    loaded = False
    checked: frozenset[str] = frozenset()
    """The names of the modules that are known to be harmless."""


class _Thread(threading.local):
    """Other threads can work for any call, such as the sender of a shared client, so their uses count for all calls."""

    uses = _Uses()


_shared = _Thread.uses
_thread = _Thread()
_pairs: "weakref.WeakSet[socket.socket]" = weakref.WeakSet()
"""The sockets that lead back to this process, such as the one that wakes an event loop."""

Mark = tuple[object, object, int]


def adopt_thread() -> None:
    """Makes the uses on this thread count only for the calls that it runs."""
    _thread.uses = _Uses()


def mark() -> Mark:
    """Returns the state that `used_since` compares."""
    return _thread.uses.last, _shared.last, _children()


def used_since(before: Mark) -> bool:
    """Reports whether the call on this thread may have used a socket."""
    return mark() != before or _has_native_code()


def failed_to_connect(error: BaseException | None) -> bool:
    """Reports whether an error is that of a connection attempt, or a library's wrapper of one."""
    for _ in range(16):
        if error is None:
            break
        if isinstance(error, socket.gaierror) or hasattr(error, "_signalbox_connecting"):
            return True
        if isinstance(error, OSError) and error.errno is not None:
            return error.errno in _UNREACHABLE  # asyncio raises these itself
        error = error.__cause__ or error.__context__
    return False


def _has_native_code() -> bool:
    if not _Native.loaded:
        modules = sys.modules.copy()  # another thread may be importing
        if any(_is_native(name, modules[name]) for name in modules.keys() - _Native.checked):
            _Native.loaded = True
        else:
            _Native.checked = frozenset(modules)
    return _Native.loaded


def _is_native(name: str, module: object) -> bool:
    if name.partition(".")[0] in sys.stdlib_module_names:
        return name in _NATIVE_CLIENTS
    try:
        spec = object.__getattribute__(module, "__spec__")  # getattr would import a lazy module
    except AttributeError:
        return False
    return isinstance(getattr(spec, "loader", None), ExtensionFileLoader)


def _observe_ctypes() -> None:
    """Counts a library that is loaded with ctypes as native code."""
    import ctypes

    load = ctypes.CDLL.__init__

    @functools.wraps(load)
    def init(self: ctypes.CDLL, /, *args: Any, **kwargs: Any) -> None:
        load(self, *args, **kwargs)
        _Native.loaded = True

    ctypes.CDLL.__init__ = init  # type: ignore[method-assign, assignment]


def _children() -> int:
    """Returns a number that grows whenever a child process has ended. Its sockets cannot be observed."""
    if sys.platform == "win32":
        return 0
    return resource.getrusage(resource.RUSAGE_CHILDREN).ru_minflt


def _observe_sending(method: Callable[..., Any]) -> Callable[..., Any]:
    @functools.wraps(method)
    def send(self: socket.socket, /, *args: Any, **kwargs: Any) -> Any:
        if self not in _pairs:
            _thread.uses.last = object()
        return method(self, *args, **kwargs)

    return send


def _observe_class(cls: type[socket.socket]) -> None:
    """Observes the methods that a subclass overrides. ssl.SSLSocket does not call those of its base."""
    for name in _SENDING:
        if name in vars(cls):
            setattr(cls, name, _observe_sending(vars(cls)[name]))


def _init_subclass(cls: type[socket.socket], /, **options: Any) -> None:
    super(socket.socket, cls).__init_subclass__(**options)
    _observe_class(cls)


def _connect(self: socket.socket, address: Any, /) -> None:
    try:
        socket.SocketType.connect(self, address)
    except OSError as error:  # it has sent nothing
        vars(error)["_signalbox_connecting"] = True  # a timeout does not show when it occurred
        raise
    _thread.uses.last = object()


_socketpair = socket.socketpair


def _pair(*args: Any, **kwargs: Any) -> tuple[socket.socket, socket.socket]:
    ends = _socketpair(*args, **kwargs)
    _pairs.update(ends)
    return ends


def install() -> None:
    """Observes all sockets. Audit events would miss the data that is sent on an open connection."""
    for name in _SENDING:
        if hasattr(socket.socket, name):
            setattr(socket.socket, name, _observe_sending(getattr(socket.socket, name)))
    for cls in socket.socket.__subclasses__():
        _observe_class(cls)
    socket.socket.__init_subclass__ = classmethod(_init_subclass)  # type: ignore[method-assign, assignment]
    socket.socket.connect = _connect  # type: ignore[method-assign, assignment]
    socket.socketpair = _pair
    with suppress(ImportError):  # the interpreter was built without it
        _observe_ctypes()
