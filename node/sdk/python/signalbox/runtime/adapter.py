"""The interface between the worker and an API for writing services."""

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from types import ModuleType
from typing import TYPE_CHECKING, Any, Protocol

from .call import Handler

if TYPE_CHECKING:
    import ast

    from .package import Package

ADAPTERS = ("signalbox.runtime.native", "signalbox.zato.adapter")
"""The modules that define a subclass of Adapter named ADAPTER. A serving worker imports only those that its package uses."""


class Report(Protocol):
    def __call__(self, file: str, line: int, text: str, code: str = "", *, error: bool = False) -> None:
        """Receives a warning or an error about a file of the package. See api.BuildMessage for the codes."""


@dataclass
class Declaration:
    """One service."""

    name: str
    handle: Handler
    file: str
    line: int
    spec: Callable[[], dict[str, Any]]
    """Returns the other fields of `declaration` in inspect.go. An exception is reported at the service's line."""


class Adapter:
    """Finds the services of one API in a package."""

    def __init__(self, package: "Package") -> None:
        self.package = package

    def entries(self, trees: dict[str, "ast.Module"]) -> list[str]:
        """Selects the files to import. `trees` has all Python files except tests and vendored code."""
        raise NotImplementedError

    def ignores(self, file: str, trees: dict[str, "ast.Module"]) -> bool:
        """Reports whether the package can be deployed although this file cannot be parsed."""
        return False

    def prepare(self) -> None:
        """Runs before any file is imported, if the adapter has entries."""

    def discover(self, modules: dict[str, ModuleType]) -> Iterable[Declaration]:
        """Returns the services after the entries have been imported."""
        raise NotImplementedError

    def check(self, trees: dict[str, "ast.Module"], warn: Report) -> None:
        """Starts an inspection, before any file is imported."""

    def review(self, trees: dict[str, "ast.Module"], reached: set[str], failed: set[str], warn: Report) -> Iterable[Declaration]:
        """Checks the files that services can reach. It returns the presumed services of the entries that failed to import."""
        return ()

    def analyze(self, trees: dict[str, "ast.Module"]) -> None:
        """Receives all files of the package before the first call of uses."""

    def uses(self, node: "ast.AST") -> Iterable[tuple[str, "ast.expr"]]:
        """Returns the kind and the name expression of each service or connection that a node refers to."""
        return ()
