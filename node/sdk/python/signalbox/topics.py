"""Durable topics."""

from dataclasses import dataclass
from datetime import datetime


@dataclass
class Published:
    """The result of `ctx.publish`."""

    id: str
    duplicate: bool
    """The id was already accepted, so nothing was stored."""


@dataclass
class Topic:
    """How a message of a topic was published."""

    name: str
    key: str = ""
    published: datetime | None = None
