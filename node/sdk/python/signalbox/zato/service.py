"""The base class of Zato services."""

import json
import logging
import os
import re
import sys
from collections import defaultdict
from datetime import datetime, timedelta
from functools import cached_property
from itertools import count
from typing import Any

from ..errors import ServiceError
from ..runtime import faults
from . import config, errors, facades, message, values
from .bunch import Bunch, bunchify
from .cache import Caches
from .kvdb import KVDB
from .mail import Email
from .messaging import AMQP, MessageID, PubSub
from .outgoing import Outgoing
from .scope import Handoff, Scope
from .simpleio import Declaration
from .unsupported import Unsupported

_WORD = re.compile(r"(?<=[a-z])(?=[A-Z])|(?<=[^.])(?=[A-Z][a-z])")

# The keywords of invoke that are not part of the payload.
_OPTIONS = frozenset(
    "as_bunch callback channel channel_params cid data_format environ expiration job_type raise_timeout serialize "  # noqa: SIM905
    "set_response_func skip_response_elem timeout to_json_string transport wsgi_environ zato_ctx".split()
)

UNSUPPORTED = frozenset(
    "audit_pii broker_client cassandra_conn cassandra_query cloud commands def_ definition im invoke_by_id invoke_by_impl_name "  # noqa: SIM905
    "invoke_retry keysight microsoft msg new_instance odb "
    "patterns rules schedule search sms sso static_config translate vault worker_store".split()
)

local: dict[str, type["Service"]] = {}
"""The Zato services of this package, by name."""

_calls: dict[str, "count[int]"] = defaultdict(lambda: count(1))


def derived_name(file: str, name: str) -> str:
    """Returns the name of a service class that sets none."""
    *folders, stem = file.removesuffix(".py").removesuffix("/__init__").split("/")
    below = max((i for i, folder in enumerate(folders) if folder in ("src", "source")), default=len(folders))
    module = stem if folders[-1:] == ["services"] else ".".join([*folders[below + 1 :], stem])
    return (_WORD.sub("-", module).replace("_", "-").lstrip("-") + "." + _WORD.sub("-", name)).lower()


class Service:
    """A service. Every call gets a new instance."""

    name: Any = ""
    logger: Any = logging.getLogger("service")
    _zato: Scope
    _zato_usage: int
    cid: str
    invocation_time: datetime
    handle_return_time: datetime
    processing_time_raw: timedelta
    processing_time: int
    """Milliseconds. It is set before finalize_handle."""
    request: message.Request
    response: message.Response

    def __init__(self, *_: Any, **__: Any) -> None:
        """Does nothing, because subclasses do not always call it."""

    @classmethod
    def get_name(cls) -> str:
        if cls.name and isinstance(cls.name, str):
            return cls.name
        path = getattr(sys.modules.get(cls.__module__), "__file__", None) or cls.__module__
        return derived_name(faults.relative(path) or os.path.basename(path), cls.__name__)

    @classmethod
    def get_impl_name(cls) -> str:
        return f"{cls.__module__}.{cls.__name__}"

    def handle(self) -> Any:
        raise NotImplementedError(f"the service {self.name} has no handle method")

    def accept(self) -> Any:
        return True

    def before_handle(self) -> Any: ...
    def validate_input(self) -> Any: ...
    def validate_output(self) -> Any: ...
    def after_handle(self) -> Any: ...
    def finalize_handle(self) -> Any: ...

    @staticmethod
    def before_add_to_store(logger: logging.Logger) -> Any:
        return True

    @staticmethod
    def after_add_to_store(logger: logging.Logger) -> Any: ...

    # These are cached properties, so that subclasses can use their names for other purposes.

    @cached_property
    def environ(self) -> Any:
        given = self._zato.options.get("environ")
        return Bunch() if given is None else given

    @cached_property
    def wsgi_environ(self) -> dict[str, Any]:
        return message.wsgi_environ(self._zato, self.request)

    @cached_property
    def channel(self) -> facades.Channel:
        return facades.Channel.of(self._zato)

    @cached_property
    def chan(self) -> facades.Channel:
        return facades.Channel.of(self._zato)

    @cached_property
    def data_format(self) -> str | None:
        return self.request.data_format

    @cached_property
    def transport(self) -> str | None:
        return self.request.transport

    @cached_property
    def impl_name(self) -> str:
        return self.get_impl_name()

    @cached_property
    def usage(self) -> int:
        """The number of calls of this service in this worker, including the current one."""
        return self._zato_usage

    @cached_property
    def outgoing(self) -> Outgoing:
        return Outgoing(self._zato)

    @cached_property
    def out(self) -> Outgoing:
        return Outgoing(self._zato)

    @cached_property
    def rest(self) -> Any:
        return Outgoing(self._zato).rest

    @cached_property
    def amqp(self) -> AMQP:
        return AMQP(self._zato)

    @cached_property
    def email(self) -> Email:
        return Email(self._zato)

    @cached_property
    def pubsub(self) -> PubSub:
        return PubSub(self._zato)

    def publish(self, topic_name: str, data: Any = None, **keywords: Any) -> MessageID:
        return PubSub(self._zato).publish(topic_name, data, **keywords)

    @cached_property
    def kvdb(self) -> KVDB:
        return KVDB(self._zato)

    @cached_property
    def cache(self) -> Caches:
        return Caches(self._zato)

    @cached_property
    def user_config(self) -> Bunch:
        return config.load(faults.root)

    @cached_property
    def config(self) -> Bunch:
        return config.load(faults.root)

    @cached_property
    def server(self) -> facades.Server:
        return facades.Server(self._zato)

    time = facades.Time()
    crypto = facades.Crypto()
    job_type = None

    def lock(self, name: str | None = None, ttl: float = 20, block: float = 10, **options: Any) -> facades.Lock:
        """Returns a cluster-wide lock for `with`. It has no time to live, and is released when the call ends at the latest."""
        return facades.Lock(self._zato, name or self.name, options.get("timeout", block))

    def invoke(self, /, *args: Any, **keywords: Any) -> Any:
        """Calls a service by name or class, and returns its payload."""
        return _invoke(self._zato, *_arguments(args, keywords))

    def invoke_async(self, /, *args: Any, **keywords: Any) -> str:
        """Starts a call in the background and returns its correlation ID. The call is lost if the node stops."""
        name, payload, options = _arguments(args, keywords)
        if options.get("callback"):
            Unsupported("invoke_async with a callback")()
        value = json.loads(values.encode(payload))
        try:
            return str(self._zato.run("call.async", {"service": name, "input": value}))
        except ServiceError as error:
            raise errors.from_callee(error, self.cid) from None

    def log_input(self, user_msg: str = "", level: int = logging.INFO, suppress_keys: Any = None) -> dict[str, Any]:
        request = self.request
        return self._log_fields(user_msg, level, suppress_keys, {"request.payload": request.payload, "request.input": request.input})

    def log_output(self, user_msg: str = "", level: int = logging.INFO, suppress_keys: Any = None) -> dict[str, Any]:
        return self._log_fields(user_msg, level, suppress_keys, {"response.payload": self.response.payload})

    def _log_fields(self, text: str, level: int, suppressed: Any, named: dict[str, Any]) -> dict[str, Any]:
        named = {"cid": self.cid, "name": self.name, "channel": self.channel, "data_format": self.data_format, **named}
        named = {key: "(suppressed)" if key in (suppressed or ()) else value for key, value in named.items()}
        self.logger.log(level, "%s", f"{text} {facades.without_secrets(named)}".strip())
        return named


