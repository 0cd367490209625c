"""The base classes of services that only call a REST connection."""

import json
from dataclasses import dataclass
from typing import Any

from . import errors, values
from .service import Service

_RETRY = ("max_retries", "retry_sleep_time", "retry_backoff_threshold", "retry_backoff_multiplier")


@dataclass
class RESTAdapterResponse:
    data: Any
    raw_response: Any


class RESTAdapter(Service):
    """Subclasses describe the request with attributes, or with the methods that are None here."""

    conn_name: Any = ""
    method = "GET"
    model: Any = None
    auth_scopes: Any = ""
    sec_def_name: Any = None
    log_response = False
    needs_raw_response = False
    has_query_string_id = False
    query_string_id_param: Any = None
    max_retries = retry_sleep_time = retry_backoff_threshold = retry_backoff_multiplier = None
    get_conn_name = get_method = get_request = get_headers = get_query_string = get_path_params = map_response = None
    get_auth_bearer = get_auth_scopes = get_sec_def_name = None

    def _setting(self, name: str, default: Any = None) -> Any:
        """Returns the result of get_NAME if the class has it, and the default otherwise."""
        getter = getattr(self, "get_" + name)
        return getter() if callable(getter) else getter or default

    def rest_call(self, conn_name: str, *, method: str = "", **options: Any) -> Any:
        retry = {name: getattr(self, name) for name in _RETRY}
        data, response = self.out.rest[conn_name].conn.call(method, **retry, **options)
        return RESTAdapterResponse(data, response) if self.needs_raw_response else data

    def handle(self) -> None:
        data = self._setting("request", "")
        params = {}
        if self.has_query_string_id:
            name = self.query_string_id_param or "id"
            params[name] = self.request.input[name]
        for getter in (self.get_query_string, self.get_path_params):
            if getter:
                params.update(getter(params))
        headers: dict[str, str] = {"Authorization": f"Bearer {self._setting('auth_bearer')}"} if self.get_auth_bearer else {}
        self.response.payload = self.rest_call(
            self._setting("conn_name", self.conn_name),
            data=data,
            params=params,
            headers=headers | self._setting("headers", {}),
            model=self.model,
            callback=self.map_response,
            log_response=self.log_response,
            **{name: self._setting(name, getattr(self, name)) for name in ("method", "sec_def_name", "auth_scopes")},
        )


class JSONAdapter(Service):
    """Forwards its payload, merged with `params`, to the connection `outconn`."""

    outconn = ""
    method = ""
    params: Any = {}  # noqa: RUF012
    params_to_qs = False
    force_in_qs: Any = ()
    apply_params = "apply-after-request"
    load_response = True
    raise_error_on: Any = ("4", "5")

    def get_call_params(self) -> dict[str, Any]:
        given = dict(self.request.payload or ())
        query = {name: given.pop(name, "") for name in self.force_in_qs}
        merged = {**given, **self.params} if self.apply_params == "apply-after-request" else {**self.params, **given}
        return {"params": query | merged} if self.params_to_qs else {"params": query, "data": values.dumps(merged)}

    def handle(self) -> None:
        if isinstance(self.request.payload, dict) and self.request.payload.get("echo"):
            self.response.payload = self.request.payload
            return
        options = self.get_call_params()
        if options.pop("dry-run", False):
            self.response.payload = options
            return
        response = self.out.rest[self.outconn].conn.http_request(self.method, self.cid, **options)
        if str(response.status_code).startswith(tuple(self.raise_error_on)):
            raise errors.HTTPException(self.cid, response.text, response.status_code)
        self.response.payload = json.loads(response.text) if self.load_response else response.text
