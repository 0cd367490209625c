"""Restricts the process with Landlock. See landlock(7)."""

import os
import struct
import sys
from collections.abc import Iterator

_CREATE_RULESET, _ADD_RULE, _RESTRICT_SELF = 444, 445, 446
_PR_SET_NO_NEW_PRIVS = 38
_EXECUTE, _WRITE_FILE, _READ_FILE, _READ_DIR, _TRUNCATE = 1, 2, 4, 8, 1 << 14
_SCOPE_SIGNAL = 2

_SYSTEM = ("/usr", "/lib", "/lib64", "/bin", "/sbin", "/etc", "/etc/resolv.conf", "/proc", "/sys", "/nix/store")
_DEVICES = ("/dev/null", "/dev/zero", "/dev/random", "/dev/urandom", "/dev/shm")

_readable: list[str] = []
_writable: list[str] = []


def _within(path: str, trees: list[str]) -> bool:
    return any((path + os.sep).startswith(os.path.join(tree, "")) for tree in trees)


def is_readable(path: str) -> bool:
    """Reports whether the rules allow reading an absolute path, even if this system does not enforce them."""
    return _within(path, _readable)


def is_writable(path: str) -> bool:
    """Reports the same for writing."""
    return _within(path, _writable)


def _without(path: str, hidden: list[str]) -> Iterator[str]:
    """Yields the largest trees in `path` that contain nothing hidden. Landlock has no deny rules."""
    if path in hidden:
        return
    if not any(h.startswith(path.rstrip("/") + "/") for h in hidden):
        yield path
        return
    try:
        entries = [entry.path for entry in os.scandir(path) if not entry.is_symlink()]
    except OSError:
        return
    for entry in entries:
        yield from _without(entry, hidden)


def confine(writable: list[str], hidden: list[str]) -> str:
    """Allows reading the system and the interpreter, and writing to `writable`, except for `hidden` trees within them.

    It must run before any thread starts. It returns why the process is not confined, or "".
    """
    _readable[:] = [*_SYSTEM, sys.prefix, sys.base_prefix, sys.executable, *sys.path]
    _writable[:] = [*_DEVICES, *writable]
    if sys.platform != "linux":
        return "Landlock requires Linux"
    try:
        import ctypes
    except ImportError:
        return "the interpreter has no ctypes module"
    libc = ctypes.CDLL(None, use_errno=True)

    def call(*arguments: int | bytes) -> int:
        result = int(libc.syscall(*(ctypes.c_long(a) if isinstance(a, int) else a for a in arguments)))
        if result < 0:
            raise OSError(ctypes.get_errno(), "Landlock: " + os.strerror(ctypes.get_errno()))
        return result

    try:
        abi = call(_CREATE_RULESET, 0, 0, 1)
    except OSError as error:
        return str(error.strerror)
    everything = (1 << min(12 + abi, 15)) - 1  # ABI 2 adds REFER, and ABI 3 adds TRUNCATE
    attributes = struct.pack("=QQQ", everything, 0, _SCOPE_SIGNAL if abi >= 6 else 0)
    ruleset = call(_CREATE_RULESET, attributes, len(attributes), 0)
    hidden = [os.path.realpath(path) for path in hidden]
    for paths, access in ((_readable, _EXECUTE | _READ_FILE | _READ_DIR), (_writable, everything)):
        for tree in {tree for path in paths for tree in _without(os.path.realpath(path), hidden)}:
            try:
                fd = os.open(tree, os.O_PATH)
            except OSError:
                continue
            allowed = access if os.path.isdir(tree) else access & (_EXECUTE | _WRITE_FILE | _READ_FILE | _TRUNCATE)
            call(_ADD_RULE, ruleset, 1, struct.pack("=Qi", allowed, fd), 0)
            os.close(fd)
    libc.prctl(_PR_SET_NO_NEW_PRIVS, *(ctypes.c_ulong(n) for n in (1, 0, 0, 0)))
    call(_RESTRICT_SELF, ruleset, 0)
    os.close(ruleset)
    return ""
