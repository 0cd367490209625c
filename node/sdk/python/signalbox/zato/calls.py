"""Calls from one service to another."""

import json
from typing import TYPE_CHECKING, Any

from ..errors import ServiceError
from . import builtin, errors, values
from .bunch import bunchify
from .scope import Handoff, Scope
from .unsupported import Unsupported

if TYPE_CHECKING:
    from .service import Service

# The keywords of invoke that are not part of the payload.
_OPTIONS = frozenset(
    "as_bunch callback channel channel_params cid data_format environ expiration job_type raise_timeout serialize "  # noqa: SIM905
    "set_response_func skip_response_elem timeout to_json_string transport wsgi_environ zato_ctx".split()
)

local: dict[str, type["Service"]] = {}
"""The Zato services of this package, by name."""


def name_of(target: Any) -> str:
    if isinstance(target, str):
        return target
    if not hasattr(target, "get_name"):
        return str(target.name)  # a function with @service
    get_name = target.get_name
    return str(get_name() if hasattr(get_name, "__self__") or not get_name.__code__.co_argcount else get_name(target))


def arguments(args: tuple[Any, ...], keywords: dict[str, Any]) -> tuple[str, Any, dict[str, Any]]:
    """Returns the name, payload and options of invoke. Other keywords, even "name", are the payload if there is none."""
    target = args[0] if args else keywords.pop("zato_name", None) or keywords.pop("name")
    keywords.update(zip(("payload", "channel", "data_format", "transport"), args[1:], strict=False))
    if (payload := keywords.pop("payload", None)) is None:
        payload = {key: value for key, value in keywords.items() if key not in _OPTIONS} or None
    return name_of(target), payload, {key: value for key, value in keywords.items() if key in _OPTIONS}


def check_supported(name: str) -> None:
    if builtin.reserved(name) and name not in local and name not in builtin.SERVICES:
        Unsupported("the built-in service " + name)()


def _call(scope: Scope, name: str, payload: Any, options: dict[str, Any]) -> Any:
    check_supported(name)
    if builtin.reserved(name) and name not in local:
        return builtin.SERVICES[name](payload, scope.cid)
    handoff = Handoff(payload, options)
    try:
        data = scope.invoke(name, (values.outline if name in local else values.encode)(payload), handoff)
    except ServiceError as error:
        if error.code == "service_not_found" and name in builtin.SERVICES and name not in local:
            return builtin.SERVICES[name](payload, scope.cid)
        raised = handoff.error or errors.from_callee(error, scope.cid)
    else:
        return handoff.result if handoff.done else json.loads(data)
    raise raised


def invoke(scope: Scope, name: str, payload: Any, options: dict[str, Any]) -> Any:
    """Calls a service, and returns its payload in the form that the options select."""
    result = _call(scope, name, payload, options)
    if options.get("skip_response_elem") and isinstance(result, dict) and len(result) == 1:
        key = getattr(getattr(local.get(name), "SimpleIO", None), "response_elem", "response")
        result = result.get("zato_ping_response" if builtin.reserved(name) else key, result)
    if options.get("serialize") and not isinstance(result, str | bytes):
        return values.dumps(result)
    return bunchify(result) if options.get("as_bunch") else result
