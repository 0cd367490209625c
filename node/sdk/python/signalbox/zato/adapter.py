"""The adapter for subclasses of zato.server.service.Service. It imports the API only for packages that use it."""

import json
import logging
from collections.abc import Iterable, Iterator
from types import ModuleType
from typing import TYPE_CHECKING

from ..runtime import faults
from ..runtime.adapter import Adapter, Declaration, Report
from ..runtime.call import Call
from .scope import Handoff, Scope

if TYPE_CHECKING:
    import ast

    from .dispatch import Runner


def _declaration(runner: "Runner", file: str, line: int) -> Declaration:
    def handle(call: Call, body: bytes) -> bytes:
        line, _, data = body.partition(b"\n")  # see request in zato.go
        head = json.loads(line)
        handoff = call.handoff if isinstance(call.handoff, Handoff) else None
        return runner.run(
            Scope(call.host, call.invoke, call.cid, call.channel, data, head.get("http"), head.get("unparsed") or {}, handoff)
        )

    return Declaration(runner.name, handle, file, line, runner.spec)


class Zato(Adapter):
    _warn: Report | None = None
    _lines: dict[tuple[str, str], int] | None = None

    def entries(self, trees: dict[str, "ast.Module"]) -> list[str]:
        from . import syntax

        return syntax.entries(trees)

    def ignores(self, file: str, trees: dict[str, "ast.Module"]) -> bool:
        from . import syntax

        with open(self.package.path(file), encoding="utf-8", errors="replace") as source:
            return syntax.is_script(file, source.read(), trees)

    def check(self, trees: dict[str, "ast.Module"], warn: Report) -> None:
        import ast

        from . import syntax

        self._warn = warn
        self._lines = {(file, n.name): n.lineno for file, tree in trees.items() for n in ast.walk(tree) if isinstance(n, ast.ClassDef)}
        for problem in syntax.unsupported(trees):
            warn(*problem)

    def uses(self, node: "ast.AST") -> Iterable[tuple[str, "ast.expr"]]:
        from . import syntax

        return syntax.uses(node)

    def prepare(self) -> None:
        from . import config, imports

        imports.install(self.package)
        config.load(faults.root)  # an invalid file stops the deployment

    def discover(self, modules: dict[str, ModuleType]) -> Iterable[Declaration]:
        from . import imports, service

        imports.add_builtins()
        found: dict[str, Declaration] = {}
        for file, module in modules.items():
            for runner, line in self._runners(file, module):
                if (earlier := found.get(runner.name)) and self._warn:
                    self._warn(file, line, f"this class replaces the service {runner.name} at {earlier.file}:{earlier.line}")
                found[runner.name], service.local[runner.name] = _declaration(runner, file, line), runner.cls
        return found.values()

    def _runners(self, file: str, module: ModuleType) -> Iterator[tuple["Runner", int]]:
        from .dispatch import OLD_HOOKS, Runner, overrides
        from .service import Service

        for cls in dict.fromkeys(value for value in list(vars(module).values()) if isinstance(value, type)):
            if not issubclass(cls, Service) or cls.__module__ != module.__name__:
                continue
            if not overrides(cls, "handle") and not any(name.startswith("handle_") for name in dir(cls)):
                continue  # a base class
            line = (self._lines or {}).get((file, cls.__name__), 1)
            try:
                runner = Runner(cls, self.package.manifest.get("zato"))
            except Exception as error:
                if cls.__subclasses__() and not isinstance(error, TypeError):
                    continue  # a base class whose get_name is abstract
                raise SyntaxError(f"{cls.__name__}: {error}", (self.package.path(file), line, 1, None)) from error
            ignored = [hook for hook in OLD_HOOKS if overrides(cls, hook)] + (["SimpleIO"] if hasattr(cls, "SimpleIO") else [])
            if ignored and runner.profile == "4.1" and self._warn:
                self._warn(file, line, f"the profile 4.1 ignores {', '.join(ignored)}; remove zato from signalbox.yaml, or set it to 3.2")
            logger = logging.getLogger(runner.name)
            if cls.before_add_to_store(logger):
                cls.after_add_to_store(logger)
                yield runner, line


ADAPTER = Zato
