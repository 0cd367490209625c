"""`self.out.ldap`: the common methods of an ldap3 connection."""

import json
import re
import sys
from collections.abc import Iterator, Mapping
from typing import Any

from ..errors import ServiceError
from ..operations import LdapChange, LdapConnection, LdapEntry
from . import values
from .lookup import ping
from .scope import Scope
from .unsupported import Partial, fail

_SCOPES: dict[str, Any] = {"SUBTREE": "sub", "LEVEL": "one", "BASE": "base"}
_CHANGES = {"MODIFY_ADD": "add", "MODIFY_DELETE": "delete", "MODIFY_REPLACE": "replace", 0: "add", 1: "delete", 2: "replace"}


def _listed(value: Any) -> list[Any]:
    items = value if isinstance(value, list | tuple | set) else [value]
    return [str(item).upper() if isinstance(item, bool) else item for item in items]


def _error(code: Any, message: str, otherwise: Exception) -> Exception:
    """Returns the exception of ldap3 for a result code, if the project has imported that library."""
    exceptions = sys.modules.get("ldap3.core.exceptions")
    return exceptions.LDAPOperationResult(result=code, message=message) if exceptions and code else otherwise


class Attribute:
    def __init__(self, key: str, items: list[Any]) -> None:
        self.key, self.values = key, items
        self.raw_values = [item.encode() if isinstance(item, str) else item for item in items]
        self.value = items[0] if len(items) == 1 else items or None

    def __iter__(self) -> Iterator[Any]:
        return iter(self.values)

    def __len__(self) -> int:
        return len(self.values)

    def __getitem__(self, index: int) -> Any:
        return self.values[index]

    def __eq__(self, other: object) -> bool:
        return bool(self.value == getattr(other, "value", other))

    def __str__(self) -> str:
        return str(self.values[0] if len(self.values) == 1 else self.values)

    __repr__ = __str__


class _Attributes(dict[str, list[Any]]):
    """Values by attribute name, in any case."""

    def _key(self, name: object) -> str:
        return next((key for key in self if key.lower() == str(name).lower()), str(name))

    def __getitem__(self, name: str) -> list[Any]:
        return super().__getitem__(self._key(name))

    def __contains__(self, name: object) -> bool:
        return super().__contains__(self._key(name))

    def get(self, name: str, default: Any = None) -> Any:
        return super().get(self._key(name), default)


class Entry:
    def __init__(self, entry: LdapEntry, requested: list[str]) -> None:
        self.entry_dn = entry.dn
        self.entry_attributes_as_dict = found = _Attributes({**entry.attributes, **entry.binary})
        found.update({name: [] for name in requested if name not in found and name not in ("*", "+", "1.1")})
        self.entry_attributes = list(found)

    def __getitem__(self, name: str) -> Attribute:
        return Attribute(name, self.entry_attributes_as_dict[name])

    def __getattr__(self, name: str) -> Attribute:
        if name.startswith("_") or name not in self:
            raise AttributeError(f"the LDAP entry has no attribute {name}")
        return self[name]

    def __contains__(self, name: str) -> bool:
        return name in self.entry_attributes_as_dict

    def __iter__(self) -> Iterator[Attribute]:
        return (self[name] for name in self.entry_attributes)

    def __repr__(self) -> str:
        return f"DN: {self.entry_dn}"

    def entry_to_json(self, indent: int = 4, sort: bool = True) -> str:
        return values.dumps({"attributes": self.entry_attributes_as_dict, "dn": self.entry_dn}, indent=indent, sort_keys=sort)


