from zato.hl7v2 import parse_hl7
from zato.server.service import Service

MESSAGE = "MSH|^~\\&|HIS|NORTH|LAB|SOUTH|20260301101500||{}|{}|P|2.5\rPID|1||4711^^^NORTH~X9^^^SOUTH||Doe^John"


class Admit(Service):
    def handle(self):
        pid = self.request.input.pid
        if pid.patient_name.family_name == "Nobody" and self.kvdb.conn.incr("tries") == 1:
            raise ValueError("it fails once")
        seen = self.channel.type, pid.patient_name.family_name, pid.patient_identifier_list[1].id_number
        self.kvdb.conn.rpush("seen", " ".join(seen))
        self.response.payload = self.request.input


class Query(Service):
    def handle(self):
        header = self.request.raw_request.split("|")
        self.response.payload = f"MSH|^~\\&|LAB|SOUTH|HIS|NORTH|20260301||RSP^K22|r1|P|2.5\rMSA|AA|{header[9]}\rQAK|1|NF"


class Send(Service):
    def handle(self):
        given = self.request.payload
        message = parse_hl7(MESSAGE.format(given["type"], self.cid))
        message.set("PID.5.1", given["name"])
        ack = self.mllp["Ward"].send(message)
        self.response.payload = f"{ack.ack_code} {ack.is_accepted} {ack.should_retry} {ack.error_text} {ack.ack_text[-8:]}"
