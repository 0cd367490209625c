"""Reports what will not work in a Zato project, after its files have been imported."""

import ast
import json
import sys
from collections.abc import Iterator
from typing import Any

from ..runtime import faults
from ..runtime.adapter import Report
from ..runtime.package import Package
from . import attributes, config, needs, syntax
from .classes import Class, Hierarchy
from .probe import Finding, Probe
from .service import Service


class Review:
    """The checks of one package. Those that concern the host and base classes run only for an import."""

    def __init__(self, package: Package, trees: dict[str, ast.Module], report: Report) -> None:
        self._package, self._trees, self._report = package, trees, report
        self._hierarchy = Hierarchy(trees)
        modules = [module for module in list(sys.modules.values()) if hasattr(module, "__dict__")]
        self._modules = {faults.relative(vars(module).get("__file__")): module for module in modules}

    def _loaded(self, cls: Class) -> type | None:
        value = vars(self._modules[cls.file]).get(cls.node.name) if cls.file in self._modules else None
        return value if isinstance(value, type) else None

    def _services(self) -> list[Class]:
        """Returns the service classes, without those whose base only has the name of one."""
        return [cls for cls in self._hierarchy.services() if issubclass(self._loaded(cls) or Service, Service)]

    def user_config(self) -> config.Files | None:
        """Checks the INI files. For an import, it returns what the services will read."""
        if not self._package.import_file:
            return None
        files = config.Files(dict.fromkeys(self._package.manifest.get("user_config", ())))
        with open(self._package.import_file, encoding="utf-8") as source:
            for entry in json.load(source)["user_config"]:
                files[entry["name"]] = self._parse(entry["file"], entry["text"])
        return files

    def _parse(self, file: str, text: str) -> Any:
        def observe(line: int, missing: str, value: Any) -> None:
            if missing:
                self._report(file, line, *needs.variable(missing))
            for item in value if isinstance(value, list) else [value]:
                if finding := needs.path(item):
                    self._report(file, line, *finding)
                if reason := config.unresolved(item):
                    self._report(file, line, reason, "user_config")

        try:
            return config.parse_typed(text, file, observe)
        except config.ConfigError as error:
            self._report(file, error.line, error.reason, "user_config", error=True)
            return None

    def code(self, reached: set[str]) -> None:
        """Checks the files that services can run."""
        probe = Probe(self._hierarchy, self._package.manifest.get("zato"), self.user_config())
        found: set[tuple[str, int, Finding]] = set()
        for file in reached:
            tree = self._trees[file]
            found.update((file, line, (text, "api")) for line, text in syntax.unsupported(tree))
            found.update((file, *finding) for finding in (*probe.imports(tree), *probe.parameters(tree)))
            if self._package.import_file:
                found.update((file, *finding) for finding in needs.of(tree))
        found.update((file, line, (text, "api")) for file, line, text in attributes.unsupported(self._hierarchy) if file in reached)
        services = self._services()
        mixins = self._hierarchy.ancestry(*services)
        for cls in {*services, *(cls for cls in self._hierarchy.classes if cls.node.name in mixins)}:
            if cls.file in reached:
                found.update((cls.file, *finding) for finding in probe.members(cls, self._loaded(cls)))
        for file, line, (text, code) in sorted(found):
            self._report(file, line, text, code)

    def classes(self, outcomes: dict[tuple[str, str], str], failed: set[str]) -> None:
        """Names the classes that are not deployed. `outcomes` has the reason by file and class name, or "" for a deployed one."""
        fatal = not failed and "" not in outcomes.values()
        for cls, base in self._hierarchy.lost():
            text = f"the class {cls.node.name} is not deployed, because its base class {base} is not supported; derive it from Service"
            self._report(cls.file, cls.node.lineno, text, "lost_service", error=fatal)
        if not self._package.import_file:
            return
        for cls in self._services():
            nested = "it is not defined at the top level of its file"
            if cls.file not in failed and (reason := outcomes.get((cls.file, cls.node.name), nested)):
                self._report(cls.file, cls.node.lineno, f"the class {cls.node.name} is not deployed, because {reason}", "not_deployed")

    def presumed(self, failed: set[str]) -> Iterator[Class]:
        """Yields the probable services of the files that could not be imported."""
        for cls in self._hierarchy.services():
            if cls.file in failed and cls.node in self._trees[cls.file].body:
                inherited = {name for member in self._hierarchy.family(cls, subclasses=False) for name in member.attributes}
                if "name" in cls.attributes or any(name.partition("_")[0] == "handle" for name in inherited):
                    yield cls
