"""Reads `user_config` from the INI files in the package's user-conf folders."""

import os
import re
from functools import cache
from typing import Any

from .bunch import Bunch

_SECTION = re.compile(r"(\[+)([^\[\]]+)\]+\s*(?:#.*)?")
_ITEM = re.compile(r"""\s*(?:"([^"]*)"\s*|'([^']*)'\s*|([^,#]*))(,|#.*|$)""")


class ConfigError(ValueError):
    def __init__(self, file: str, line: int, reason: str) -> None:
        super().__init__(f"{file}:{line}: {reason}")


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


def parse(text: str, file: str) -> Bunch:
    """Parses INI with nested [[sections]], lists and triple-quoted values. All scalars are strings."""
    path: list[Any] = [Bunch()]
    lines = enumerate(text.splitlines(), 1)
    for number, line in lines:
        line = line.strip()
        if not line or line[0] in "#;":
            continue
        if section := _SECTION.fullmatch(line):
            depth = len(section[1])
            if depth > len(path) or not isinstance(inner := path[depth - 1].setdefault(section[2].strip(" \t\"'"), Bunch()), Bunch):
                raise ConfigError(file, number, "the section has no parent section, or has the name of a value")
            path[depth:] = [inner]
            continue
        key, equals, value = (part.strip() for part in line.partition("="))
        if not equals:
            raise ConfigError(file, number, "expected [section] or key = value")
        if (quote := value[:3]) not in ('"""', "'''"):
            path[-1][key.strip("\"'")] = _value(value)
            continue
        parts = [value[3:]]
        while quote not in parts[-1]:
            if (following := next(lines, None)) is None:
                raise ConfigError(file, number, "the triple quote is not closed")
            parts.append(following[1])
        path[-1][key.strip("\"'")] = "\n".join(parts).partition(quote)[0]
    top: Bunch = path[0]
    return top


class _Files(Bunch):
    def __missing__(self, name: str) -> Any:
        raise KeyError(f"user_config has no file {name}; the package's user-conf folders have: {', '.join(sorted(self)) or 'no files'}")

    def __getattr__(self, name: str) -> Any:
        try:
            return self[name]
        except KeyError as error:
            raise AttributeError(*error.args) from None


@cache
def load(root: str) -> Bunch:
    """Returns the files by their names without the extension."""
    files = _Files()
    for folder, _, names in sorted(os.walk(root)):
        if os.path.basename(folder) not in ("user-conf", "user_conf"):
            continue
        for name in sorted(names):
            if name.endswith((".conf", ".ini")):
                path = os.path.join(folder, name)
                with open(path, encoding="utf-8-sig", errors="replace") as source:
                    files[name.partition(".")[0]] = parse(source.read(), os.path.relpath(path, root))
    return files
