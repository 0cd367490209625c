"""Which files of a project run."""

import ast

from signalbox.zato.classes import entries

LIBRARY = {
    "src/lib/__init__.py": "from .base import *",
    "src/lib/base.py": "from zato.server.service import Service\nclass Base(Service): pass",
    "tools/base.py": "class Base: pass",
}


def runs(file: str, source: str) -> bool:
    return file in entries({name: ast.parse(text) for name, text in {**LIBRARY, file: source}.items()})


def test_services_run() -> None:
    for source in (
        "import zato.server.service\nclass A(zato.server.service.Service): pass",
        "from zato.server import service as s\nB = s.Service\nclass A(B): pass",
        "from zato.server.service import *\nclass Service(Service): pass",
        "from lib import Base as B\nclass A(with_metaclass(M, B)): pass",
        "from ..lib import base\nclass A(base.Base): pass",
        "from project.src.lib.base import Base\nclass A(Base): pass",
        "from installed import Service\nclass A(Service):\n def handle_GET(self): pass",
    ):
        assert runs("src/api/a.py", source), source


def test_scripts_do_not_run() -> None:
    for source in (
        "import zato.client\nclass Service: pass\nclass A(Service):\n def handle(self): pass",
        "from twisted.application.service import Service\nclass A(Service): pass",
        "from base import Base\nclass A(Base): pass",
        "Base = declarative_base()\nclass A(Base): pass",
        "Base = Base.a\nBase = Base.b\nclass A(Base): pass",
    ):
        assert not runs("tools/a.py", source), source
    assert not runs("ext/zato_testing/a.py", LIBRARY["src/lib/base.py"])
