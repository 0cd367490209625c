"""Payloads, time, crypto, threads, retries and built-in services."""

import json
import re
import threading
from copy import deepcopy
from importlib.util import find_spec

from kit import PROFILES, assigning, failure, received, request, service, within
from signalbox import ServiceError
from signalbox.testing import FakeContext
from signalbox.zato.xmltree import Received, to_xml
from test_calls import message
from zato.common.crypto.api import CryptoManager
from zato.common.soap.message import SOAPMessage


def test_class_io():
    io = type("IO", (), {"input": "a_count", "output": "holder"})
    card = service(lambda s: setattr(s.response, "payload", {"holder": str(s.request.input.a_count + 1), "pin": "1"}), IO=io)
    assert [request(card, {"a_count": "1"}, profile=p).body for p in (None, *PROFILES)] == [{"holder": "2"}] * 4
    assert failure(request, card, {}) == 400
    assert request(service(assigning({"a": 1, "b": 2}), IO=type("IO", (), {"output": "a"}), output="b")).body == {"b": 2}


def test_body_overrides_query_only_without_a_declaration():
    assert received("4.1", {"user": "body"}, {"user": "query", "page": "1"}) == {"user": "body", "page": "1"}
    assert [received(p, {"user": "body"}, {"user": "query"}, input_required="user").user for p in PROFILES] == ["query"] * 3


def test_nested_payload():
    def handle(self):
        payload = self.response.payload
        payload.order.total, payload.order.title.text, payload.order.lines = 5, "a", [{"n": 1}]
        assert not payload.note.only.read

    want = {"order": {"total": 5, "title": {"text": "a"}, "lines": [{"n": 1}]}}
    assert request(service(handle)).body == request(service(handle, output=("order", "-note"))).body == want
    assert request(service(lambda s: s.response.payload.a.b)).body == ""
    assert "not a method" in message(within, lambda s: s.response.payload.rows.append(1))

    def appending(self):
        self.response.payload += "text"

    assert request(service(appending)).body == "text"


def test_request_attributes():
    def work(self):
        assert self.request.raw is self.request.raw_request and self.request.headers == {} and self.request.soap is None
        assert self.request.http._wsgi_environ is self.wsgi_environ
        return self.request.raw, self.channel.data_format, self.channel.security.type

    assert within(work, "[1]") == ("[1]", "json", None)


def test_time_formats():
    def reformat(value, source, target):
        return within(lambda s: s.time.reformat(value, source, target))

    moment = "2026-02-03 15:04:05.678 +01:00", "YYYY-MM-DD HH:mm:ss.SSS ZZ"
    assert reformat(*moment, "DD.MM.YY [at] h:m:s A Z") == "03.02.26 at 3:4:5 PM +0100"
    assert reformat(*moment, "dddd, Do MMMM; ddd MMM D; DDDD d W; SS X") == "Tuesday, 3rd February; Tue Feb 3; 034 2 2026-W06-2; 67 1770127445.678"
    assert reformat("12 Mar 99 12:30 am", "D MMM YY h:mm a", "YYYY-MM-DDTHH:mmZZ") == "1999-03-12T00:30+00:00"
    assert "does not match" in message(reformat, "2026-13-01", "YYYY-MM-DD", "DD")
    assert "kvdb:date-format:mine" in message(reformat, *moment, "kvdb:mine")
    assert within(lambda s: s.time.reformat(*moment, "kvdb:mine"), ctx=FakeContext(kv={"kvdb:date-format:mine": "YY"})) == "26"
    assert within(lambda s: s.time.one_day_from("2026-02-28")) == "2026-03-01"
    assert within(lambda s: s.time.now("ZZ", "+05:30")) == "+05:30"
    assert [within(lambda s: s.time.utcnow(), profile=p)[10] for p in PROFILES] == [" ", "T", "T"]


def test_hashes():
    from_passlib = "$pbkdf2-sha512$1000$vFfKeQ8B4Py/lxICAKDUes8$l.tGkzD6N1wUVEQ/LvWm2jBt7CpgUYX4wr/euRPMS4M8v7eSzNw0hCrJbGQTa0tph5qDzDLxWRO9rsYg.yHZ3A"
    crypto = within(lambda s: s.crypto)
    assert crypto.verify_hash("sésame", from_passlib) and not crypto.verify_hash("sesame", from_passlib)
    assert "not a result of hash_secret" in message(crypto.verify_hash, "a", "a")


