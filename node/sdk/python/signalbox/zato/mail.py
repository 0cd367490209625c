"""`self.email`."""

from dataclasses import dataclass
from typing import Any

from .. import codec
from .lookup import Store
from .scope import Scope
from .unsupported import Partial


@dataclass
class SMTPMessage:
    from_: Any = None
    to: Any = None
    subject: Any = ""
    body: Any = ""
    attachments: Any = None
    cc: Any = None
    bcc: Any = None
    is_html: bool = False
    headers: Any = None
    charset: str = "utf8"
    """The encoding of a subject or body that is given as bytes. Mail is sent as UTF-8."""
    is_rfc2231: bool = True

    def __post_init__(self) -> None:
        self.attachments, self.headers = self.attachments or [], self.headers or {}

    def attach(self, name: str, contents: str | bytes) -> None:
        self.attachments.append({"name": name, "contents": contents})


def _addresses(*values: Any) -> list[str] | None:
    from email.utils import formataddr, getaddresses

    found = [text for value in values if value for text in ([value] if isinstance(value, str) else value)]
    return [formataddr(pair) for pair in getaddresses(found)] or None


class SMTP:
    def __init__(self, scope: Scope, name: str) -> None:
        self._scope, self.name, self.conn = scope, name, self

    def send(self, msg: SMTPMessage, from_: str | None = None) -> bool:
        """Returns True, or raises ServiceError if the server did not accept the mail."""

        def text(value: Any) -> str:
            return value.decode(msg.charset) if isinstance(value, bytes) else str(value or "")

        headers = {name.lower(): value for name, value in msg.headers.items()}
        sender = headers.pop("from", None)
        arguments = codec.given(
            to=_addresses(msg.to),
            cc=_addresses(msg.cc, headers.pop("cc", None)),
            bcc=_addresses(msg.bcc, headers.pop("bcc", None)),
            reply_to=_addresses(headers.pop("reply-to", None)),
            subject=text(msg.subject),
            headers={name: str(value) for name, value in msg.headers.items() if name.lower() in headers} or None,
            attachments=[{"name": one["name"], **codec.content(one["contents"])} for one in msg.attachments] or None,
            **{"from": from_ or msg.from_ or sender, "html" if msg.is_html else "text": text(msg.body)},
        )
        self._scope.run("mail.send", {"connection": self.name, **arguments})
        return True

    def ping(self) -> Any:
        return self._scope.run("outgoing.ping", {"connection": self.name})


def _imap(scope: Scope, name: str, _: dict[str, Any]) -> Any:
    from .imap import IMAP

    return IMAP(scope, name)


class Email(Partial):
    _label = "self.email"

    def __init__(self, scope: Scope) -> None:
        self.smtp = Store(scope, "smtp", "smtp", lambda scope, name, _: SMTP(scope, name))
        self.imap = Store(scope, "imap", "imap", _imap)
