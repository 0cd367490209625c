"""Fails if modules of the given Python package import each other at run time, also inside functions."""

import ast
import graphlib
import sys
from collections.abc import Iterator
from importlib.util import resolve_name
from pathlib import Path


def imports(node: ast.AST, package: str) -> Iterator[str]:
    """Yields the absolute name of each imported module or member, except under TYPE_CHECKING."""
    if isinstance(node, ast.Import):
        yield from (alias.name for alias in node.names)
    elif isinstance(node, ast.ImportFrom):
        module = resolve_name("." * node.level + (node.module or ""), package)
        yield from (f"{module}.{alias.name}" for alias in node.names)
    elif isinstance(node, ast.If) and ast.unparse(node.test) == "TYPE_CHECKING":
        for statement in node.orelse:
            yield from imports(statement, package)
    else:
        for child in ast.iter_child_nodes(node):
            yield from imports(child, package)


def graph(root: Path) -> dict[str, list[str]]:
    """Returns the modules that each module below root imports."""
    found: dict[str, list[str]] = {}
    for file in sorted(root.rglob("*.py")):
        package = ".".join(file.parent.relative_to(root.parent).parts)
        found[f"{package}.{file.stem}".removesuffix(".__init__")] = list(imports(ast.parse(file.read_bytes()), package))
    return {module: [name if name in found else name.rpartition(".")[0] for name in names] for module, names in found.items()}


if __name__ == "__main__":
    try:
        graphlib.TopologicalSorter(graph(Path(sys.argv[1]))).prepare()
    except graphlib.CycleError as error:
        sys.exit(f"import cycle: {' -> '.join(reversed(error.args[1]))}; move the shared code into a module of its own")
