from signalbox.zato.testing import request
from zato.server.service import Service

PROFILES = ("3.0", "3.2", "4.1")


def service(handle=lambda self: None, sio=None, **members):
    if sio is not None:
        members["SimpleIO"] = type("SimpleIO", (), sio)
    return type("Tested", (Service,), {"handle": handle, **members})


def declaring(profile, handle, **declared):
    """Returns a service that declares its elements in the style of the profile."""
    return service(handle, **declared) if profile == "4.1" else service(handle, declared)


def received(profile, body, query=None, **declared):
    seen = []
    request(declaring(profile, lambda self: seen.append(self.request.input), **declared), body, query=query, profile=profile)
    return seen[0]


def assigning(payload):
    return lambda self: setattr(self.response, "payload", payload)


def sent(profile, payload, **declared):
    body = request(declaring(profile, assigning(payload), **declared), profile=profile).body
    return body if profile == "4.1" else body["response"]


def within(work, body="", **options):
    """Returns what a function of the service returns during a call."""
    results = []
    request(service(lambda self: results.append(work(self))), body, **options)
    return results[0]


def failure(work, *args, **kwargs):
    """Returns the status that the caller of a failing service receives."""
    try:
        work(*args, **kwargs)
    except Exception as error:
        return getattr(error, "status", 500) if type(error).__name__ == "ServiceError" else 500
    raise AssertionError("it did not fail")