for _name in UNSUPPORTED:
    setattr(Service, _name, Unsupported("self." + _name))


def name_of(target: Any) -> str:
    if isinstance(target, str):
        return target
    if not hasattr(target, "get_name"):
        return str(target.name)  # a function with @service
    get_name = target.get_name
    return str(get_name() if hasattr(get_name, "__self__") or not get_name.__code__.co_argcount else get_name(target))


def instance(cls: type[Service], name: str, declaration: Declaration, scope: Scope) -> Service:
    """Returns a service that is ready for a call. Its __init__ can already use the API."""
    service = object.__new__(cls)
    request, response = message.Request(scope), message.Response(declaration)
    vars(service).update(_zato=scope, cid=scope.cid, name=name, request=request, response=response, invocation_time=facades.utcnow())
    service._zato_usage = next(_calls[name])
    if cls.logger is Service.logger:
        service.logger = logging.getLogger(name)
    cls.__init__(service)
    return service


def _arguments(args: tuple[Any, ...], keywords: dict[str, Any]) -> tuple[str, Any, dict[str, Any]]:
    """Returns the name, payload and options of invoke. Other keywords, even "name", are the payload if there is none."""
    target = args[0] if args else keywords.pop("zato_name", None) or keywords.pop("name")
    keywords.update(zip(("payload", "channel", "data_format", "transport"), args[1:], strict=False))
    if (payload := keywords.pop("payload", None)) is None:
        payload = {key: value for key, value in keywords.items() if key not in _OPTIONS} or None
    return name_of(target), payload, keywords


def _invoke(scope: Scope, name: str, payload: Any, keywords: dict[str, Any]) -> Any:
    if name.startswith("zato.") and name not in local:
        Unsupported("the built-in service " + name)()
    handoff = Handoff(payload, keywords)
    try:
        data = scope.invoke(name, (values.outline if name in local else values.encode)(handoff.payload), handoff)
    except ServiceError as error:
        raised = handoff.error or errors.from_callee(error, scope.cid)
    else:
        result = handoff.result if handoff.done else json.loads(data)
        if keywords.get("skip_response_elem") and isinstance(result, dict) and len(result) == 1:
            key = getattr(getattr(local.get(name), "SimpleIO", None), "response_elem", "response")
            result = result.get(key, result)
        if keywords.get("serialize") and not isinstance(result, str | bytes):
            return values.dumps(result)
        return bunchify(result) if keywords.get("as_bunch") else result
    raise raised
