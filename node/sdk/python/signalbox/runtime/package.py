"""Imports the files of a deployed package."""

import importlib
import importlib.util
import os
import sys
from types import ModuleType
from typing import Any

from .adapter import Adapter, Declaration

Plan = dict[str, list[str]]
"""The files to import, by the module name of their adapter."""


class Package:
    """A package that the node has unpacked into a directory."""

    def __init__(self, root: str, manifest: dict[str, Any], node: str) -> None:
        self.root = root
        self.manifest = manifest
        """The package's name and settings."""
        self.node = node
        self.import_file = path if os.path.isfile(path := self.path(".import.json")) else ""
        """The file that `signalbox import zato` adds for its check, and that is never deployed."""
        self._roots: list[str] = []
        self._adapters: dict[str, Adapter] = {}
        for folder in ("src", "", "vendor"):
            self.add_root(folder)

    def path(self, file: str) -> str:
        return os.path.normpath(os.path.join(self.root, file))

    def add_root(self, folder: str) -> None:
        """Makes a folder's modules importable. They take precedence over installed libraries, but not over the standard library."""
        if os.path.isdir(path := self.path(folder)) and path not in sys.path:
            installed = (i for i, entry in enumerate(sys.path) if i > 0 and os.path.basename(entry) in ("site-packages", "dist-packages"))
            sys.path.insert(next(installed, len(sys.path)), path)
            self._roots.append(path)

    def adapter(self, name: str) -> Adapter:
        if name not in self._adapters:
            self._adapters[name] = importlib.import_module(name).ADAPTER(self)
        return self._adapters[name]

    def module(self, file: str) -> ModuleType:
        """Imports a file under the name that an import statement would use, or by its path if it has no such name."""
        path = self.path(file)
        root = next(root for root in self._roots if path.startswith(root + os.sep))
        parts = path[len(root) + 1 : -len(".py")].removesuffix(os.sep + "__init__").split(os.sep)
        if not any("." in part for part in parts) and self._resolves(parts[0], root):
            return importlib.import_module(".".join(parts))
        name = "_package_" + "_".join(parts).replace(".", "_")
        if name not in sys.modules:
            spec = importlib.util.spec_from_file_location(name, path)
            if spec is None or spec.loader is None:
                raise ImportError(f"cannot import {file}")
            sys.modules[name] = importlib.util.module_from_spec(spec)
            spec.loader.exec_module(sys.modules[name])
        return sys.modules[name]

    @staticmethod
    def _resolves(name: str, root: str) -> bool:
        try:
            spec = importlib.util.find_spec(name)
        except ValueError:
            return False
        own = os.path.join(root, name)
        return spec is not None and (spec.origin == own + ".py" or own in (spec.submodule_search_locations or ()))

    def load(self, plan: Plan) -> list[Declaration]:
        """Imports the planned files and returns their services."""
        for name in plan:
            self.adapter(name).prepare()
        modules = {name: {file: self.module(file) for file in files} for name, files in plan.items()}
        return [declaration for name in plan for declaration in self.adapter(name).discover(modules[name])]
