"""The same checks run against the test kit and against a node's state."""

from datetime import timedelta

from signalbox import Context, ServiceError, service


def code(function, *args, **kwargs):
    try:
        function(*args, **kwargs)
    except ServiceError as error:
        return error.code


@service("state")
def exercise(ctx: Context) -> None:
    kv = ctx.kv
    assert kv.get("a", 7) == 7 and kv.set("a", None, absent=True) and kv.get("a", 7) is None
    assert not kv.set("a", 1, absent=True) and not kv.set("a", 1, was=2) and kv.set("a", [1], was=None, expires=timedelta(hours=1))
    assert kv.update("a", lambda v: [*v, 2]) == kv.get("a") == [1, 2]
    assert kv.increment("n", 2**62) == 2**62 and code(kv.increment, "n", 2**62) == code(kv.increment, "a") == "kv.number"
    assert kv.expire("n", "1h") and not kv.expire("none", None)
    assert list(kv.keys()) == ["a", "n"] and kv.delete("n") and not kv.delete("n") and list(kv.keys("n")) == []
    assert code(kv.get, "") == "kv.key" and code(kv.list("a").length) == "kv.type"
    items = kv.list("l")
    assert items.push(3, 4) == 2 and items.push(1, 2, first=True) == 4 and items.range(1, -2) == [2, 3]
    items.trim(1)
    assert (items.pop(), items.pop(first=True), items.length(), items.pop(), items.pop()) == (4, 2, 1, 3, None)
    fields = kv.hash("h")
    fields.set({"x": 1, "y": None})
    assert fields.increment("x", 2) == fields.get("x") == 3 and fields.delete("y") and fields.all() == {"x": 3}

    cache = ctx.cache("rates")
    assert cache.fetch("k", lambda: (1,)) == cache.fetch("k", list) == cache.get("k") == [1]
    cache.delete("k")
    assert cache.get("k") is None and cache.set("k", 2, expires="1h")
    cache.clear()
    assert cache.get("k") is None

    countries = ctx.dictionary("countries")
    assert countries.translate("DE", source="iso", target="erp") == "004"
    assert countries.translate("X", source="iso", target="erp", default=None) is None
    assert code(countries.translate, "X", source="iso", target="erp") == "dictionary.code"

    assert ctx.variable("ports") == [80, 443] and code(ctx.variable, "nowhere") == "variable.not_found"

    ctx.track("order", 4711)

    with ctx.lock("stock") as lock:
        assert lock.held() and code(ctx.lock, "stock") == "lock.own"
    assert ctx.lock("stock").fence > lock.fence
    assert ctx.once("pay", lambda: None, keep="1h") is ctx.once("pay", lambda: 1) is None
