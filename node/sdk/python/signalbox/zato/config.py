"""Provides `user_config` from INI files.

Imports and deployments store them as encrypted definitions, whose values get Zato's types. Files in the
user-conf folders of a stored package have string values. Tests read those files as an import would.
"""

import ast
import logging
import os
import re
import warnings
from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import cache
from typing import Any

from .bunch import Bunch, bunchify

_SECTION = re.compile(r"(\[+)([^\[\]]+)\]+\s*(?:#.*)?")
_ITEM = re.compile(r"""\s*(?:"([^"]*)"\s*|'([^']*)'\s*|([^,#]*))(,|#.*|$)""")
_VARIABLE = re.compile(r"\$([^\s$#]+)\s*(?:#.*)?")
_REFERENCE = re.compile(r"%\(([^()]{1,200})\)s")
_BOOLEANS = {"true": True, "yes": True, "on": True, "false": False, "no": False, "off": False}

profile = "4.1"
"""The profile that converts values. It is the same for all services of a package, because they share the files."""

declared_profile: str | None = None
"""The profile in signalbox.yaml."""

version: str | None = None
"""The node's version of `_stored`. It is None in tests."""
_stored: dict[str, tuple[str, str]] = {}  # the text and the definition, by file name

Observer = Callable[[int, str, Any], None]
"""Receives the line of each entry, the name of its environment variable if that is missing, and its value."""


class ConfigError(ValueError):
    def __init__(self, file: str, line: int, reason: str) -> None:
        super().__init__(f"{file}:{line}: {reason}")
        self.line, self.reason = line, reason


def _value(text: str) -> str | list[str]:
    """Returns a string, or a list if the text has commas outside quotes. # starts a comment."""
    items, position, listed = [], 0, False
    while match := _ITEM.match(text, position):
        quoted = match[1] if match[2] is None else match[2]
        item = match[3].strip() if quoted is None else quoted
        listed = listed or match[4] == ","
        if item or quoted is not None or not listed:
            items.append(item)
        if match[4] != ",":
            break
        position = match.end()
    return items if listed else items[0]


def _literal(value: Any) -> Any:
    if isinstance(value, str):
        with suppress(Exception), warnings.catch_warnings():
            warnings.simplefilter("ignore")
            return bunchify(ast.literal_eval(value))
    return value


def _simple(value: Any) -> Any:
    """Converts what 4.1 accepts in addition to literals: list items, words for booleans, and leading zeros."""
    if isinstance(value, list):
        return [_simple(item) if isinstance(item, str) else item for item in value]
    if not isinstance(value, str):
        return value
    with suppress(ValueError):
        return int(value)
    return _BOOLEANS[value.lower()] if value.lower() in _BOOLEANS else _literal(value)


def _interpolated(value: Any, sections: list[Bunch], depth: int = 0) -> Any:
    """Replaces %(key)s with a value of the innermost section, or DEFAULT subsection, that has the key."""

    def replace(match: re.Match[str]) -> str:
        for section in reversed(sections):
            for source in (section, section.get("DEFAULT")):
                if isinstance(source, dict) and isinstance(found := source.get(match[1]), str | int | float):
                    return str(_interpolated(found, sections, depth + 1))
        return match[0]

    if isinstance(value, list):
        return [_interpolated(item, sections) for item in value]
    return _REFERENCE.sub(replace, value, count=8) if isinstance(value, str) and depth < 3 else value


def unresolved(value: Any) -> str:
    """Describes the reference that a parsed value still has, if any. It never quotes the value, which may be a password."""
    if isinstance(value, str) and value.startswith("zato+secret://"):
        return "zato+secret:// is not resolved, so services receive that text; replace it with the secret, or with $NAME"
    if isinstance(value, str) and _REFERENCE.search(value):
        return "a %(key)s in the value is not resolved, so services receive that text; define the key in this or an enclosing section"
    return ""


