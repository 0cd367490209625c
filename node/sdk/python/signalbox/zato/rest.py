"""Outgoing REST connections, with the interface of the requests library."""

import json
import os
import re
import sys
import time
from collections.abc import Iterator, Mapping
from contextlib import suppress
from datetime import timedelta
from functools import cached_property, partialmethod
from http import HTTPStatus
from typing import Any
from urllib.parse import quote, urlencode, urlsplit

from .. import codec
from ..errors import ServiceError
from . import errors, values
from .bunch import Bunch
from .scope import Scope
from .unsupported import fail

# Services forward all headers of their request, including those that the node sets itself.
_MANAGED = re.compile(r"host|content-length|connection|keep-alive|te|trailer|transfer-encoding|upgrade|accept-encoding|expect|proxy-.*")
_TOKEN = re.compile(r"[!#$%&'*+.^_`|~0-9A-Za-z-]+")
_ESCAPES = {ord(c): quote(c) for c in '"\r\n'}
_FORM = "application/x-www-form-urlencoded"


class Headers(dict[str, str]):
    """Response headers, whose names are case-insensitive."""

    def __getitem__(self, name: str) -> str:
        return super().__getitem__(name.title())

    def __contains__(self, name: object) -> bool:
        return super().__contains__(str(name).title())

    def get(self, name: str, default: Any = None) -> Any:
        return super().get(name.title(), default)


def _with_requests(name: str, *bases: type[Exception]) -> Any:
    """Returns an exception class that handlers for the requests library also catch."""
    theirs = getattr(sys.modules.get("requests.exceptions"), name, None)
    return type(name, (*bases, theirs) if theirs else bases, {})


class Response:
    """The response of a remote system, with any status."""

    def __init__(self, result: dict[str, Any], request: Bunch, elapsed: float) -> None:
        self.status_code: int = result["status"]
        self.headers = Headers((name.title(), value) for name, value in result["headers"].items())
        self.content = codec.from_base64(result["base64"]) if "base64" in result else b""
        if "json" in result or "text" in result:  # from a fake
            self.content = codec.dumps(result["json"]) if "json" in result else result["text"].encode()
        charset = re.search(r'charset="?([\w-]+)', self.headers.get("content-type", ""), re.IGNORECASE)
        self.encoding = charset[1] if charset else "utf-8"
        self.request, self.url, self.elapsed = request, request.url, timedelta(seconds=elapsed)
        self.ok: bool = self.status_code < 400
        self.reason = next((status.phrase for status in HTTPStatus if status == self.status_code), "")

    @property
    def text(self) -> str:
        try:
            return self.content.decode(self.encoding or "utf-8", "replace")
        except LookupError:
            return self.content.decode("utf-8", "replace")

    def json(self, **options: Any) -> Any:
        return json.loads(self.text.removeprefix("\ufeff"), **options)

    @cached_property
    def data(self) -> Any:
        """The parsed JSON, or else the text."""
        with suppress(ValueError):
            return self.json()
        return self.text

    @property
    def cookies(self) -> dict[str, str]:
        pairs = (line.partition(";")[0].partition("=") for line in self.headers.get("set-cookie", "").splitlines())
        return {name.strip(): value for name, _, value in pairs}

    def iter_content(self, chunk_size: int | None = 1, decode_unicode: bool = False) -> Iterator[Any]:
        body, size = self.text if decode_unicode else self.content, chunk_size or len(self.content) or 1
        return (body[i : i + size] for i in range(0, len(body), size))

    def iter_lines(self, decode_unicode: bool = False, **_: Any) -> Iterator[Any]:
        return iter((self.text if decode_unicode else self.content).splitlines())

    def raise_for_status(self) -> None:
        if not self.ok:
            try:
                error = __import__("requests").HTTPError
            except ImportError:
                error = OSError
            raised = error(f"{self.status_code} {self.reason} from {self.url.partition('?')[0]}")
            raised.response = self
            raise raised

    def close(self) -> None: ...

    def __bool__(self) -> bool:
        return self.ok

    def __repr__(self) -> str:
        return f"<Response [{self.status_code}]>"


def _text(value: Any) -> str:
    return value.decode() if isinstance(value, bytes) else str(value)


def _multipart(data: Any, files: Any) -> tuple[bytes, str]:
    boundary, parts = os.urandom(16).hex(), []

    def add(name: str, filename: str | None, content: Any, kind: str | None = None, *_: Any) -> None:
        content = content.read() if hasattr(content, "read") else content
        names = (("name", name), ("filename", filename))
        head = "form-data" + "".join(f'; {key}="{text.translate(_ESCAPES)}"' for key, text in names if text)
        head += "\r\nContent-Type: " + " ".join(kind.split()) if kind else ""
        body = content if isinstance(content, bytes) else str(content).encode()
        parts.append(f"--{boundary}\r\nContent-Disposition: {head}\r\n\r\n".encode() + body + b"\r\n")

    for name, value in dict(data or ()).items():
        add(name, None, value)
    for name, file in files.items() if isinstance(files, Mapping) else files:
        add(name, *(file if isinstance(file, tuple | list) else (os.path.basename(str(getattr(file, "name", name))), file)))
    return b"".join(parts) + f"--{boundary}--\r\n".encode(), "multipart/form-data; boundary=" + boundary


