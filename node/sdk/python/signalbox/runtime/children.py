"""Prepares the multiprocessing module, so that every start method works in a worker."""

import os
import sys
from contextlib import suppress
from multiprocessing import current_process
from typing import Any

from .. import host
from . import faults
from .package import Package


def _config() -> dict[str, Any]:
    """Returns the settings that multiprocessing passes on to child processes. It has no public interface for them."""
    config: dict[str, Any] = vars(current_process())["_config"]
    return config


def install() -> None:
    """Gives multiprocessing a short name for TMPDIR, whose own path can exceed the limit of a Unix socket's."""
    if sys.platform == "linux":
        with suppress(OSError, KeyError):
            short = f"/proc/{os.getpid()}/fd/{os.open(os.environ['TMPDIR'], os.O_PATH)}"
            if os.path.samefile(short, os.environ["TMPDIR"]):
                _config()["tempdir"] = short


class _Imports:
    """Restores the package's import hooks when a new interpreter unpickles it, which precedes the process's target."""

    def __init__(self, package: Package, adapters: list[str]) -> None:
        self._arguments = (package.root, package.manifest, package.node, adapters)

    def __reduce__(self) -> tuple[Any, ...]:
        return _restore, self._arguments


def _restore(root: str, manifest: dict[str, Any], node: str, adapters: list[str]) -> _Imports:
    host.in_worker = True
    package = Package(root, manifest, node)
    faults.root = root + os.sep
    for name in adapters:
        package.adapter(name).prepare()
    return _Imports(package, adapters)


def inherit(package: Package, adapters: list[str]) -> None:
    """Lets the children of the spawn and forkserver methods import the package."""
    _config()["signalbox"] = _Imports(package, adapters)
