from zato.server.service import Service as ZatoService

from .model import Base


class ShopService(ZatoService):
    def __init__(self):
        self.invoked = []

    def invoke(self, name, *args, **kwargs):
        self.invoked.append(name)
        return super().invoke(name, *args, **kwargs)

    def session(self):
        pool = self.outgoing.sql.get("orders")
        with self.lock("schema"):
            Base.metadata.create_all(pool.engine)
        return pool.session()