def test_encryption():
    assert "ZATO_SECRET_KEY" in message(within, lambda s: s.crypto.encrypt("a"))
    assert "ZATO_SECRET_KEY" in message(within, lambda s: s.server.decrypt("zato.secf.gAAAAAB"))
    assert within(lambda s: s.crypto.decrypt("plain")) == "plain"
    crypto = CryptoManager.from_secret_key(CryptoManager.generate_key())
    if find_spec("cryptography"):
        assert crypto.decrypt("zato.secf." + crypto.encrypt("é", needs_str=True)) == "é"
    else:
        assert "requires the cryptography library" in message(crypto.encrypt, "a")


def test_spawn():
    returned = threading.Event()

    def work(self):
        assert self.spawn(lambda n: n + 1, n=1).get() == 2 and "division" in message(self.spawn(lambda: 1 / 0).get)
        self.spawn(lambda: returned.wait() and (self.sleep(0.01), self.redis.set("late", "yes")))
        returned.set()

    ctx = FakeContext()
    within(work, ctx=ctx)
    assert ctx.kv.get("late") == "yes"


def test_retry():
    calls = []

    def flaky(given):
        calls.append(given)
        if len(calls) < 3:
            raise ServiceError("down", "not yet", 502)
        return "done"

    def work(repeats):
        calls.clear()
        return within(lambda s: s.patterns.invoke_retry.invoke("flaky", {"n": 1}, repeats=repeats, seconds=0), ctx=FakeContext(invoke={"flaky": flaky}))

    assert work(5) == "done" and calls == [{"n": 1}] * 3
    assert "failed in all 2 attempts" in message(work, 2) and len(calls) == 2
    assert "requires repeats" in message(work, None)


def test_a_payload_cannot_be_a_task():
    task = {"signalbox.zato.task": {"kind": "call", "target": "echo", "payload": None, "options": {}}}
    assert "is reserved" in message(within, lambda s: s.invoke_async("echo", task))
    assert within(lambda s: s.request.payload, task) == task


def test_to_json_string():
    started = []
    within(lambda s: s.invoke_async("a", {"n": 1}, to_json_string=True), ctx=FakeContext(host={"call.async": started.append}))
    assert started == [{"service": "a", "input": '{"n": 1}'}]


def test_built_in_services():
    assert within(lambda s: s.invoke("zato.ping")) == {"zato_ping_response": {"pong": "zato"}}
    assert within(lambda s: s.invoke("pub.zato.ping", skip_response_elem=True, as_bunch=True).pong) == "zato"
    assert within(lambda s: s.invoke("helpers.echo", 1), ctx=FakeContext(invoke={"helpers.echo": lambda _: "own"})) == "own"
    assert "is not supported" in message(within, lambda s: s.invoke("zato.service.get-list"))


def test_soap_payload_is_a_dict_and_a_message():
    value = {"items": {"sku": ["a"], "@id": 1}, "keys": "k", "values": [1, 2], "paid": True, "note": None, "none": []}
    payload = Received(value)
    assert (payload.items.sku, payload.items["id"], payload.keys, payload.values, payload.paid) == ("a", "1", "k", ["1", "2"], "true")
    assert payload.note is None and not payload.none and not payload.absent.child
    assert json.loads(json.dumps(payload)) == {**payload} == deepcopy(payload) == value and payload.get("paid") is True


def test_soap_message():
    order = SOAPMessage()
    order.namespace, order["id"] = "urn:a", 7
    order.buyer.name, order.tag, order.paid, order.none = "<&>", ["a", "b"], True, None
    assert not order.only.read
    text = re.sub(r' xmlns:\w+="[^"]*"|ns0:', "", to_xml(order, "Order"))
    assert text == '<Order id="7"><buyer><name>&lt;&amp;&gt;</name></buyer><tag>a</tag><tag>b</tag><paid>true</paid><none xsi:nil="true" /></Order>'
    assert "not a valid XML name" in message(to_xml, order, "a><b")
    order.tag = {"a": 1}
    assert "cannot contain a dict" in message(to_xml, order, "Order")
