import random
import sys
from datetime import datetime
from decimal import Decimal
from importlib.util import find_spec

import anyjson
from bunch import Bunch, bunchify
from kit import failure, request, service, within
from services.crm_api import Echo, GetHTTPStatus
from services.helper import counter
from signalbox.testing import FakeContext
from signalbox.zato import config
from signalbox.zato.calls import local
from signalbox.zato.service import derived_name
from zato.common import exception


def raising(error):
    def handle(self):
        raise error

    return handle


def test_payload():
    assert [within(lambda s: s.request.payload, body, query={"q": "1"}) for body in ('{"a": 1}', "", "{bad")] == [{"a": 1}, "", b"{bad"]
    raw = within(lambda s: s.request.payload, '{"a": 1}', format="text")
    assert raw == b'{"a": 1}' and raw == '{"a": 1}' and "x" + raw == f"x{raw}" and raw.split(":")[0] == '{"a"' and anyjson.loads(raw)
    assert within(lambda s: s.request.bunchified().a.b, {"a": {"b": 1}}) == 1


def test_names():
    assert sorted(local) == ["concrete", "crm-api.get-http-status", "echo", "identity"]
    files = {"src/a_b/services/c.py": "c", "x/src/a_b/myMod.py": "a-b.my-mod", "source/a/__init__.py": "a", "a/b-c.py": "b-c"}
    assert {file: derived_name(file, "X2Y").removesuffix(".x2y") for file in files} == files


def test_python_2_names_and_single_import():
    assert request(GetHTTPStatus).body == ["a=1", "HTTPError", id(counter)]
    library = {"__name__": "library"}
    exec(compile("try:\n import Queue\nexcept ImportError:\n Queue = None", "library.py", "exec"), library)
    assert library["Queue"] is None and "unicode" not in vars(sys.modules["builtins"])


STEPS = ["accept", "before_handle", "validate_input", "handle", "validate_output", "after_handle", "finalize_handle"]


def steps(profile, failing=()):
    seen = []

    def step(name):
        return lambda self: seen.append(name) or 1 / (name not in failing)

    try:
        request(service(**{name: step(name) for name in STEPS}), profile=profile)
    except ZeroDivisionError:
        seen.append("failed")
    return seen


def test_hooks():
    assert steps("3.0") == steps("3.2") == steps(None) == STEPS
    assert steps("4.1") == ["accept", "before_handle", "handle", "after_handle"]
    assert steps("3.2", ("before_handle", "after_handle", "finalize_handle")) == STEPS
    assert steps("3.2", ("handle",)) == [*STEPS[:4], "failed"]
    assert failure(request, service(accept=lambda self: False)) == 400


def test_new_instance_and_replaced_headers():
    def handle(self):
        self.calls.append(1)
        self.response.headers = {"X-Calls": len(self.calls)}
        self.response.content_type = "text/csv"

    cls = service(handle, __init__=lambda self: setattr(self, "calls", []))
    assert [request(cls).headers for _ in range(2)] == [{"Content-Type": "text/csv", "X-Calls": "1"}] * 2


def test_new_instance_of_another_service():
    def work(self):
        self.metrics.incr("orders")
        other = self.new_instance("other")
        other.handle()
        return other.name, other.cid == self.cid, other.response.payload, self.response.getvalue()

    local["other"] = service(lambda s: setattr(s.response, "payload", s.request.payload["n"]), name="other")
    try:
        assert within(work, {"n": 7}) == ("other", True, 7, "")
    finally:
        del local["other"]
    assert "not a Zato service of this package" in message(lambda: within(work))


def test_verbs():
    cls = service(lambda s: setattr(s.response, "payload", "other"), handle_GET=lambda s: setattr(s.response, "payload", "get"), name="verbs")
    assert request(cls, method="GET").body == "get"
    assert failure(request, cls, method="POST") == 405
    local["verbs"] = cls
    assert within(lambda s: s.invoke("verbs")) == "other"
    del local["verbs"]


