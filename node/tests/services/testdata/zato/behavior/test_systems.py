from signalbox.testing import FakeContext
from zato.hl7v2 import parse_hl7

from kit import failure, within

ADT = "MSH|^~\\&|HIS|NORTH|||20260301||ADT^A01|1|P|2.5\rPID|1||7^^^N~8^^^S||Doe^John\rOBX|1||A^a||5\rOBX|2||B^b||6"


def test_hl7_message():
    def work(self):
        message = parse_hl7(ADT)
        assert (message.msh.message_type.trigger_event, message.pid.patient_name.xpn_2, message.pv1) == ("A01", "John", None)
        assert [obx.observation_identifier.text for obx in message.obx] == ["a", "b"]
        assert (message.get("PID.3[1].4"), message.get("pid.patient_name.given_name"), message.get("PID.30")) == ("S", "John", None)
        assert message.serialize() == ADT
        message.pid.patient_name.family_name = "A|B"
        return message.to_er7()

    assert "A\\F\\B^John" in within(work)
    assert failure(within, lambda self: parse_hl7(ADT).pid.patient_nam) == 500


def test_sql_server_session():
    sent = []

    def run(arguments):
        sent.append((arguments["sql"], arguments["params"], arguments.get("transaction")))
        return {"columns": [{"name": "n", "type": "INT"}], "rows": [[1]], "affected": 0, "last_id": None}

    def call(work):
        ctx = FakeContext(host={"outgoing.describe": lambda _: {"type": "sql", "driver": "sqlserver"}, "sql.run": run})
        return within(lambda self: work(self.out.sql["erp"].session()), ctx=ctx)

    assert call(lambda s: s.execute("SELECT %s WHERE a LIKE 'x%%'", ["'; --"])) == [{"n": 1}]
    assert call(lambda s: s.callproc("dbo.[get orders]", [7, "a"])) == [[{"n": 1}]]
    assert list(call(lambda s: s.callproc("p", {"@id": 7}, use_yield=True))) == [[{"n": 1}]]
    assert failure(call, lambda s: s.callproc("p; DROP TABLE t")) == failure(call, lambda s: s.callproc("p", {"a = 1, @b": 2})) == 500
    assert sent == [
        ("SELECT :_0 WHERE a LIKE 'x%'", {"_0": "'; --"}, None),
        ("EXEC dbo.[get orders] :_0, :_1", {"_0": 7, "_1": "a"}, None),
        ("EXEC p @id = :_0", {"_0": 7}, None),
    ]
