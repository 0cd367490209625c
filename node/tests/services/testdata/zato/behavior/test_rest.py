"""REST calls, and the adapter classes."""

from dataclasses import dataclass

from kit import PROFILES, failure, request, within
from signalbox import ServiceError
from signalbox.testing import FakeContext
from test_calls import message
from zato.common.exception import BackendInvocationError
from zato.server.service import Model, RESTAdapter
from zato.server.service.adapter import JSONAdapter


@dataclass(init=False)
class Person(Model):
    name: str
    age: int


def partner(*responses, **description):
    """Returns a context whose connections give the responses in order, and the list of their requests."""
    seen = []

    def respond(sent):
        seen.append(sent)
        if isinstance(response := responses[min(len(seen), len(responses)) - 1], Exception):
            raise response
        return {"status": 200, "headers": {}, **response}

    describe = {"type": "http", "url": "http://crm/", **description}
    return FakeContext(host={"outgoing.describe": lambda _: describe, "http.request": respond}), seen


def test_only_the_correlation_id_is_dropped():
    def work(self):
        self.rest["crm"].post("READY")
        self.rest["crm"].post("a b", {"q": "1"})
        self.rest["crm"].post(self.cid, "GO")
        self.rest.crm.put("NOW")
        self.out.rest["crm"].conn.post("any id", "DONE")
        self.rest["crm"].conn.post("other")

    for profile in PROFILES:
        ctx, seen = partner({"text": ""})
        within(work, ctx=ctx, profile=profile)
        assert [r.get("text") for r in seen] == ["READY", "a b", "GO", "NOW", "DONE", None] and seen[1]["query"] == {"q": ["1"]}


def data(response, profile="4.1", options=(), **description):
    ctx, _ = partner(response, **description)
    return within(lambda s: s.out.rest["crm"].conn.get(s.cid, **dict(options)).data, ctx=ctx, profile=profile)


def test_data_is_parsed_only_if_it_is_json():
    for profile in PROFILES:
        assert data({"text": "12.50"}, profile) == "12.50"
        assert data({"text": "12.50"}, profile, content_type="application/json") == data({"json": 12.5}, profile) == 12.5
        assert data({"text": "[1]"}, profile, content_type="text/csv") == "[1]"
        assert data({"text": ""}, profile, content_type="application/json") == ""
    assert "not valid JSON" in message(lambda: data({"text": "<html>"}, content_type="application/json"))
    xml = {"text": "<a/>", "headers": {"content-type": "text/xml"}}
    assert data(xml, "3.0", content_type="application/xml").tag == "a" and data(xml, "3.2", content_type="application/xml") == "<a/>"


def test_model():
    for profile in PROFILES[1:]:
        person = data({"json": {"name": "Ada", "age": "36"}}, profile, {"model": Person})
        assert isinstance(person, Person) and person.age == 36


def test_rest_call():
    def work(self):
        return self.out.rest["crm"].conn.rest_call(cid=self.cid, method="GET", model=list[Person], callback=lambda people, **_: people[0].name)

    ctx, _ = partner({"json": [{"name": "Ada", "age": 1}]})
    name, response = within(work, ctx=ctx)
    assert (name, response.status_code, within(work, ctx=ctx, profile="3.2")) == ("Ada", 200, "Ada")
    ctx, _ = partner({"status": 503, "text": "down"})
    assert [failure(within, work, ctx=ctx, profile=profile) for profile in PROFILES[1:]] == [500, 400]


def test_retries():
    refused = ServiceError("outgoing_failed", "refused", 502)

    def work(self):
        try:
            return self.rest["crm"].get(max_retries=2, retry_sleep_time=0).status_code
        except BackendInvocationError:
            return "failed"

    late = {"status": 429, "headers": {"retry-after": "3600"}}
    for responses, want in (([refused, {"status": 429}, {}], (200, 3)), ([refused], ("failed", 3)), ([{"status": 500}], (500, 1)), ([late], (429, 1))):
        ctx, seen = partner(*responses)
        assert (within(work, ctx=ctx), len(seen)) == want


def test_settings_of_zatos_connection_are_rejected():
    ctx, seen = partner({})
    for work in (lambda s: s.rest["crm"].invoke(), lambda s: s.rest["crm"].get(sec_def_name="other"), lambda s: s.rest["crm"].get(auth_scopes="a")):
        assert "is not supported" in message(lambda: within(work, ctx=ctx))
    assert not seen


def test_call_can_name_the_security_of_its_connection():
    ctx, seen = partner({}, security={"name": "crm.auth", "scopes": ["read", "write"]})
    assert within(lambda s: s.rest["crm"].get(sec_def_name="crm.auth", auth_scopes="write read").ok, ctx=ctx)
    for options in ({"sec_def_name": "other"}, {"auth_scopes": ["read"]}):
        assert "is not supported" in message(lambda: within(lambda s: s.rest["crm"].get(**options), ctx=ctx))
    assert len(seen) == 1


def test_rest_adapter():
    class Update(RESTAdapter):
        conn_name, method, model, has_query_string_id = "crm", "put", Person, True

        def get_request(self):
            return {"name": self.request.input.name}

        def get_query_string(self, params):
            return {"copy": params["id"]}

        def get_auth_bearer(self):
            return "token"

        def map_response(self, person, **_):
            return {"next": person.age + 1}

    ctx, seen = partner({"json": {"name": "Ada", "age": "36"}}, url="http://crm/{id}")
    assert request(Update, {"id": 7, "name": "Ada"}, ctx=ctx).body == {"next": 37}
    assert [seen[0][key] for key in ("method", "params", "query", "text")] == ["PUT", {"id": "7"}, {"copy": ["7"]}, '{"name": "Ada"}']
    assert seen[0]["headers"]["authorization"] == "Bearer token"


def test_json_adapter():
    class Forward(JSONAdapter):
        outconn, method, params, force_in_qs = "crm", "POST", {"b": 2}, ["q"]

    ctx, seen = partner({"json": [1]}, {"status": 404})
    assert request(Forward, {"a": 1, "b": 1, "q": "x"}, ctx=ctx).body == [1]
    assert (seen[0]["text"], seen[0]["query"]) == ('{"a": 1, "b": 2}', {"q": ["x"]})
    assert failure(request, Forward, {}, ctx=ctx) == 404
