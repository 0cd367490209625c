from signalbox.testing import FakeContext
from zato.common import SMTPMessage

from kit import within

INFO = {"name": "a", "path": "a", "size": 1, "modified": "2026-01-01T00:00:00Z", "folder": False}


def sent(kind, method, result, work):
    """Returns the arguments of the calls that a service makes on the connection "partner"."""
    calls = []

    def fake(**arguments):
        calls.append(arguments)
        return result

    within(work, ctx=FakeContext(conn={kind: {"partner": {method: fake}}}))
    return calls


def test_publish():
    ctx = FakeContext()
    assert within(lambda s: s.pubsub.publish("/orders/new", data={"n": 1}, msg_id="m1", has_gd=True), ctx=ctx).msg_id == "m1"
    within(lambda s: s.publish("orders", n=2, priority=7), ctx=ctx)
    assert ctx.published == [{"topic": "orders-new", "body": {"n": 1}, "id": "m1"}, {"topic": "orders", "body": {"n": 2}}]


def test_amqp():
    def work(self):
        self.outgoing.amqp.send("<a/>", "partner", "orders", "new", {"delivery_mode": 1, "expiration": 2}, {"tenant": "a"}, priority=3)
        self.out.amqp.invoke("partner", {"n": 1}, "/", "queue")

    first = {"text": "<a/>", "exchange": "orders", "routing_key": "new", "headers": {"tenant": "a"}}
    assert sent("amqp", "publish", {"id": "1"}, work) == [
        {**first, "priority": 3, "expires_ms": 2000, "persistent": False},
        {"json": {"n": 1}, "routing_key": "queue"},
    ]


def test_mail():
    message = SMTPMessage(to='a@example.com, "Doe, J" <j@example.com>', subject="Grüße".encode(), body="<b>x</b>", is_html=True)
    message.headers["Reply-To"] = "r@example.com"
    message.attach("a.bin", b"\x00")
    assert sent("mail", "send", {"message_id": "1", "rejected": []}, lambda s: s.email.smtp.get("partner").conn.send(message)) == [
        {
            "to": ["a@example.com", '"Doe, J" <j@example.com>'],
            "reply_to": ["r@example.com"],
            "subject": "Grüße",
            "html": "<b>x</b>",
            "attachments": [{"name": "a.bin", "base64": "AA=="}],
        }
    ]


def test_soap_takes_the_body_of_an_envelope():
    envelope = '<e:Envelope xmlns:e="http://schemas.xmlsoap.org/soap/envelope/"><e:Body><a>1</a></e:Body></e:Envelope>'

    def work(self):
        response = self.outgoing.soap["partner"].conn.send(self.cid, envelope, headers={"SOAPAction": '"urn:a"'})
        assert response.data == "<b/>"

    [call] = sent("soap", "call", {"status": 200, "body": None, "headers": {}, "xml": "<b/>"}, work)
    assert call["action"] == "urn:a" and call["xml"].strip().endswith(">1</a>") and "Envelope" not in call["xml"].replace("envelope", "")


def test_ftp_uploads_on_close():
    def work(self):
        with self.outgoing.ftp.get("partner").open("/out/a.txt", "w") as file:
            file.write("ä\n")

    assert sent("file", "write", INFO, work) == [{"path": "out/a.txt", "data": "ä\n".encode(), "replace": True}]
