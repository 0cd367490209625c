"""Publish/subscribe and AMQP."""

import json
import math
from typing import Any

from .. import codec
from . import values
from .bunch import Bunch
from .lookup import Store, clean_name
from .models import Model
from .scope import Scope
from .unsupported import Partial

# The keywords of publish that are not part of the message.
_OPTIONS = frozenset(
    "cid correl_id expiration ext_client_id ext_pub_time group_id has_gd in_reply_to mime_type msg_id priority pub_time".split()  # noqa: SIM905
)
_TEXTS = ("correl_id", "in_reply_to", "ext_client_id", "pub_time")
_PROPERTIES = ("content_type", "content_encoding", "correlation_id", "reply_to", "type", "app_id", "user_id", "priority")


class MessageID(str):
    """The result of publish: a string before 4.0, and an object since then."""

    @property
    def msg_id(self) -> str:
        return str(self)


class PubSub(Partial):
    _label = "self.pubsub"

    def __init__(self, scope: Scope) -> None:
        self._scope = scope

    def publish(self, topic_name: str, data: Any = None, **keywords: Any) -> MessageID:
        """Stores a message durably. Without `data`, the other keywords are the message."""
        if data is None:
            data = {key: value for key, value in keywords.items() if key not in _OPTIONS} or ""
        body = json.loads(values.encode(data.decode() if isinstance(data, bytes) else data))
        options = codec.given(id=keywords.get("msg_id"), key=keywords.get("group_id"))
        zato = {name: str(keywords[name]) for name in _TEXTS if keywords.get(name)} | {"topic": topic_name}
        zato = {"correl_id": str(keywords["cid"]), **zato} if keywords.get("cid") else zato
        if isinstance(data, Model):
            zato["data_class"] = f"{type(data).__module__}.{type(data).__qualname__}"
        numbers = {name: int(keywords[name]) for name in ("priority", "expiration") if keywords.get(name) is not None}
        message = {"topic": clean_name(topic_name), "body": body, "zato": {**zato, **numbers}, **options}
        return MessageID(self._scope.run("topic.publish", message)["id"])

    def subscribe(self, topic_name: str, sub_key: str | None = None, *, endpoint_name: str | None = None, **_: Any) -> str:
        """Stores the topic's messages for `get_messages`. Zato 4.1 passes a key of its choice, and Zato 3 names a client."""
        key = sub_key or endpoint_name
        if not key:
            raise TypeError("subscribe requires sub_key or endpoint_name; WebSocket subscriptions are not supported")
        self._scope.run("pubsub.subscribe", {"sub_key": key, "topic": topic_name, "create": bool(sub_key)})
        return key

    def unsubscribe(self, topic_name: str, sub_key: str) -> None:
        """Ends a subscription and deletes its messages."""
        self._scope.run("pubsub.unsubscribe", {"sub_key": sub_key, "topic": topic_name})

    def get_messages(
        self, sub_key: str, max_messages: int | str = 50, max_len: int = 0, *_: Any, needs_details: bool = False, needs_msg_id: bool = False
    ) -> list[dict[str, Any]]:
        """Zato 4.1's form, `(sub_key, …)`, leaves the messages stored. Zato 3's form, `(topic_name, sub_key)`, removes them."""
        messages: list[dict[str, Any]]
        if isinstance(max_messages, str):
            messages = self._scope.run("pubsub.pull", {"topic": sub_key, "sub_key": max_messages})
        else:
            limits = {"max_messages": min(max_messages, 1000), "max_len": min(max_len, 2**31 - 1)}
            messages = self._scope.run("pubsub.peek", {"sub_key": sub_key, **limits})
        return messages


class AMQP(Partial):
    """`self.outgoing.amqp`. Every method returns after the broker's confirmation."""

    _label = "self.outgoing.amqp"

    def __init__(self, scope: Scope) -> None:
        self._scope = scope
        self._names = Store(scope, "amqp", "amqp", lambda _, name, __: name)

    def send(
        self, msg: Any, out_name: str, exchange: str = "", routing_key: str = "", properties: Any = None, headers: Any = None, **more: Any
    ) -> None:
        given = {**(properties or {}), **more}
        arguments = {name: given[name] for name in _PROPERTIES if given.get(name) is not None}
        arguments |= codec.content(msg) if isinstance(msg, str | bytes) else {"json": json.loads(values.encode(msg))}
        arguments |= codec.given(
            exchange=None if exchange == "/" else exchange or None,
            routing_key=routing_key or None,
            headers=headers or None,
            id=given.get("message_id"),
            expires_ms=math.ceil(float(given["expiration"]) * 1000) if given.get("expiration") else None,
            persistent=given["delivery_mode"] in (2, "persistent") if given.get("delivery_mode") else None,
            mandatory=given.get("mandatory"),
        )
        self._scope.run("amqp.publish", {"connection": self._names[out_name], **arguments})

    def invoke(self, out_name: str, msg: Any, *args: Any, **keywords: Any) -> None:
        self.send(msg, out_name, *args, **keywords)

    invoke_async = publish = invoke


class AMQPRequest:
    """`self.request.amqp`. The node acknowledges the message after the service has returned."""

    def __init__(self, message: dict[str, Any], body: Any) -> None:
        info = message["amqp"]
        self.rejected = False
        self.msg = Bunch(
            body=body,
            headers=info.get("headers") or {},
            content_type=info.get("content_type"),
            properties={name: info[name] for name in (*_PROPERTIES, "message_id") if name in info},
            delivery_info={name: info.get(name) for name in ("exchange", "routing_key", "redelivered")},
            ack=self.ack,
            reject=self.reject,
        )

    def ack(self) -> None:
        self.rejected = False

    def reject(self, requeue: bool = False) -> None:
        """Makes the message a dead letter or, with `requeue`, fails this attempt."""
        if requeue:
            raise RuntimeError("the service rejected the message with requeue=True")
        self.rejected = True