def _entries(text: str, file: str, top: Bunch) -> Iterator[tuple[int, list[Bunch], str, str, bool]]:
    """Adds the sections to `top`. It yields each entry's line, sections, key and text, and whether that had triple quotes."""
    path = [top]
    lines = enumerate(text.splitlines(), 1)
    for number, line in lines:
        line = line.strip()
        if not line or line[0] in "#;":
            continue
        if section := _SECTION.fullmatch(line):
            depth = len(section[1])
            if depth > len(path) or not isinstance(inner := path[depth - 1].setdefault(section[2].strip(" \t\"'"), Bunch()), Bunch):
                raise ConfigError(file, number, "the section has no parent section, or has the name of a value")
            path = [*path[:depth], inner]
            continue
        key, equals, value = (part.strip() for part in line.partition("="))
        if not equals:
            raise ConfigError(file, number, "expected [section] or key = value")
        if (quote := value[:3]) not in ('"""', "'''"):
            yield number, path, key.strip("\"'"), value, False
            continue
        parts = [value[3:]]
        while quote not in parts[-1]:
            if (following := next(lines, None)) is None:
                raise ConfigError(file, number, "the triple quote is not closed")
            parts.append(following[1])
        yield number, path, key.strip("\"'"), "\n".join(parts).partition(quote)[0], True


def parse(text: str, file: str) -> Bunch:
    """Parses INI with nested [[sections]], lists and triple-quoted values. All scalars are strings."""
    top = Bunch()
    for _, path, key, value, verbatim in _entries(text, file, top):
        path[-1][key] = value if verbatim else _value(value)
    return top


def parse_typed(text: str, file: str, observe: Observer | None = None) -> Bunch:
    """Parses INI as Zato does, with Python literals and $NAME. A variable that is not set stays as it is written."""
    top, entries = Bunch(), []
    for line, path, key, value, verbatim in _entries(text, file, top):
        missing = ""
        if not verbatim and (variable := _VARIABLE.fullmatch(value)):
            name = variable[1].upper() if profile == "3.0" else variable[1]
            value, missing = os.environ.get(name, value), name if name.isidentifier() and name not in os.environ else ""
        path[-1][key] = _literal(value if verbatim else _value(value))
        entries.append((line, path, key, missing))
    for line, path, key, missing in entries:
        converted = _interpolated(path[-1][key], path)
        path[-1][key] = _simple(converted) if profile == "4.1" else converted
        if observe:
            observe(line, missing, path[-1][key])
        elif missing:
            reason = "the value names an environment variable that is not set, or that python_env does not list"
            if profile == "3.0":
                raise ConfigError(file, line, reason)
            logging.getLogger("user_config").warning("%s:%d: %s", file, line, reason)  # the name may be a password that starts with $
    return top


class Files(Bunch):
    """The parsed files by name."""

    def __missing__(self, name: str) -> Any:
        raise KeyError(f"user_config has no file {name}; the package has: {', '.join(sorted(self)) or 'no files'}")

    def __getattr__(self, name: str) -> Any:
        try:
            return self[name]
        except KeyError as error:
            raise AttributeError(*error.args) from None


def packaged(root: str) -> Iterator[tuple[str, str, str]]:
    """Yields the name, path and text of each file in the package's user-conf folders."""
    for folder, _, names in sorted(os.walk(root)):
        if os.path.basename(folder) not in ("user-conf", "user_conf"):
            continue
        for name in sorted(names):
            if name.endswith((".conf", ".ini")):
                path = os.path.join(folder, name)
                with open(path, encoding="utf-8-sig", errors="replace") as source:
                    yield name.partition(".")[0], os.path.relpath(path, root).replace(os.sep, "/"), source.read()


def store(new_version: str, files: dict[str, str], definitions: dict[str, str]) -> None:
    """Replaces the text of the package's definitions. `definitions` has their names by file name."""
    global version, _stored
    _stored = {name: (text, "userconfig/" + definitions[name]) for name, text in files.items()}
    version = new_version  # last, because it selects the cached result


@cache
def _in_tests(root: str, profile: str) -> Files:
    return Files((name, parse_typed(text, path)) for name, path, text in packaged(root))


_loaded: tuple[str | None, Files] = (None, Files())


def load(root: str) -> Bunch:
    """Returns the files by their names without the extension. A definition replaces a packaged file of the same name."""
    global _loaded
    if (current := version) is None:
        return _in_tests(root, profile)
    if (result := _loaded)[0] != current:
        files = Files((name, parse(text, path)) for name, path, text in packaged(root))
        files.update((name, parse_typed(text, definition)) for name, (text, definition) in _stored.items())
        result = _loaded = current, files
    return result[1]
