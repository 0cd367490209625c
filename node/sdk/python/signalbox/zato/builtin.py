"""The services of Zato itself that user code invokes."""

import logging
from collections.abc import Callable
from typing import Any

from . import facades, values


def _ping(_: Any, __: str) -> Any:
    return {"zato_ping_response": {"pong": "zato"}}


def _log(payload: Any, _: str) -> str:
    logging.getLogger("helpers.input-logger").info("received %s", facades.without_secrets(payload))
    return ""


SERVICES: dict[str, Callable[[Any, str], Any]] = {
    "zato.ping": _ping,
    "pub.zato.ping": _ping,
    "demo.ping": lambda _, cid: values.dumps({"is_ok": True, "cid": cid}),
    "helpers.echo": lambda payload, _: "" if payload is None else payload,
    "zato.helpers.echo": lambda payload, _: "" if payload is None else payload,
    **{prefix + name: _log for prefix in ("helpers.", "pub.helpers.", "zato.helpers.") for name in ("input-logger", "raw-request-logger")},
    "demo.input-logger": _log,
}
"""Functions of the payload and the correlation ID. A deployed service with the same name has precedence."""


def reserved(name: str) -> bool:
    return name.startswith(("zato.", "pub.zato."))
