"""What AMQP and Kafka channels report about a message."""

from dataclasses import dataclass, field
from datetime import datetime
from typing import Any


@dataclass
class Amqp:
    """A message from an AMQP channel."""

    queue: str
    exchange: str = ""
    routing_key: str = ""
    headers: dict[str, Any] = field(default_factory=dict)
    redelivered: bool = False
    priority: int = 0
    message_id: str | None = None
    correlation_id: str | None = None
    reply_to: str | None = None
    content_type: str | None = None
    type: str | None = None
    app_id: str | None = None
    user_id: str | None = None
    timestamp: datetime | None = None


@dataclass
class Kafka:
    """A record from a Kafka channel."""

    topic: str
    partition: int = 0
    offset: int = 0
    key: str | None = None
    key_base64: str | None = None
    """Set instead of `key` if the key is not UTF-8."""
    headers: dict[str, str] = field(default_factory=dict)
    timestamp: datetime | None = None
    tombstone: bool = False
    """Whether the record has no value."""
    schema_id: int | None = None
    """From the schema registry prefix of a JSON value."""
