"""The input of a service behind an IMAP channel."""

from dataclasses import dataclass, field
from datetime import datetime

from .blob import Blob


@dataclass
class Address:
    """A mailbox. Its name is empty if the mail gives none."""

    name: str = ""
    address: str = ""


@dataclass
class Attachment:
    """A file of a received mail."""

    name: str
    """A plain file name, without folders."""
    blob: Blob
    type: str = ""
    size: int = 0
    inline: bool = False
    """Whether it is an image in the HTML."""
    content_id: str = ""


@dataclass
class Mail:
    """A received mail. What it lacks is empty."""

    message_id: str = ""
    date: str = ""
    """In RFC 3339, as the sender states it."""
    from_: Address = field(default_factory=Address)
    to: list[Address] = field(default_factory=list)
    cc: list[Address] = field(default_factory=list)
    reply_to: list[Address] = field(default_factory=list)
    subject: str = ""
    text: str = ""
    html: str = ""
    headers: dict[str, list[str]] = field(default_factory=dict)
    """Decoded, by lowercase name."""
    attachments: list[Attachment] = field(default_factory=list)


@dataclass
class Imap:
    """Where an IMAP channel found a mail."""

    folder: str
    uid: int
    size: int
    received: datetime
