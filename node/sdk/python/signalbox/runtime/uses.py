"""Finds the services and connections that the code of a service names."""

import ast
from collections import defaultdict
from dataclasses import dataclass
from typing import Any

from .adapter import Adapter, Declaration


@dataclass(eq=False)
class _Unit:
    """A top-level statement."""

    file: str
    node: ast.stmt
    service: str = ""


def _defined(node: ast.stmt) -> list[str]:
    if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef):
        return [node.name]
    targets = node.targets if isinstance(node, ast.Assign) else [node.target] if isinstance(node, ast.AnnAssign) else []
    return [target.id for target in targets if isinstance(target, ast.Name)]


class Uses:
    """A service has the uses of its own definition and of the top-level definitions that this refers to by name."""

    def __init__(
        self, trees: dict[str, ast.Module], adapters: list[Adapter], services: list[Declaration], settings: dict[str, Any]
    ) -> None:
        self._adapters = adapters
        for adapter in adapters:
            adapter.analyze(trees)
        self._settings = settings
        self._by_name: dict[str, list[_Unit]] = defaultdict(list)
        self._imported: dict[str, set[str]] = {}
        self._by_service: dict[str, _Unit] = {}
        self._scanned: dict[_Unit, tuple[list[dict[str, Any]], list[_Unit]]] = {}
        units: dict[str, list[_Unit]] = {file: [_Unit(file, node) for node in tree.body] for file, tree in trees.items()}
        for file, tree in trees.items():
            self._imported[file] = {(n.asname or n.name).partition(".")[0] for n in ast.walk(tree) if isinstance(n, ast.alias)}
            for unit in units[file]:
                for name in _defined(unit.node):
                    self._by_name[name].append(unit)
        for d in services:
            if own := next((u for u in units.get(d.file, ()) if d.line <= (u.node.end_lineno or 0)), None):
                own.service = d.name
                self._by_service[d.name] = own

    def _resolve(self, file: str, node: ast.AST) -> list[_Unit]:
        if isinstance(node, ast.Name):
            found = self._by_name.get(node.id, [])
            return [u for u in found if u.file == file] or (found if node.id in self._imported[file] else [])
        if isinstance(node, ast.Attribute) and isinstance(node.value, ast.Name) and node.value.id in self._imported[file]:
            return [u for u in self._by_name.get(node.attr, []) if u.file != file]
        return []

    def _name(self, file: str, node: ast.expr) -> str:
        """Returns the string that an expression stands for, or "" if it is computed at run time."""
        value: Any = None
        if isinstance(node, ast.Constant):
            value = node.value
        elif isinstance(node, ast.Subscript) and getattr(node.value, "attr", "") == "settings" and isinstance(node.slice, ast.Constant):
            value = self._settings.get(str(node.slice.value))
        elif len(units := self._resolve(file, node)) == 1:
            assigned = getattr(units[0].node, "value", None)
            value = assigned.value if isinstance(assigned, ast.Constant) else units[0].service
        return value if isinstance(value, str) else ""

    def _scan(self, unit: _Unit) -> tuple[list[dict[str, Any]], list[_Unit]]:
        if unit not in self._scanned:
            nodes = list(ast.walk(unit.node))
            found = dict.fromkeys(use for node in nodes for adapter in self._adapters for use in adapter.uses(node))
            targets = {id(name) for _, name in found}  # an invoked service has its own uses
            self._scanned[unit] = (
                [
                    {"kind": k, "name": self._name(unit.file, n), "file": unit.file, "line": n.lineno, "column": n.col_offset + 1}
                    for k, n in found
                ],
                [other for node in nodes if id(node) not in targets for other in self._resolve(unit.file, node)],
            )
        return self._scanned[unit]

    def of(self, service: Declaration) -> list[dict[str, Any]]:
        pending = [self._by_service[service.name]] if service.name in self._by_service else []
        seen, uses = set(pending), []
        while pending:
            own, referenced = self._scan(pending.pop())
            uses += own
            pending += set(referenced) - seen
            seen.update(referenced)
        return sorted(uses, key=lambda use: (use["file"], use["line"], use["column"]))
