"""`self.smb`."""

import os
import posixpath
from typing import Any

from .scope import Scope
from .sftp import SFTP, Info
from .unsupported import Partial


class _Share(SFTP):
    """The file operations, for paths that start with the name of the share."""

    def _path(self, path: Any) -> str:
        parts = posixpath.normpath(os.fspath(path).replace("\\", "/")).strip("/").split("/")
        root = self._folder.lower().split("/")
        if [part.lower() for part in parts[: len(root)]] != root:
            raise ValueError(f"{path} is not below {self._folder}, the share of the connection {self.name}; check smb.share and smb.folder")
        return "/".join(parts[len(root) :]) or "."


class SMB(Partial):
    """An SMB connection. Unlike in SFTP, writing replaces a file and moving does not."""

    _label = "self.smb[…]"

    def __init__(self, scope: Scope, name: str, description: dict[str, Any]) -> None:
        self._share = share = _Share(scope, name, description)
        self.name, self.ping, self.exists, self.is_file, self.is_directory = (
            name,
            share.ping,
            share.exists,
            share.is_file,
            share.is_directory,
        )
        self.read, self.delete_file, self.delete_directory = share.read, share.delete_file, share.delete_directory
        self.download = self.download_file = share.download_file

    def get_info(self, remote_path: str) -> Info:
        info = self._share._existing(remote_path)
        info.name = posixpath.basename(remote_path.rstrip("/"))
        return info

    def list(self, remote_path: str) -> Any:
        return self._share._entries(remote_path)

    def create_directory(self, remote_path: str, exist_ok: bool = False) -> None:
        if not (exist_ok and self.exists(remote_path) and self.is_directory(remote_path)):
            self._share.create_directory(remote_path)

    def move(self, from_path: str, to_path: str) -> None:
        self._share._files.move(self._share._path(from_path), self._share._path(to_path), replace=False)

    rename = move

    def write(self, data: Any, remote_path: str, encoding: str = "utf8") -> None:
        self._share.write(data, remote_path, overwrite=True, encoding=encoding)

    def upload(self, local_path: str, remote_path: str) -> None:
        self._share.upload(local_path, remote_path, recursive=False, overwrite=True)
