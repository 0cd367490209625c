import random
import unittest
from dataclasses import asdict, dataclass
from datetime import date, datetime, timedelta, timezone

from signalbox import Child, ServiceError, Step, StepError, service, workflow
from signalbox.testing import FakeClock, FakeContext, call, run_workflow
from signalbox.workflows import Signaled


def fail(status):
    raise ServiceError("no", "failed", status)


@service("step.info")
def info(ctx):
    return [ctx.message.workflow.step, datetime.now(timezone.utc).day]


@service("step.post")
def post(ctx, response):
    ctx.conn.http("bank").post("/", json=response)
    fail(402)


@dataclass
class Approval:
    limit: int = 5


@workflow("approval", signals={"approved": Approval, "rejected": None})
def approval(w, amount):
    w.step("book", "echo", amount, undo="echo")
    signal = w.wait(["approved", "rejected"], ask=f"Pay {amount}?")
    return signal.data.limit if signal.name == "approved" else w.fail("rejected")


def run(body, **scenario):
    steps = {"echo": lambda value: value, "fail": fail, info.name: info, post.name: post}
    ctx = FakeContext(invoke=steps, conn={"http": {"bank": lambda request: {"status": request["json"]}}})
    return run_workflow(workflow("f")(body), 0, ctx, **scenario)


class Workflows(unittest.TestCase):
    def test_time_and_signals(self):
        def body(w):
            return [w.wait("s", timeout=timedelta(days=1)), w.wait("s").data, w.sleep("1d"), w.now().day, w.step("a", info), len(w.uuid())]

        with FakeClock("2027-01-01T00:00:00Z"):
            done = run(body, signals=[{"name": "s", "after": timedelta(days=2), "data": 10**20 + 1}])
        assert (done.result, done.elapsed) == ([None, 10**20 + 1, None, 4, ["a", 4], 36], timedelta(days=3))

    def test_undo(self):
        failed = run(lambda w: w.parallel([Step("a", "fail", 422), Step("b", "echo", set("edcba"), undo="echo")]))
        assert (failed.state, failed.error.code, failed.steps[2].input["result"]) == ("failed", "no", list("abcde"))
        assert run(lambda w: w.wait("s"), cancel_after="1h").state == "cancelled"
        assert run(lambda w, n: w.parallel([]) if n else w.restart(1)).result == []

    def test_effects(self):
        assert run(lambda w: w.step("a", post, 200)).state == "failed"
        assert run(lambda w: w.step("a", post, 500)).reason == "unknown_outcome"

    def test_partner_status(self):
        @service("step.ship")
        def ship(ctx):
            status = ctx.conn.http("carrier").post("/", json=1).status
            if status == 404:
                ctx.respond(status=status)
            elif status >= 400:
                fail(422)

        def state(*statuses: int) -> str:
            responses = iter(statuses)
            ctx = FakeContext(invoke={ship.name: ship}, conn={"http": {"carrier": lambda request: {"status": next(responses)}}})
            return run_workflow(workflow("f")(lambda w: w.step("a", ship, attempts=1)), 0, ctx).state

        assert [state(429, 401, 200), state(400), state(404)] == ["done", "failed", "failed"]

    def test_caught_suspension(self):
        def attempt(w):
            try:
                return w.step("a", "fail", 422)
            except StepError as error:
                return error.step
            except BaseException:
                return None

        def body(w):
            while True:
                try:
                    if result := attempt(w):
                        return result
                except BaseException:
                    pass

        assert run(body).result == "a"

    def test_bugs(self):
        async def asynchronous(w):
            pass

        def caught(w):
            try:
                w.step("a", "echo", atempts=1)
            except BaseException:
                w.fail("no")

        for message, body in {
            "not deterministic": lambda w: w.step("a", "echo", random.random()),
            "cannot be async": asynchronous,
            "atempts": caught,
            "contains a blob": lambda w: {"$blob": "sbxblob_1"},
            "must be a timedelta": lambda w: w.sleep(5),
        }.items():
            with self.assertRaisesRegex(Exception, message):
                run(body)

    def test_children(self):
        def body(w):
            return [w.child("a", approval, 1, undo="echo"), *w.parallel([Child("b", "approval", 2), Step("c", "echo", 3), Child("d", "echo", 4)])]

        approve = {"name": "approved", "child": "a"}
        assert run(body, signals=[approve, {"name": "approved", "child": "b", "data": {"limit": 7}}]).result == [5, 7, 3, 4]
        failed = run(body, signals=[approve, {"name": "rejected", "child": "b", "after": "1d"}])
        assert (failed.state, failed.children[1].reason, failed.steps[-1].input) == ("failed", "declined", {"input": 1, "result": 5})
        stopped = run(body, cancel_after="1d").children[0]
        assert (stopped.state, stopped.steps[-1].undo) == ("cancelled", True)

    def test_declared_signals(self):
        signals = [{"name": "aproved"}, {"name": "approved", "data": {"limit": "x"}}]
        waiting = run_workflow(approval, 9, FakeContext(invoke={"echo": lambda value: value}), signals=signals)
        assert (waiting.ask, [s["code"] for s in waiting.rejected_signals]) == ("Pay 9?", ["invalid_input"] * 2)
        with self.assertRaisesRegex(TypeError, "does not declare"):
            run_workflow(workflow("typo", signals={})(lambda w: w.wait("x")))

    def test_past_times(self):
        def body(w):
            w.sleep_until(w.now() - timedelta(days=1))
            w.sleep(timedelta(hours=-3))
            w.sleep_until(date(2027, 1, 3))
            return w.wait("s", timeout=timedelta(seconds=-1))

        with FakeClock("2027-01-01T00:00:00Z"):
            assert run(body).elapsed == timedelta(days=2)
        with self.assertRaisesRegex(TypeError, "no UTC offset"):
            run(lambda w: w.sleep_until(datetime(2027, 1, 3)))

    def test_read_run(self):
        ctx = FakeContext(runs=[{"workflow": "approval", "id": "1", "state": "waiting", "awaits": ["approved"]}])
        assert (ctx.workflow(approval, 1).finished, ctx.workflow(approval, 2)) == (False, None)
        assert [ctx.signal(approval, 1, name).consumed for name in ("approved", "rejected")] == [True, False]

    def test_consumed_is_only_an_attribute(self):
        ctx = FakeContext(runs=[{"workflow": "approval", "id": "1", "state": "waiting", "awaits": ["approved"]}])
        result = ctx.signal(approval, 1, "approved")
        assert result.consumed
        assert result == type(result)(duplicate=False)
        assert asdict(result) == vars(result) == {"duplicate": False}

        @service("forward")
        def forward(c, no) -> Signaled:
            return c.signal(approval, no, "approved")

        assert call(forward, 1, ctx) in ({"duplicate": False}, Signaled())

    def test_start_and_signal(self):
        order = workflow("order", id=lambda no: no)(lambda w, no: None)
        accept = service("accept")(lambda c, no: [c.invoke(order, no).started, c.signal(order, no, "ok", id="x").duplicate])
        ctx = FakeContext()
        assert [call(accept, 7, ctx), call(accept, 7, ctx)] == [[True, False], [False, True]]
        assert ctx.started == [{"workflow": "order", "id": "7", "input": 7}]
        assert ctx.signals == [{"workflow": "order", "run": "7", "name": "ok", "id": "x"}]
        with self.assertRaisesRegex(TypeError, "id returned None"):
            call(order)
