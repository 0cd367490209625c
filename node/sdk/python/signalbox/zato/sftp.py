"""`self.sftp`."""

import os
import posixpath
from collections.abc import Iterable
from typing import Any

from ..blob import BlobWriter
from ..operations import FileConnection, FileInfo
from .bunch import Bunch
from .scope import Scope
from .unsupported import Partial

_CHUNK = 4 << 20


class Info(Partial):
    """A file or directory. The node does not report owners and permissions."""

    _label = "the entry's attribute"
    is_symlink = is_other = False

    def __init__(self, name: str, info: FileInfo) -> None:
        self.name, self.size = name, info.size
        self.is_directory, self.is_file = info.folder, not info.folder
        self.type = "directory" if info.folder else "file"
        self.last_modified = info.modified.astimezone().replace(tzinfo=None)
        self.last_modified_iso = self.last_modified.isoformat()

    def to_dict(self, skip_last_modified: bool = True) -> dict[str, Any]:
        named = {"is_symlink": False, "is_other": False, **vars(self)}
        return {name: value for name, value in named.items() if name != "last_modified" or not skip_last_modified}


class SFTP(Partial):
    """An SFTP connection, which is also its own `conn`. `log_level` has no effect, because the trace records every operation."""

    _label = "self.sftp[…]"

    def __init__(self, scope: Scope, name: str, description: dict[str, Any]) -> None:
        self._scope, self._files, self.name, self.conn = scope, FileConnection(scope.run, name), name, self
        self._folder: str = description.get("folder") or "."

    def _path(self, path: Any) -> str:
        """Returns a path relative to the connection's folder."""
        text: str = posixpath.normpath(os.fspath(path))
        if not text.startswith("/"):
            return text
        if not self._folder.startswith("/") or (relative := posixpath.relpath(text, self._folder)).split("/")[0] == "..":
            raise ValueError(
                f"{text} is not below the folder of the connection {self.name}; set its sftp.folder to /, or to a parent folder"
            )
        return relative

    def _done(self) -> Bunch:
        return Bunch(is_ok=True, cid=self._scope.cid, stdout="", stderr="")

    def _existing(self, path: str, kind: str | None = None) -> Info:
        if (info := self.get_info(path, raise_on_error=False)) is None:
            raise FileNotFoundError(f"{path} does not exist on {self.name}")
        if kind and info.type != kind:
            raise OSError(f"{path} on {self.name} is not a {kind}")
        return info

    def ping(self) -> None:
        self._files.stat(".")

    def get_info(self, remote_path: str, log_level: int = 0, raise_on_error: bool = True) -> Info | None:
        if raise_on_error:
            return self._existing(remote_path)
        info = self._files.stat(self._path(remote_path))
        return Info(remote_path, info) if info else None

    def exists(self, remote_path: str, log_level: int = 0) -> bool:
        return self.get_info(remote_path, raise_on_error=False) is not None

    def is_file(self, remote_path: str, log_level: int = 0) -> bool:
        return self._existing(remote_path).is_file

    def is_directory(self, remote_path: str, log_level: int = 0) -> bool:
        return self._existing(remote_path).is_directory

    def _entries(self, path: str) -> list[Info]:
        return [Info(one.name, one) for one in self._files.list(path=self._path(path))]

    def list(self, remote_path: str, log_level: int = 0) -> Any:
        """Like ls, accepts a pattern as the last part of the path, and omits hidden files."""
        folder, pattern = posixpath.split(remote_path)
        if not set(pattern).isdisjoint("*?["):
            from fnmatch import fnmatchcase

            found = [one for one in self._entries(folder or ".") if fnmatchcase(one.name, pattern)]
            found = [one for one in found if pattern.startswith(".") or not one.name.startswith(".")]
            for one in found:
                one.name = posixpath.join(folder, one.name)
            return found
        info = self._existing(remote_path)
        return [info] if info.is_file else [one for one in self._entries(remote_path) if not one.name.startswith(".")]

    def _delete(self, path: str, kind: str | None) -> Bunch:
        self._existing(path, kind)
        self._files.delete(self._path(path))
        return self._done()

    def delete(self, remote_path: str, log_level: int = 0) -> Bunch:
        return self._delete(remote_path, None)

    def delete_file(self, remote_path: str, log_level: int = 0, needs_check: bool = True) -> Bunch:
        return self._delete(remote_path, "file")

    def delete_directory(self, remote_path: str, log_level: int = 0, needs_check: bool = True) -> Bunch:
        return self._delete(remote_path, "directory")

    def create_directory(self, remote_path: str, log_level: int = 0) -> Bunch:
        if self.exists(remote_path):
            raise FileExistsError(f"{remote_path} already exists on {self.name}")
        marker = posixpath.join(self._path(remote_path), ".signalbox-empty")  # the node creates folders only for a file
        self._files.write(marker, text="")
        self._files.delete(marker)
        return self._done()

    def move(self, from_path: str, to_path: str, log_level: int = 0) -> Bunch:
        self._files.move(self._path(from_path), self._path(to_path), replace=True)
        return self._done()

    rename = move

    def _chunks(self, path: str) -> Iterable[bytes]:
        blob = self._files.read(self._path(path), as_="blob").blob
        assert blob is not None
        yield from blob.chunks(_CHUNK)
        blob.release()

    def _store(self, chunks: Iterable[bytes], path: str, overwrite: bool) -> None:
        writer = BlobWriter()
        for chunk in chunks:
            writer.write(chunk)
        blob = writer.finish()
        self._files.write(self._path(path), blob=blob, replace=overwrite)
        blob.release()

    def read(self, remote_path: str, mode: str = "r+b", log_level: int = 0) -> str | bytes:
        data = b"".join(self._chunks(remote_path))
        return data if "b" in mode else data.decode().replace("\r\n", "\n")

    def write(
        self, data: Any, remote_path: str, mode: str = "w+b", overwrite: bool = False, log_level: int = 0, encoding: str = "utf8"
    ) -> None:
        content = data if isinstance(data, bytes) else data.encode(encoding)
        self._store((content[i : i + _CHUNK] for i in range(0, len(content), _CHUNK)), remote_path, overwrite)

    def download(self, remote_path: str, local_path: str, recursive: bool = True, require_file: bool = False, log_level: int = 0) -> Bunch:
        info = self._existing(remote_path, "file" if require_file or not recursive else None)
        if os.path.isdir(local_path):
            local_path = os.path.join(local_path, posixpath.basename(remote_path.rstrip("/")))
        if info.is_file:
            with open(local_path, "wb") as file:
                file.writelines(self._chunks(remote_path))
        else:
            os.makedirs(local_path, exist_ok=True)
            for one in self._entries(remote_path):
                self.download(posixpath.join(remote_path, one.name), local_path)
        return self._done()

    def download_file(self, remote_path: str, local_path: str, log_level: int = 0) -> Bunch:
        return self.download(remote_path, local_path, require_file=True)

    def upload(self, local_path: str, remote_path: str, recursive: bool = True, overwrite: bool = False, log_level: int = 0) -> Bunch:
        if recursive and os.path.isdir(local_path):
            self.create_directory(remote_path)
            for name in sorted(os.listdir(local_path)):
                self.upload(os.path.join(local_path, name), posixpath.join(remote_path, name))
        else:
            with open(local_path, "rb") as file:
                self._store(iter(lambda: file.read(_CHUNK), b""), remote_path, overwrite)
        return self._done()