class Connection:
    """An outgoing REST connection, which is also its own `conn`."""

    def __init__(self, scope: Scope, name: str, description: dict[str, Any]) -> None:
        self._scope = scope
        self.name = name
        self.address: str = description["url"]
        self._content_type: str | None = description.get("content_type")

    @property
    def conn(self) -> "Connection":
        return self

    @cached_property
    def config(self) -> Bunch:
        url = urlsplit(self.address)
        host, kind = f"{url.scheme}://{url.netloc}", self._content_type
        return Bunch(name=self.name, address_host=host, host=host, address_url_path=url.path, url_path=url.path, content_type=kind)

    def ping(self, *_: Any, **__: Any) -> str:
        health = self._scope.run("outgoing.ping", {"connection": self.name})
        if health["state"] == "down":
            raise errors.ConnectionException(self._scope.cid, f"{self.name} is down: {health.get('last_error')}")
        return f"{self.name} is {health['state']}"

    def http_request(self, method: str, *args: Any, **options: Any) -> Response:
        """Accepts (cid, data, params), or (cid, params) for methods without a body. The cid is optional."""
        method = method.upper()
        bodiless = method in ("GET", "HEAD") or (method == "DELETE" and self._scope.profile == "3.0")
        if args and (
            args[0] in (None, self._scope.cid) or (isinstance(args[0], str) and (len(args) > 1 or re.fullmatch(r"[\w.:-]*", args[0])))
        ):
            args = args[1:]
        options = {**dict(zip(("params",) if bodiless else ("data", "params"), args, strict=False)), **options}
        headers = self._headers(options)
        arguments: dict[str, Any] = {"connection": self.name, "method": method, "headers": headers, "retry": False, "as": "base64"}
        url = self._address(arguments, options.get("params"))
        body = self._body(options, headers)
        if body:
            arguments.update(codec.content(body))
        if timeout := options.get("timeout"):
            arguments["timeout_ms"] = max(1, round(1000 * (sum(timeout) if isinstance(timeout, tuple) else timeout)))
        began = time.monotonic()
        try:
            result = self._scope.run("http.request", arguments)
        except ServiceError as error:
            raise _failure(error) from None
        return Response(result, Bunch(method=method, url=url, headers=headers, body=body), time.monotonic() - began)

    get = partialmethod(http_request, "GET")
    head = partialmethod(http_request, "HEAD")
    options = partialmethod(http_request, "OPTIONS")
    post = send = partialmethod(http_request, "POST")
    put = partialmethod(http_request, "PUT")
    patch = partialmethod(http_request, "PATCH")
    delete = partialmethod(http_request, "DELETE")

    def _address(self, arguments: dict[str, Any], params: Any) -> str:
        """Splits the parameters into placeholders and query, and returns the URL."""
        if isinstance(params, str):
            from urllib.parse import parse_qs

            params = parse_qs(params, True)
        placeholders, url = re.findall(r"\{(\w+)\}", self.address), self.address
        path: dict[str, str] = {}
        query: dict[str, list[str]] = {}
        for name, value in params.items() if isinstance(params, Mapping) else params or ():
            if (placeholder := re.sub(r"\W", "_", str(name))) in placeholders:
                path[placeholder] = _text(value)
                url = url.replace("{" + placeholder + "}", quote(_text(value), safe=""))
            elif value is not None:
                query.setdefault(str(name), []).extend(map(_text, value if isinstance(value, list | tuple | set) else [value]))
        arguments.update(params=path, query=query)
        return url + ("?" + urlencode(query, True) if query else "")

    @staticmethod
    def _headers(options: dict[str, Any]) -> dict[str, str]:
        given = {_text(name).lower(): value for name, value in dict(options.get("headers") or ()).items()}
        headers = {n: _text(v) for n, v in given.items() if v is not None and _TOKEN.fullmatch(n) and not _MANAGED.fullmatch(n)}
        if auth := options.get("auth"):
            if type(auth).__name__ == "HTTPBasicAuth":
                auth = auth.username, auth.password
            if not isinstance(auth, tuple | list):
                fail("auth other than a user name and password")
            headers["authorization"] = "Basic " + codec.to_base64(":".join(map(_text, auth)).encode())
        if cookies := options.get("cookies"):
            headers["cookie"] = "; ".join(f"{name}={value}" for name, value in cookies.items())
        return headers

    def _body(self, options: dict[str, Any], headers: dict[str, str]) -> str | bytes | None:
        """Returns the body, and sets its Content-Type."""
        data, kind = options.get("data"), headers.get("content-type") or self._content_type
        if options.get("files"):
            data, kind = _multipart(data, options["files"])
        elif options.get("json") is not None:
            data, kind = values.dumps(options["json"]), headers.get("content-type", "application/json")
        elif values.is_element(data):
            data, kind = values.format_xml(data), kind or "application/xml"
        elif hasattr(type(data), "read"):
            data = options["data"].read()
        elif data is not None and not isinstance(data, str | bytes):
            data = urlencode(data, True) if kind and kind.startswith(_FORM) else values.dumps(data)
        if not data:
            return None
        start = data.lstrip()[:1]
        guess = "application/json" if start in ("{", "[", b"{", b"[") else "application/xml" if start in ("<", b"<") else "text/plain"
        headers["content-type"] = kind or guess
        body: str | bytes = data
        return body


def _failure(error: ServiceError) -> Exception:
    """Returns an error that is also the exception that Zato or requests would raise."""
    timeout = error.status == 504
    if not timeout and error.code not in ("outgoing_failed", "outgoing_down"):
        return error
    kind = _with_requests(
        "Timeout" if timeout else "ConnectionError", ServiceError, errors.TimeoutException if timeout else errors.ConnectionException
    )
    result: Exception = kind.__new__(kind)
    vars(result).update(vars(error), msg=error.message)
    return result
