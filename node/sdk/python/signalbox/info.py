"""What a service knows about the origin of a call."""

from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from .blob import Blob
from .brokers import Amqp, Kafka
from .mail import Imap
from .metadata import Metadata
from .mqtt import Mqtt
from .topics import Topic


@dataclass
class User:
    """The authenticated caller."""

    security: str
    """The name of the security definition that matched."""
    name: str
    claims: dict[str, Any] = field(default_factory=dict)
    """The claims of a JWT."""


@dataclass
class SoapPart:
    """A MIME part of a SOAP request."""

    id: str
    """The Content-ID without angle brackets. The request refers to it as cid:ID."""
    blob: Blob


@dataclass
class SoapRequest:
    """The request of a channel with body=soap."""

    operation: str
    """Without a WSDL, the local name of the body element."""
    action: str = ""
    version: str = "1.1"
    headers: dict[str, Any] = field(default_factory=dict)
    """The SOAP headers by local name, without WS-Security."""
    attachments: list[SoapPart] = field(default_factory=list)
    """The MIME parts whose content is not in the input or the headers."""


@dataclass
class Request:
    """The HTTP request of a call."""

    method: str
    path: str
    pattern: str
    """The channel's path pattern."""
    params: dict[str, str]
    """The path parameters."""
    query: dict[str, str]
    """The first value of each query parameter."""
    query_all: dict[str, list[str]]
    headers: dict[str, str]
    """The headers without credentials. Names are in lower case."""
    remote: str
    """The client's address, without a port."""
    soap: SoapRequest | None = None


@dataclass
class File:
    """The file of a message. Its path is valid for `ctx.conn.file(…)` during the call."""

    name: str
    path: str
    size: int
    modified: datetime


@dataclass
class PgpSigner:
    """A verified signature."""

    key: str
    """The name of the security definition."""
    fingerprint: str
    time: datetime
    """By the signer's clock."""


@dataclass
class Pgp:
    """The result of the checks, on a file channel with `pgp.decrypt` or `pgp.verify`."""

    name: str
    """The file name without .pgp, .gpg or .asc."""
    signer: PgpSigner | None = None


@dataclass
class Batch:
    """The position of the input in its file, on a channel with `file.batch`."""

    index: int
    last: bool
    rejected: int = 0
    rejects: str | None = None


@dataclass
class SqlRow:
    """The row that a message was read from. Binary values are hexadecimal."""

    table: str
    id: str
    key: str | None = None
    position: str | None = None
    row: dict[str, Any] | None = None
    """The columns in `sql.columns`, if the body is in `sql.body_column`."""


@dataclass
class WebSocket:
    """A message from a WebSocket server."""

    binary: bool


@dataclass
class WorkflowStep:
    """The step behind a call."""

    name: str
    """The name of the workflow."""
    id: str
    """The ID of the run."""
    step: str


@dataclass
class Message(Metadata):
    """The message of a call. It can be delivered more than once, always with the same `id`."""

    id: str
    source: str
    attempt: int
    time: datetime
    file: File | None = None
    batch: Batch | None = None
    meta: dict[str, Any] = field(default_factory=dict)
    """Everything that the transport reports, as JSON."""
    topic: Topic | None = None
    amqp: Amqp | None = None
    kafka: Kafka | None = None
    mqtt: Mqtt | None = None
    imap: Imap | None = None
    sql: SqlRow | None = None
    websocket: WebSocket | None = None
    pgp: Pgp | None = None
    workflow: WorkflowStep | None = None


@dataclass
class Job:
    """The job run of a call. Every attempt has the same `run`."""

    name: str
    run: str
    planned: datetime
    origin: str
    attempt: int
