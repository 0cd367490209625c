"""The exceptions of zato.common.exception."""

from typing import Any

from ..errors import ServiceError


class ZatoException(Exception):
    def __init__(self, cid: Any = None, msg: Any = None, *_: Any, **__: Any) -> None:
        super().__init__(cid if msg is None else msg)
        self.cid = cid
        self.msg = msg


class Reportable(ZatoException):
    """An error whose message and status the caller receives."""

    status = 500

    def __init__(self, cid: Any = None, msg: Any = None, status: int | None = None, **_: Any) -> None:
        super().__init__(cid, msg)
        self.status = status or self.status


class HTTPException(Reportable):
    pass


class BadRequest(HTTPException):
    status = 400


class Unauthorized(HTTPException):
    status = 401

    def __init__(self, cid: Any = None, msg: Any = None, challenge: str | None = None, **_: Any) -> None:
        super().__init__(cid, msg)
        self.challenge = challenge


class Forbidden(HTTPException):
    status = 403


class NotFound(HTTPException):
    status = 404


class MethodNotAllowed(HTTPException):
    status = 405


class Conflict(HTTPException):
    status = 409


class TooManyRequests(HTTPException):
    status = 429


class InternalServerError(HTTPException):
    pass


class ServiceUnavailable(HTTPException):
    status = 503


class BackendInvocationError(Reportable):
    status = 400


class ConnectionException(ZatoException):
    pass


class TimeoutException(ConnectionException):
    pass


class LockTimeout(ZatoException):
    pass


class Inactive(ZatoException):
    pass


_CODES: dict[str, type[Reportable]] = {
    "invalid_input": BadRequest,
    "unauthorized": Unauthorized,
    "forbidden": Forbidden,
    "not_found": NotFound,
    "method_not_allowed": MethodNotAllowed,
    "conflict": Conflict,
    "rate_limited": TooManyRequests,
    "service_unavailable": ServiceUnavailable,
}


def for_caller(error: Exception, profile: str) -> ServiceError | None:
    """Returns the error that the caller receives, or None if the exception is an internal error."""
    if isinstance(error, ServiceError):  # the failure of a connection, which has both types
        return None
    if not isinstance(error, Reportable) or not isinstance(error.status, int) or not 400 <= error.status <= 599:
        return None
    if error.status == 500 or (isinstance(error, Conflict) and profile != "4.1"):
        return None
    code = next((code for code, kind in _CODES.items() if kind.status == error.status), "service_error")
    return ServiceError(code, str(getattr(error, "msg", None) or code.replace("_", " ")), int(error.status))


def from_callee(error: ServiceError, cid: str) -> Exception:
    """Returns the exception for the error of a service in another package."""
    if error.code == "service_not_found":  # a defect of the calling code, not of its request
        return ZatoException(cid, error.message)
    kind = _CODES.get(error.code)
    return kind(cid, error.message) if kind and kind.status == error.status and not error.details else error
