from zato.server.service import Service


class Recorder(Service):
    def record(self, *values):
        self.kvdb.conn.rpush("seen", " ".join(map(str, values)))


class Mail(Recorder):
    def handle(self):
        mail = self.request.input
        self.record("mail", mail.uid, len(mail.data.attachments), mail.data.sent_from[0]["email"])
        mail.mark_seen()


class Attachment(Recorder):
    def handle(self):
        item = self.request.raw_request
        self.record("attachment", item.filename, item.data, item.subject)


class Item(Recorder):
    def handle(self):
        item = self.request.input
        self.record(item.conn_name, item.schedule_name, item.full_path == f"{item.directory}/{item.file_name}", item.size, item.data)


class Event(Recorder):
    def handle(self):
        event = self.request.raw_request
        if event["file_name"] == "retry.csv" and self.kvdb.conn.incr("tries") == 1:
            raise ValueError("it fails once")
        self.record(event["channel_name"], event["full_path"], list(event["data"]), event["has_data"])


class Seen(Service):
    def handle(self):
        self.response.payload = "\n".join(self.kvdb.conn.lrange("seen", 0, -1))
