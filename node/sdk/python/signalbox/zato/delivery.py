"""Passes the files and mail of imported channels to services in the form that Zato does.

The channel passes a blob, and the variable zato.channel.NAME describes the form. See delivery.go in the importer.
"""

import csv
import importlib
import io
import json
import posixpath
import traceback
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from datetime import datetime
from typing import TYPE_CHECKING, Any

from .. import dbapi
from ..blob import Blob
from ..errors import ServiceError
from ..schema import convert
from . import facades, imap
from .bunch import Bunch
from .scope import Handoff, Scope

if TYPE_CHECKING:
    from .dispatch import Runner

_UNSET = "not-set"
_MAX_HANDLE = 4096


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


def _item(settings: dict[str, str], file: dict[str, Any], data: bytes) -> FileTransferItem:
    directory, name = settings["directory"].rstrip("/"), file["name"]
    modified = datetime.fromisoformat(file["modified"][:19]).isoformat()
    return FileTransferItem(
        "outconn-sftp", settings["connection"], settings["name"], directory, name, f"{directory}/{name}", len(data), modified, data
    )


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


def _settings(scope: Scope, channel: str) -> dict[str, str] | None:
    try:
        return dict(item.split("=", 1) for item in scope.run("variable.get", {"name": "zato.channel." + channel}))
    except ServiceError as error:
        if error.code != "variable.not_found":
            raise
        return None


def run(runner: "Runner", scope: Scope) -> bytes:
    """Runs a call from a file or mail channel. The input of a channel that was not imported stays as it is."""
    handle = json.loads(scope.input) if len(scope.input) < _MAX_HANDLE else ""
    if not (handle is None or (isinstance(handle, dict) and "$blob" in handle)):  # an empty file is null
        return runner.run(scope)
    message = scope.run("call.message", None)
    if not message or not (settings := _settings(scope, message["source"])):
        return runner.run(scope)
    data = b"".join(convert(handle, Blob).chunks()) if handle else b""
    if scope.channel == "imap":
        payloads = _mail(scope, settings, message["imap"], data)
    else:
        payloads = iter([{"item": _item, "event": _event}[settings["input"]](settings, message["file"], data)])
    for payload in payloads:
        with dbapi.closing_all():
            runner.run(replace(scope, handoff=Handoff(payload, {})))
    return b"null"
