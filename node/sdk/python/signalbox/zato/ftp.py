"""`self.outgoing.ftp`: the common methods of a PyFilesystem object, on an FTP or SFTP connection."""

import io
from typing import IO, Any

from ..operations import FileConnection
from .scope import Scope
from .unsupported import Partial, fail


def _relative(path: str) -> str:
    return path.strip("/") or "."


class _Upload(io.BytesIO):
    """Stores its content when it is closed."""

    def __init__(self, files: "Files", path: str) -> None:
        super().__init__()
        self._files, self._path = files, path

    def close(self) -> None:
        if not self.closed:
            content = self.getvalue()
            super().close()
            self._files.writebytes(self._path, content)


class Files(Partial):
    """Paths are relative to the connection's folder, and files are held in memory."""

    _label = "self.outgoing.ftp[…]"

    def __init__(self, scope: Scope, name: str) -> None:
        self._files, self.conn = FileConnection(scope.run, name), self

    def __enter__(self) -> "Files":
        return self

    def __exit__(self, *_: Any) -> None:
        return None

    def close(self) -> None:
        """Does nothing, because the node pools the connections."""

    def listdir(self, path: str = "/") -> list[str]:
        return [one.name for one in self._files.list(path=_relative(path))]

    def exists(self, path: str) -> bool:
        return self._files.stat(_relative(path)) is not None

    def isdir(self, path: str) -> bool:
        return bool((info := self._files.stat(_relative(path))) and info.folder)

    def isfile(self, path: str) -> bool:
        return bool((info := self._files.stat(_relative(path))) and not info.folder)

    def getsize(self, path: str) -> int:
        if (info := self._files.stat(_relative(path))) is None:
            raise FileNotFoundError(path)
        return info.size

    def readbytes(self, path: str) -> bytes:
        return self._files.read(_relative(path), as_="base64").data or b""

    def readtext(self, path: str, encoding: str | None = None) -> str:
        return self.readbytes(path).decode(encoding or "utf-8")

    def writebytes(self, path: str, contents: str | bytes, encoding: str = "utf-8") -> None:
        self._files.write(_relative(path), data=contents.encode(encoding) if isinstance(contents, str) else contents, replace=True)

    def upload(self, path: str, file: IO[bytes]) -> None:
        self.writebytes(path, file.read())

    def download(self, path: str, file: IO[bytes]) -> None:
        file.write(self.readbytes(path))

    def open(self, path: str, mode: str = "r", encoding: str | None = None, **_: Any) -> IO[Any]:
        if mode.strip("bt") not in ("r", "w"):
            fail(f"opening a remote file with the mode {mode}")
        stream = _Upload(self, path) if "w" in mode else io.BytesIO(self.readbytes(path))
        return stream if "b" in mode else io.TextIOWrapper(stream, encoding or "utf-8", newline="")

    def openbin(self, path: str, mode: str = "r") -> IO[Any]:
        return self.open(path, mode + "b")

    def move(self, src_path: str, dst_path: str, overwrite: bool = False) -> None:
        self._files.move(_relative(src_path), _relative(dst_path), replace=overwrite)

    def remove(self, path: str) -> None:
        if not self._files.delete(_relative(path)):
            raise FileNotFoundError(path)

    def makedirs(self, path: str, *_: Any, **__: Any) -> None:
        """Does nothing, because writing a file creates its folders."""

    getbytes = getcontents = readbytes
    gettext = readtext
    setbytes = setcontents = settext = writetext = writebytes
    setbinfile = upload
    rename = move
    makedir = makedirs
