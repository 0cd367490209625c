from zato.server.service import Service


class Archive(Service):
    def handle(self):
        item, conn = self.request.input, self.smb["NAS"]
        conn.create_directory("files/out", exist_ok=True)
        conn.create_directory("files/out", exist_ok=True)
        conn.write("old", "files/out/a.tmp")
        conn.write(item.data, "/FILES/out/a.tmp")
        conn.move("files/out/a.tmp", "files/out/" + item.file_name)
        try:
            other = conn.exists("signed/out")
        except ValueError as error:
            other = "smb.share" in str(error)
        names = [one.name for one in conn.list("files/out")]
        self.kvdb.conn.rpush("seen", f"{item.conn_type} {item.full_path} {names} {conn.read('files/out/a.csv')} {other}")