def test_errors():
    statuses = {"BadRequest": 400, "Unauthorized": 401, "Forbidden": 403, "NotFound": 404, "MethodNotAllowed": 405, "TooManyRequests": 429}
    assert {name: failure(request, service(raising(getattr(exception, name)("cid", "text")))) for name in statuses} == statuses
    assert [failure(request, service(raising(exception.Conflict("cid", "text"))), profile=p) for p in ("3.2", "4.1")] == [500, 409]
    assert failure(request, service(raising(KeyError()))) == 500


def test_invoke():
    assert within(lambda s: [s.invoke("echo", {"id": "1"}), s.invoke(Echo, id="1"), s.invoke(Echo, '{"id": 1}')]) == [{"response": {"id": 1}}] * 3
    assert within(lambda s: s.invoke(Echo, id=1, as_bunch=True, skip_response_elem=True).id) == 1
    assert within(lambda s: [s.invoke("identity", name="al"), s.invoke(name="identity", payload=1)]) == [{"name": "al"}, 1]
    thing = object()
    assert within(lambda s: s.invoke("identity", thing)) is thing
    assert within(lambda s: s.invoke("other", a=1), ctx=FakeContext(invoke={"other": lambda given: [given]})) == [{"a": 1}]


def test_invoke_passes_exceptions():
    def catching(self):
        try:
            self.invoke("identity", error)
        except KeyError as caught:
            return caught

    error = KeyError()
    assert within(catching) is error


def test_rest():
    def calls(self):
        assert self.out.rest.get("unknown") is None
        conn, params = self.outgoing.plain_http["crm"].conn, {"id": 7, "q": "x"}
        conn.delete(self.cid, {"id": 1}, params=params) if self._zato.profile != "3.0" else conn.delete(self.cid, params)
        conn.post(self.cid, {"a": 1}, params, headers={"Host": "h", "Content-Length": "1", "X-A": 1})
        return self.out.rest["crm"].conn.get(self.cid, params)

    for profile, deleted in (("3.0", None), ("3.2", '{"id": 1}')):
        seen = []
        ctx = FakeContext(conn={"http": {"crm": lambda r: seen.append(r) or {"status": 500, "json": {"a": 1}, "headers": {"x-b": "2"}}}})
        response = within(calls, ctx=ctx, urls={"crm": "http://crm/{id}"}, profile=profile)
        assert (response.status_code, response.ok, response.data, response.headers["X-B"]) == (500, False, {"a": 1}, "2")
        assert [r.get("text") for r in seen] == [deleted, '{"a": 1}', None]
        assert all((r["params"], r["query"], r["retry"]) == ({"id": "7"}, {"q": ["x"]}, False) for r in seen)
        assert seen[1]["headers"] == {"x-a": "1", "content-type": "application/json"}


def test_kvdb_returns_strings():
    def work(self):
        conn = self.kvdb.conn
        conn.set("n", 1), conn.set("text", "007"), conn.hset("h", "a", 1.5), conn.rpush("l", 1, "b"), conn.incr("n"), conn.sadd("s", "x", "x")
        return conn.get("n"), self.cache.get("text"), conn.hgetall("h"), conn.lrange("l", 0, -1), self.kvdb.keys("t*t"), conn.smembers("s")

    assert within(work) == ("2", "007", {"a": "1.5"}, ["1", "b"], ["text"], {"x"})


def test_cache_holds_objects():
    value = {1: (Decimal("1.10"), datetime(2026, 1, 2), b"\xff", {0.1}, Bunch(a=None)), "own": object()}

    def work(self):
        cache = self.cache.get_cache("builtin", "c")
        cache.set("k", value, 10)
        return cache.get("k"), cache.get("k", details=True), cache.get("missing"), "k" in self.cache.default

    got, entry, missing, elsewhere = within(work)
    assert got == entry.value == value and entry.hash and entry.last_write > 0 and missing is None and not elsewhere


def test_user_config():
    main = {"URL": "http://x/?a=1", "quoted": "a, #b", "list": ["a", "b, c"], "empty": "", "text": "one\ntwo", "inner": {"n": 1}}
    assert within(lambda s: s.user_config.crm) == {"Main": main, "other": {"n": 2}}


