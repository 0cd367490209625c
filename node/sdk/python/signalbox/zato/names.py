"""The names that services import from zato.* and anyjson.

Zato has moved most of them between its versions, so every zato module offers all of them.
"""

import builtins
import dataclasses
import json
import re
import typing
from datetime import date, datetime
from decimal import Decimal
from typing import Any

from . import bunch, elements, errors, facades, models, values
from .bunch import Bunch
from .crypto import Crypto
from .hl7 import HL7Message, parse_hl7
from .mail import SMTPMessage
from .restadapter import JSONAdapter, RESTAdapter, RESTAdapterResponse
from .service import Service
from .soap import SOAPException, SOAPFault
from .tree import Message
from .xmltree import SOAPMessage


def _alias(name: str, element: type[elements.Elem]) -> dict[str, type]:
    """Subclasses an element type, so that warnings use the name that the code has."""
    return {name: type(name, (element,), {})}


def _classes(module: Any, base: type) -> dict[str, Any]:
    return {name: value for name, value in vars(module).items() if isinstance(value, type) and issubclass(value, base)}


def _constants(*words: str, **more: str) -> Bunch:
    return Bunch({word.upper().replace("-", "_"): word for word in words}, **more)


JSON: dict[str, Any] = {
    "dumps": values.dumps,
    "loads": json.loads,
    "dump": json.dump,
    "load": json.load,
    "serialize": values.dumps,
    "deserialize": json.loads,
}

_FORMATS = _constants("json", "xml", "csv", "dict", "post", "soap", FORM_DATA="form")

_CHANNELS = _constants(
    *("http-soap", "invoke", "invoke-async", "invoke-async-callback", "scheduler", "amqp", "publish", "service", "startup-service"),
    *("hl7-mllp", "websocket", "fanout-call", "fanout-on-target", "fanout-on-final", "parallel-exec-call", "parallel-exec-on_target"),
)

NAMES: dict[str, Any] = {
    **_classes(elements, elements.Elem),
    **_classes(errors, errors.ZatoException),
    **JSON,
    **{name: getattr(dataclasses, name) for name in ("dataclass", "field", "asdict", "fields")},
    **{name: getattr(bunch, name) for name in bunch.__all__},
    **{name: name for name in ("ZATO_OK", "ZATO_ERROR", "ZATO_WARNING", "ZATO_NONE", "ZATO_NOT_GIVEN")},
    "Service": Service,
    "AdminService": Service,
    "AdminSIO": type("AdminSIO", (), {}),
    "SMTPMessage": SMTPMessage,
    "RESTAdapter": RESTAdapter,
    "SOAPAdapter": RESTAdapter,
    "JSONAdapter": JSONAdapter,
    "RESTAdapterResponse": RESTAdapterResponse,
    "ADAPTER_PARAMS": _constants("apply-after-request", "apply-before-request"),
    "HL7Message": HL7Message,
    "parse_hl7": parse_hl7,
    "Message": Message,
    "SOAPMessage": SOAPMessage,
    "XMLMessage": SOAPMessage,
    "SOAPException": SOAPException,
    "SOAPFault": SOAPFault,
    "SOAPVersion": Bunch(V11="1.1", V12="1.2"),
    "FaultCode": Bunch({name: name for name in ("Sender", "Receiver", "VersionMismatch", "MustUnderstand", "DataEncodingUnknown")}),
    "CryptoManager": Crypto,
    **dict.fromkeys(("SEC_DEF_TYPE", "Sec_Def_Type"), _constants("apikey", "basic_auth", "jwt", "mtls", "oauth")),
    "Model": models.Model,
    **_alias("Integer", elements.Int),
    **_alias("Boolean", elements.Bool),
    **_alias("Unicode", elements.Text),
    **_alias("Secret", elements.Text),
    **_alias("Nested", elements.Opaque),
    "ServiceInput": Bunch,
    "ForceType": elements.Elem,
    **_alias("ListOfDicts", elements.DictList),
    "json_dumps": values.dumps,
    "json_loads": json.loads,
    "new_cid": facades.new_cid,
    "utcnow": facades.utcnow,
    "asbool": elements.Bool("").read,
    "as_bool": elements.Bool("").read,
    "DATA_FORMAT": _FORMATS,
    "SIMPLE_IO": Bunch(FORMAT=_FORMATS),
    "CHANNEL": _CHANNELS,
    "URL_TYPE": _constants("plain_http", "soap"),
    "CONTENT_TYPE": Bunch(JSON="application/json", PLAIN_XML="application/xml"),
    "CACHE": Bunch(TYPE=_constants("builtin", "memcached")),
}

_HINTS: dict[str, Any] = {
    **{name: getattr(builtins, name) for name in ("str", "int", "float", "bool", "bytes", "list", "dict", "set", "tuple", "type")},
    "any": Any,
    "callable": typing.Callable,
    "datetime": datetime,
    "dt": datetime,
    "date": date,
    "decimal": Decimal,
}
_WORDS = re.compile("|".join([*sorted(_HINTS, key=len, reverse=True), "none"]))
_TYPING: dict[str, Any] = {
    "optional": typing.Optional,
    "union_": typing.Union,
    "cast_": typing.cast,
    "list_field": lambda: dataclasses.field(default_factory=list),
    "dict_field": lambda: dataclasses.field(default_factory=dict),
    "dataclass": dataclasses.dataclass,
    "field": dataclasses.field,
    "from_dict": lambda model, data: models.read(model, data, ""),
}


def hint(name: str) -> Any:
    """Returns a name of zato.common.typing_. Most are composed of type names, such as strnone and dictlist."""
    if name in _TYPING or hasattr(typing, name):
        return _TYPING.get(name) or getattr(typing, name)
    words = _WORDS.findall(name)
    kinds = [_HINTS[word] for word in words if word != "none"]
    if not kinds or "".join(words) != name.rstrip("_"):
        return Any
    result = list[kinds[0]] if len(kinds) == 2 and kinds[1] is list else kinds[-1] if kinds[-1] in (dict, list, set, tuple) else None  # type: ignore[valid-type]
    result = result or (kinds[0] if len(kinds) == 1 else Any)
    return typing.Optional[result] if words[-1] == "none" else result  # noqa: UP045
