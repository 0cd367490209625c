"""`self.email.imap`."""

import email.policy
import email.utils
import io
from collections.abc import Iterator
from datetime import datetime
from email.message import EmailMessage
from typing import Any

from .. import codec
from .bunch import Bunch
from .lookup import ping
from .scope import Scope
from .unsupported import Partial

_HEADERS = ("received-spf", "mime-version", "x-spam-status", "x-spam-score", "content-type")


def _decoded(value: str) -> str:
    """Decodes a header as plain text, because the parsers for addresses and IDs fail on malformed ones."""
    return str(email.policy.default.header_fetch_parse("subject", value))


def _text(part: Any) -> str:
    content: bytes = part.get_payload(decode=True) or b""
    try:
        return content.decode(part.get_content_charset() or "utf-8", "replace")
    except (LookupError, ValueError):
        return content.decode("utf-8", "replace")


def parse(raw: bytes) -> Bunch:
    """Returns a mail in the form of the imbox library."""
    mail: EmailMessage = email.message_from_bytes(raw, policy=email.policy.default)
    headers = [(name, value.encode("utf-8", "surrogateescape").decode("utf-8", "replace")) for name, value in mail.raw_items()]
    result = Bunch(raw_email=raw.decode("utf-8", "replace"), body={"plain": [], "html": []}, attachments=[])
    result.headers = [{"Name": name, "Value": value} for name, value in headers if name.lower() in _HEADERS]
    result.update({name.lower().replace("-", "_"): _decoded(v) for name, v in headers if name.lower() in ("subject", "date", "message-id")})
    for key, header in {"sent_from": "from", "sent_to": "to", "cc": "cc", "bcc": "bcc"}.items():
        pairs = email.utils.getaddresses([value for name, value in headers if name.lower() == header])
        result[key] = [{"name": _decoded(name), "email": address} for name, address in pairs if address]
    if "date" in result:
        try:
            result.parsed_date = datetime(*(email.utils.parsedate(result.date) or ())[:6])
        except (TypeError, ValueError, OverflowError):
            result.parsed_date = None
    for part in mail.walk():
        kind, disposition = part.get_content_type(), part.get_content_disposition()
        if kind in ("text/plain", "text/html") and disposition != "attachment":
            result.body[part.get_content_subtype() if mail.is_multipart() else "plain"].append(_text(part))
        elif disposition and not part.is_multipart():
            content: Any = part.get_payload(decode=True) or b""
            attachment = {"filename": part.get_filename(""), "size": len(content), "content": io.BytesIO(content)}
            result.attachments.append({**attachment, "content-type": kind, "content-id": part.get("Content-ID")})
    return result


class IMAPMessage:
    def __init__(self, uid: bytes, conn: "IMAP", data: Bunch, place: dict[str, Any]) -> None:
        self.uid, self.conn, self.data, self._place = uid, conn, data, place

    def mark_seen(self) -> None:
        self.conn._mark([self.uid], self._place)

    def delete(self) -> None:
        self.conn._mark([self.uid], {**self._place, "delete": True})


class IMAP(Partial):
    """An IMAP connection, which is also its own `conn`."""

    _label = "self.email.imap[…]"

    def __init__(self, scope: Scope, name: str) -> None:
        self._scope, self.name, self.conn = scope, name, self
        self._place: dict[str, Any] = {}

    def get(self, folder: str = "INBOX") -> Iterator[tuple[bytes, IMAPMessage]]:
        """Yields the UID and message of each unread mail, which stays unread."""
        after = 0
        while True:
            page = self._scope.run("imap.fetch", {"connection": self.name, "folder": folder, "unseen": True, "after": after})
            self._place = place = {"folder": folder, "uid_validity": page["uid_validity"]}
            for mail in page["mails"]:
                uid = str(mail["uid"]).encode()
                yield uid, IMAPMessage(uid, self, parse(codec.from_base64(mail["base64"])), place)
            if not (after := page.get("next")):
                return

    def _mark(self, uids: Any, options: dict[str, Any]) -> None:
        for start in range(0, len(uids), 1000):
            self._scope.run("imap.mark", {"connection": self.name, "uids": [int(uid) for uid in uids[start : start + 1000]], **options})

    def mark_seen(self, *uids: Any) -> None:
        """Applies to the folder of the last `get`, or else to INBOX."""
        self._mark(uids, self._place)

    def delete(self, *uids: Any) -> None:
        self._mark(uids, {**self._place, "delete": True})

    def ping(self) -> None:
        ping(self._scope, self.name)