def test_user_config_by_profile():
    text = "a = 007\nb = Off\nc = 1, None\nd = \"{'k': [1]}\"\ne = $lang  # comment\nf = $$5\n"
    same = {"d": {"k": [1]}, "f": "$$5"}
    old = {"a": "007", "b": "Off", "c": ["1", "None"], **same}
    wanted = {"3.0": {**old, "e": "C.UTF-8"}, "3.2": {**old, "e": "$lang"}, "4.1": {"a": 7, "b": False, "c": [1, None], "e": "$lang", **same}}
    before = config.profile
    try:
        for config.profile, values in wanted.items():
            assert config.parse_typed(text, "f") == values
        config.profile = "3.0"
        assert "f:1: the value names an environment variable" in message(config.parse_typed, "a = $absent", "f")
    finally:
        config.profile = before


def test_user_config_property():
    """Any text is parsed or rejected with its line."""
    generator = random.Random(1)
    pieces = ["[", "]", "a", "=", ",", "#", "'", '"', '"""', " ", "\n", "é"]
    long = [start + piece * 100_000 + "b" for start in ("[", "a=", "a='") for piece in " ,]'"]  # these would expose backtracking
    for text in long + ["".join(generator.choices(pieces, k=generator.randrange(24))) for _ in range(3000)]:
        try:
            config.parse(text, "f")
            config.parse_typed(text[:2000], "f")
        except config.ConfigError as error:
            assert str(error).startswith("f:"), text


def test_log_input_hides_secrets():
    ctx = FakeContext()
    within(lambda s: s.log_input("got"), {"user": "al", "password": "planted"}, ctx=ctx)
    assert "al" in ctx.logs[0]["message"] and "planted" not in ctx.logs[0]["message"]


def test_bunch():
    assert bunchify({"a": [{"b": 1}]}).a[0].b == 1 and type(Bunch(a=Bunch()).toDict()["a"]) is dict and not hasattr(Bunch(), "a")


def test_unsupported_api_fails_only_when_called():
    from zato.common import PUBSUB, IMAPMessage
    from zato.common.util import get_config

    assert PUBSUB.DEFAULT is not None
    for work in (lambda s: IMAPMessage(), lambda s: get_config(), lambda s: s.outgoing.odoo["a"], lambda s: s.pubsub.get_topic("a")):
        try:
            within(work)
        except NotImplementedError as error:
            assert "is not supported" in str(error)
        else:
            raise AssertionError("it did not fail")


def test_kvdb_read_and_write_commands():
    def work(self):
        k = self.kvdb.conn
        assert [k.getset("a", 1), k.getset("a", "é"), k.append("a", 7), k.get("a"), k.strlen("a")] == [None, "1", 3, "é7", 3]
        assert [k.incrbyfloat("f", 0.1), k.incrbyfloat("f", 0.2), k.incrbyfloat("f", 99.7), k.incr("f")] == [0.1, 0.3, 100, 101]
        assert "finite numbers" in message(lambda: k.incrbyfloat("a")) and k.get("a") == "é7"
        k.rpush("l", 1), k.sadd("s", "x", "y", "z")
        assert [k.type(key) for key in "alsn"] == ["string", "list", "hash", "none"]
        assert sorted([k.spop("s"), *k.spop("s", 5)]) == ["x", "y", "z"] and k.spop("s") is None

    within(work)


def message(work, *args):
    try:
        work(*args)
    except Exception as error:
        return str(error)
    raise AssertionError("it did not fail")


def test_messages():
    assert "user_config has no file cr; the package has: crm" in message(within, lambda s: s.user_config.cr)
    assert "declares no output" in message(lambda: within(lambda s: setattr(s.response.payload, "a", 1), profile="3.2"))
    assert message(request, Echo, {"id": "x"}).endswith("id is not a valid integer")


def test_usage_counts_calls():
    assert within(lambda s: s.usage) + 1 == within(lambda s: s.usage)


def test_optional_libraries():
    def work(self):
        try:
            self.out.rest["crm"].conn.get(self.cid).raise_for_status()
        except OSError as error:
            return type(error).__name__, type(self.time.utcnow(needs_format=False)).__name__

    want = "HTTPError" if find_spec("requests") else "OSError", "Arrow" if find_spec("arrow") else "datetime"
    assert within(work, ctx=FakeContext(conn={"http": {"crm": lambda r: {"status": 500}}})) == want
