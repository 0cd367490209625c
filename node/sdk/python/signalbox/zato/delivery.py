"""Passes the files, mail and topic messages of imported channels to services in the form that Zato does.

The channel's zato setting describes the form. See delivery.go in the importer.
"""

import csv
import importlib
import importlib.util
import io
import json
import posixpath
import sys
import traceback
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from datetime import datetime
from typing import TYPE_CHECKING, Any

from .. import dbapi
from ..blob import Blob
from ..errors import ServiceError
from ..runtime import faults
from ..schema import convert
from . import facades, imap, models
from .bunch import Bunch
from .outgoing import Outgoing
from .scope import Handoff, Scope

if TYPE_CHECKING:
    from .dispatch import Runner

_UNSET = "not-set"
_MAX_HANDLE = 4096
_SERVICE_TOPIC = "zato.s.to."  # see serviceTopicPrefix in package topics


@dataclass
class FileTransferItem:
    """A file of a 4.1 schedule."""

    conn_type: str
    conn_name: str
    schedule_name: str
    directory: str
    file_name: str
    full_path: str
    size: int
    last_modified: str
    data: bytes = field(repr=False)


@dataclass
class IMAPAttachment:
    """One attachment of a mail."""

    message: imap.IMAPMessage
    msg_uid: bytes
    subject: str
    sent_from: list[dict[str, str]]
    filename: str
    content_type: str
    size: int
    data: bytes = field(repr=False)
    content_id: str | None


def _mail(scope: Scope, settings: dict[str, str], place: dict[str, Any], raw: bytes) -> Iterator[Any]:
    connection = imap.IMAP(scope, settings["connection"])
    mail = imap.IMAPMessage(str(place["uid"]).encode(), connection, imap.parse(raw), {"folder": place["folder"]})
    if settings["input"] == "message":
        yield mail
        return
    subject, senders = mail.data.get("subject", ""), mail.data.sent_from
    for a in mail.data.attachments:
        yield IMAPAttachment(
            mail, mail.uid, subject, senders, a["filename"], a["content-type"], a["size"], a["content"].getvalue(), a["content-id"]
        )


def _item(scope: Scope, settings: dict[str, str], file: dict[str, Any], data: bytes) -> FileTransferItem:
    directory, name = settings["directory"].rstrip("/"), file["name"]
    modified = datetime.fromisoformat(file["modified"][:19]).isoformat()
    connection, out = settings["connection"], Outgoing(scope)
    kind = "outconn-smb" if connection in out.smb and connection not in out.sftp else "outconn-sftp"
    return FileTransferItem(kind, connection, settings["name"], directory, name, f"{directory}/{name}", len(data), modified, data)


def _parser(name: str) -> Any:
    """Returns a parser from a fixed set, because those who may edit variables may not run Python code."""
    if name in ("lxml.etree", "lxml.objectify"):
        return importlib.import_module(name).fromstring
    return {"json": json.loads, "csv": lambda text: csv.reader(io.StringIO(text))}[name]


def _event(settings: dict[str, str], file: dict[str, Any], data: bytes) -> dict[str, Any]:
    """Returns the request of a 3.2 file transfer channel."""
    directory, name = settings["directory"], settings["name"]
    event: dict[str, Any] = {
        "full_path": posixpath.join(directory, file["name"]),
        "file_name": file["name"],
        "base_dir": directory.rstrip("/") or "/",
        "relative_dir": "<no-relative-dir>" if directory.startswith("/") else posixpath.normpath(directory),
        "channel_name": name,
        "ts_utc": facades.utcnow().isoformat(),
        "config": Bunch(name=name),
        "data": None,
        **dict.fromkeys(("raw_data", "has_raw_data", "has_data", "parse_error"), _UNSET),
    }
    if "encoding" in settings:
        event.update(raw_data=data.decode(settings["encoding"]), has_raw_data=True)
    if "parser" in settings:
        parse = _parser(settings["parser"])
        try:
            event.update(data=parse(event["raw_data"]), has_data=True)
        except Exception:
            event["parse_error"] = traceback.format_exc()
    return event


def _legacy_settings(scope: Scope, channel: str) -> dict[str, str] | None:
    """Returns the settings of a channel that an earlier import stored in a variable."""
    try:
        return dict(item.split("=", 1) for item in scope.run("variable.get", {"name": "zato.channel." + channel}))
    except ServiceError as error:
        if error.code != "variable.not_found":
            raise
        return None


def run(runner: "Runner", scope: Scope, settings: dict[str, str] | None) -> bytes:
    """Runs a call from a file or mail channel. The input of a channel that was not imported stays as it is."""
    handle = json.loads(scope.input) if len(scope.input) < _MAX_HANDLE else ""
    if not (handle is None or (isinstance(handle, dict) and "$blob" in handle)):  # an empty file is null
        return runner.run(scope)
    message = scope.run("call.message", None)
    if not message or not (settings := settings or _legacy_settings(scope, message["source"])) or "input" not in settings:
        return runner.run(scope)
    data = b"".join(convert(handle, Blob).chunks()) if handle else b""
    if scope.channel == "imap":
        payloads = _mail(scope, settings, message["imap"], data)
    elif settings["input"] == "event":
        payloads = iter([_event(settings, message["file"], data)])
    else:
        payloads = iter([_item(scope, settings, message["file"], data)])
    for payload in payloads:
        with dbapi.closing_all():
            runner.run(replace(scope, handoff=Handoff(payload, {})))
    return b"null"


def _model(name: str) -> Any:
    """Returns the model of a message, or None. The publisher chooses the name, so only the package's modules are imported."""
    module, _, cls = name.rpartition(".")
    try:
        if module not in sys.modules:
            top = importlib.util.find_spec(module.partition(".")[0])
            if not top or not any(map(faults.relative, [top.origin, *(top.submodule_search_locations or ())])):
                return None
        found = getattr(importlib.import_module(module), cls, None)
    except (ImportError, ValueError):
        return None
    return found if isinstance(found, type) and issubclass(found, models.Model) else None


def push(runner: "Runner", scope: Scope, settings: dict[str, str] | None) -> bytes:
    """Runs a call from a topic channel. Zato 4.1 passes the published model, or else the data as text."""
    message = scope.run("call.message", None)
    if not message:
        return runner.run(scope)
    channel = message["source"]
    if not channel.startswith(_SERVICE_TOPIC) and (settings or _legacy_settings(scope, channel) or {}).get("input") != "text":
        return runner.run(scope)
    payload, declared = json.loads(scope.input), runner.declaration.input.model
    name = message.get("zato", {}).get("data_class")
    if name and (model := _model(name)):
        payload = models.read(model, payload, scope.cid)
    elif declared and not models.is_model(declared):  # a list of models is read from parsed data
        return runner.run(scope)
    elif not isinstance(payload, str):
        payload = json.dumps(payload)
    with dbapi.closing_all():
        return runner.run(replace(scope, handoff=Handoff(payload, {})))
