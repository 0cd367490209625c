"""One test for each row of the table of profiles in docs/reference/zato.md."""

from kit import PROFILES, assigning, failure, received, request, sent, service


def test_declaration():
    old, new = service(assigning({"a": "1", "b": "2"}), {"output_required": "a"}), service(assigning({"a": "1", "b": "2"}), output="a")
    assert [request(old, profile=p).body for p in PROFILES] == [{"response": {"a": "1"}}] * 2 + [{"a": "1", "b": "2"}]
    assert [request(new, profile=p).body for p in PROFILES] == [{"a": "1", "b": "2"}, {"a": "1"}, {"a": "1"}]


def test_default_profile():
    assert request(service(assigning({"a": 1}), {"output_required": "a"})).body == {"response": {"a": "1"}}
    assert request(service(assigning({"a": 1}), output="a")).body == {"a": 1}


def test_integer_by_name():
    names = ("id", "a_id", "a_count", "a_size", "a_timeout", "a_size_min", "a_size_max")
    integers = [[n for n, v in received(p, dict.fromkeys(names, "7"), input_required=names).items() if v == 7] for p in PROFILES]
    assert integers == [list(names[:5]), list(names), ["a_count", "a_timeout"]]


def test_other_input():
    assert [received(p, {"a": 1}, input_required="a").a for p in PROFILES] == ["1", "1", 1]


def test_other_output():
    assert [sent(p, {"a": [1]}, output_required="a")["a"] for p in PROFILES] == [[1], "[1]", [1]]


def test_absent_optional_input():
    got = [received(p, {}, input_optional=("a", "is_b")) for p in PROFILES]
    assert got == [{"a": "", "is_b": ""}, {"a": "", "is_b": False}, {"a": None, "is_b": None}]
    assert [received(p, {}, input_optional="a", default_value="d").a for p in PROFILES[:2]] == ["d", "d"]


def test_absent_required_input():
    assert [failure(received, p, {}, input_required="a") for p in PROFILES] == [400] * 3
    assert received("3.0", {}, input_required="a", default_value="d").a == "d"
    assert failure(received, "3.2", {}, input_required="a", default_value="d") == 400


def test_absent_optional_output():
    assert [sent(p, {"a": "1"}, output_optional=("a", "b")) for p in PROFILES] == [{"a": "1", "b": ""}, {"a": "1"}, {"a": "1"}]
    assert sent("3.0", {"a": None}, output_optional=("a", "b", "c"), skip_empty_keys=True, force_empty_keys=["c"]) == {"c": ""}


def test_absent_required_output():
    assert [failure(sent, p, {}, output_required="a") for p in PROFILES[:2]] == [500, 500]
    assert sent("4.1", {}, output_required="a") == {}


def test_envelope():
    for name, want in (("r", {"r": {"a": "1"}}), (None, {"a": "1"})):
        assert request(service(assigning({"a": 1}), {"output_required": "a", "response_elem": name})).body == want


def test_undeclared_input():
    assert [received(p, {"a": 1}, {"b": "2"}) for p in PROFILES] == [{"b": "2"}, None, {"a": 1, "b": "2"}]
