"""Calls Zato services in tests."""

import json
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any
from urllib.parse import urlencode

from .. import codec, host
from ..errors import ServiceError
from ..testing import FakeContext
from . import calls, service, values
from .dispatch import Runner
from .scope import Handoff, Scope


@dataclass
class Reply:
    status: int
    headers: dict[str, str]
    body: Any
    """Parsed JSON, or the string or bytes that the service assigned."""


@contextmanager
def scope_of(ctx: FakeContext, profile: str | None, urls: Mapping[str, str], fields: dict[str, Any]) -> Iterator[Scope]:
    """Provides a call whose operations go to the fakes, and whose nested calls run the package's services."""

    def operate(operation: str, arguments: Any) -> Any:
        if operation != "outgoing.describe":
            return ctx.host(operation, arguments)
        name = arguments["connection"]
        if name in ctx._conn.get("http", ()):
            return {"type": "http", "url": urls.get(name, "http://localhost")}
        for group, kind in {"amqp": "amqp", "mail": "smtp", "soap": "http", "file": "ftp", "tcp": "tcp"}.items():
            if name in ctx._conn.get(group, ()) and operation not in ctx._fakes:
                return {"type": kind}
        return ctx.host(operation, arguments) if operation in ctx._fakes else None

    def invoke(name: str, data: bytes, handoff: Handoff) -> bytes:
        if name in (ctx._services or ()) or name not in calls.local:
            return codec.dumps(ctx.invoke(name, json.loads(data)))
        try:
            return run(ctx, calls.local[name], profile, urls, {"channel": "invoke", "input": data, "handoff": handoff})
        except Exception as error:
            raise ServiceError("internal", "the service failed") from error

    token = host.current.set(operate)
    try:
        yield Scope(operate, invoke, ctx.cid, **fields)
    finally:
        host.current.reset(token)


def run(ctx: FakeContext, cls: type[service.Service], profile: str | None, urls: Mapping[str, str], fields: dict[str, Any]) -> bytes:
    """Runs a service with the given fields of its Scope, and returns the JSON of its result."""
    with scope_of(ctx, profile, urls, fields) as scope:
        return Runner(cls, profile).run(scope)


def request(
    cls: type[service.Service],
    body: Any = "",
    *,
    method: str = "POST",
    query: Mapping[str, str] | None = None,
    params: Mapping[str, str] | None = None,
    headers: Mapping[str, str] | None = None,
    format: str = "json",
    profile: str | None = None,
    ctx: FakeContext | None = None,
    urls: Mapping[str, str] | None = None,
) -> Reply:
    """Calls a service as an HTTP channel does. Errors are raised.

    `body` is sent as JSON unless it is a string or bytes, and `format` is the channel's body setting.
    `ctx` has the fakes, and `urls` the URLs of faked REST connections that have placeholders.
    """
    ctx = ctx or FakeContext()
    ctx.reply = None
    data = body if isinstance(body, bytes) else body.encode() if isinstance(body, str) else values.encode(body)
    http = {
        "method": method,
        "path": "/",
        "pattern": "/",
        "remote": "127.0.0.1",
        "params": dict(params or {}),
        "queryAll": {name: [value] for name, value in (query or {}).items()},
        "headers": {name.lower(): value for name, value in (headers or {}).items()},
    }
    unparsed = {"encoding": "base64", "format": format, "rawQuery": urlencode(query or {})}
    result = run(ctx, cls, profile, urls or {}, {"channel": "http", "input": codec.dumps(data), "http": http, "unparsed": unparsed})
    reply: dict[str, Any] = ctx.reply or {}
    sent = codec.from_base64(reply["base64"]) if "base64" in reply else reply.get("text", json.loads(result))
    return Reply(
        reply.get("status", 200), {"Content-Type": reply.get("content_type", "application/json"), **reply.get("headers", {})}, sent
    )
