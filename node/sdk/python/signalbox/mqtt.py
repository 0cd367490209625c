"""What a service knows about a message from an MQTT channel."""

from dataclasses import dataclass, field


@dataclass
class Mqtt:
    """A message that an MQTT channel received."""

    topic: str
    qos: int = 1
    retained: bool = False
    """Whether it was published before the subscription began."""
    duplicate: bool = False
    """Whether the broker may have sent it before."""
    headers: dict[str, str] = field(default_factory=dict)
    """The user properties of MQTT 5. For a repeated name, the last value."""
    content_type: str | None = None
    response_topic: str | None = None
    correlation_data: bytes | None = None
