"""Each service checks one type of connection, and responds with ok."""

import os
import tempfile

from zato.server.service import Service


def failure(work, *args, **keywords):
    try:
        work(*args, **keywords)
    except Exception as error:
        return str(error)
    raise AssertionError("it did not fail")


class SFTP(Service):
    name = "servers.sftp"

    def handle(self):
        conn, root, large = self.sftp["Partner"], self.request.input.root, os.urandom(9 << 20)
        conn.create_directory("out")
        assert conn.is_directory(root + "/out") and conn.list("out") == []
        conn.write("é", root + "/out/a.txt")
        assert "exists" in failure(conn.write, "b", "out/a.txt") and conn.read("out/a.txt") == "é".encode()
        conn.write(large, "out/a.txt", overwrite=True)
        conn.move("out/a.txt", "out/b.bin")
        assert [(one.name, one.size, one.is_file) for one in conn.list("out")] == [("b.bin", len(large), True)]
        assert [one.name for one in conn.list("out/*.bin")] == ["out/b.bin"] and not conn.exists("out/a.txt")
        conn.write(b"", "out/empty")
        with tempfile.TemporaryDirectory() as local:
            conn.download("out", local)
            conn.upload(os.path.join(local, "out"), "copy")
        assert conn.read("copy/b.bin") == large and conn.read("copy/empty") == b""
        assert "is not a file" in failure(conn.delete_file, "copy")
        conn.delete("out/b.bin"), conn.delete_file("out/empty"), conn.delete_directory("out")
        assert "does not exist" in failure(conn.get_info, "out") and "set its sftp.folder" in failure(conn.read, root + "/../other")
        assert "is not supported" in failure(conn.execute, "ls")
        self.response.payload = "ok"


class IMAP(Service):
    name = "servers.imap"

    def handle(self):
        conn = self.email.imap.get("Mailbox").conn
        mails = [mail for _, mail in conn.get()]
        assert len({mail.uid for mail in mails}) == len(list(conn.get())) == 52
        data, [attachment] = mails[0].data, mails[0].data.attachments
        assert (data.subject, data.sent_from, data.body["plain"]) == ("Grüße", [{"name": "Zoë", "email": "z@example.com"}], ["Hello"]), data
        assert (attachment["filename"], attachment["content"].read(), data.parsed_date.year) == ("a.bin", b"\x00\xff", 2026)
        mails[0].mark_seen(), mails[1].delete(), conn.mark_seen(*(mail.uid for mail in mails[3:]))
        assert [uid for uid, _ in conn.get()] == [mails[2].uid]
        assert "Absent" in failure(list, conn.get("Absent")) and "not a valid UID" in failure(conn.delete, 0)
        self.response.payload = "ok"


class LDAP(Service):
    name = "servers.ldap"

    def handle(self):
        people = "ou=people,dc=example,dc=com"
        with self.out.ldap["Directory"].conn.client() as client, client.get() as conn:
            conn.add("uid=ada," + people, "inetOrgPerson", {"cn": "Ada", "sn": "L", "userPassword": "right", "description": "see :this"})
            conn.modify("uid=ada," + people, {"mail": [("MODIFY_ADD", ["a@example.com", "b@example.com"])], "sn": ("MODIFY_REPLACE", ["K"])})
            conn.modify_dn("uid=ada," + people, "uid=al")
            assert conn.search(people, "(description=see :this)", attributes=["SN", "mail", "title"])
            [entry] = conn.entries
            assert (entry.entry_dn, entry.sn.value, len(entry["mail"]), entry.title.value) == ("uid=al," + people, "K", 2, None)
            assert conn.response[0]["raw_attributes"]["sn"] == [b"K"]
            assert client.check_credentials(entry.entry_dn, "right") and not client.check_credentials(entry.entry_dn, "wrong", False)
            assert failure(client.check_credentials, entry.entry_dn, "")
            assert conn.delete(entry.entry_dn) and failure(conn.delete, entry.entry_dn) and not conn.search(people, "(uid=al)")
        self.response.payload = "ok"


class Kafka(Service):
    name = "servers.kafka"

    def handle(self):
        if not self.kvdb.incr("sent") - 1:
            self.out.kafka["Events"].send({"n": 1})
        self.response.payload = self.kvdb.get("received") or "waiting"


class Consumer(Service):
    name = "servers.consumer"

    def handle(self):
        if self.request.payload == {"n": 1} and self.request.headers["content-type"] == "application/json":
            self.kvdb.set("received", "ok")