class LDAP(Partial):
    """Stands for Zato's connection, its pool and its client."""

    _label = "self.out.ldap[…]"

    def __init__(self, scope: Scope, name: str) -> None:
        self._scope, self._directory, self.name, self.conn = scope, LdapConnection(scope.run, name), name, self
        self.entries: list[Entry] = []
        self.result: dict[str, Any] | None = None

    def client(self, *_: Any, **__: Any) -> "LDAP":
        """Returns a connection with results of its own."""
        return LDAP(self._scope, self.name)

    get = client

    def __enter__(self) -> "LDAP":
        return self

    def __exit__(self, *_: Any) -> None:
        return None

    def ping(self) -> None:
        ping(self._scope, self.name)

    def _run(self, method: str, *args: Any, **options: Any) -> Any:
        self.entries, self.result = [], None
        try:
            result = getattr(self._directory, method)(*args, **options)
        except ServiceError as error:
            raise _error(error.details.get("result") if isinstance(error.details, dict) else None, error.message, error) from None
        self.result = {"result": 0, "description": "success", "dn": "", "message": "", "referrals": None}
        return result

    def check_credentials(self, user_data: str, secret: str, raise_on_error: bool = True) -> bool:
        valid = self._run("authenticate", secret, dn=user_data) is not None
        if raise_on_error and not valid:
            raise _error(49, "invalid credentials", PermissionError(f"{self.name} rejected the user name or password"))
        return valid

    def search(
        self,
        search_base: str,
        search_filter: str,
        search_scope: str = "SUBTREE",
        *,
        attributes: Any = None,
        size_limit: int = 0,
        **more: Any,
    ) -> bool:
        """Returns all pages at once."""
        for name in more.keys() - {"paged_size", "time_limit", "get_operational_attributes"}:
            fail("the LDAP search option " + name)
        wanted = (_listed(attributes) if attributes else []) + (["+"] if more.get("get_operational_attributes") else [])
        # The node would read a colon in a value as the start of a parameter.
        literal = re.sub(r"=[^()]*", lambda match: match[0].replace(":", r"\3a"), search_filter)
        found = self._run("search", literal, base=search_base, scope=_SCOPES[search_scope], attributes=wanted or ["1.1"])
        self.entries = [Entry(entry, wanted) for entry in found.entries[: size_limit or None]]
        return bool(self.entries)

    @property
    def response(self) -> list[dict[str, Any]]:
        return [
            {
                "type": "searchResEntry",
                "dn": entry.entry_dn,
                "attributes": entry.entry_attributes_as_dict,
                "raw_attributes": _Attributes({one.key: one.raw_values for one in entry}),
            }
            for entry in self.entries
        ]

    def response_to_json(self, indent: int = 4, sort: bool = True) -> str:
        return json.dumps({"entries": [json.loads(entry.entry_to_json()) for entry in self.entries]}, indent=indent, sort_keys=sort)

    def add(self, dn: str, object_class: Any = None, attributes: Mapping[str, Any] | None = None) -> bool:
        named = _Attributes({name: _listed(value) for name, value in (attributes or {}).items()})
        named[named._key("objectClass")] = list(dict.fromkeys([*_listed(object_class or []), *named.get("objectClass", [])]))
        self._run("add", dn, named)
        return True

    def modify(self, dn: str, changes: Mapping[str, Any]) -> bool:
        steps = [(name, *step) for name, one in changes.items() for step in (one if isinstance(one[0], list | tuple) else [one])]
        listed = [
            LdapChange(op=_CHANGES.get(op) or fail(f"the LDAP change {op}"), attribute=name, values=_listed(v)) for name, op, v in steps
        ]
        self._run("modify", dn, listed)
        return True

    def modify_dn(self, dn: str, relative_dn: str, delete_old_dn: bool = True, new_superior: str | None = None) -> bool:
        if not delete_old_dn:
            fail("modify_dn with delete_old_dn=False")
        parent = new_superior or re.sub(r"^(?:\\.|[^\\,])*,?", "", dn)
        self._run("rename", dn, f"{relative_dn},{parent}" if parent else relative_dn)
        return True

    def delete(self, dn: str) -> bool:
        if not self._run("delete", dn):
            raise _error(32, "no such object", LookupError(f"{dn} does not exist on {self.name}"))
        return True

    def bind(self) -> bool:
        """Does nothing, because the node logs in and pools the connections."""
        return True

    unbind = bind
