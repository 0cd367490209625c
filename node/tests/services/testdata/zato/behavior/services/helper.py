from zato.server.service import Service

counter = []


class Base(Service):
    """Has no handler, so it is not deployed."""


class Abstract(Service):
    @classmethod
    def get_name(cls):
        return cls.public_name

    def handle(self):
        pass


class Concrete(Abstract):
    public_name = "concrete"
