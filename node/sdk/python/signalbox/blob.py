"""Handles to bytes that the node holds, so that large data never enters the worker."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from . import codec
from .codec import given
from .host import run
from .schema import convert

_BUFFER = 1 << 16


def content(data: "str | bytes | Blob") -> dict[str, Any]:
    """Returns text, bytes or a blob as the argument of an operation."""
    return {"blob": data} if isinstance(data, Blob) else codec.content(data)


@dataclass(frozen=True)
class Blob:
    """Bytes of any size. A blob is valid until the root call ends. Rename it with `dataclasses.replace`."""

    id: str = field(metadata={"json": "$blob"})
    size: int
    type: str
    """The media type, or "" if it is unknown."""
    name: str

    @staticmethod
    def of(data: str | bytes, *, type: str | None = None, name: str | None = None, charset: str | None = None) -> "Blob":
        return convert(run("blob.from", given(type=type, name=name, charset=charset, **content(data))), Blob)

    @staticmethod
    def multipart(parts: Mapping[str, Any], *, type: str | None = None) -> "Blob":
        """Combines fields into a multipart body without copying their blobs."""
        return convert(run("blob.multipart", given(parts=parts, type=type)), Blob)

    def read(self, offset: int = 0, length: int | None = None) -> bytes:
        """Reads at most 8 MiB."""
        return codec.from_base64(run("blob.base64", given(blob=self, offset=offset, length=length)))

    def chunks(self, size: int = 1 << 20) -> Iterator[bytes]:
        """Iterates over the whole content."""
        return (self.read(offset, size) for offset in range(0, self.size, size))

    def text(self, offset: int = 0, length: int | None = None, *, charset: str | None = None) -> str:
        """Reads at most 8 MiB as text. Consecutive ranges join to the whole text."""
        return str(run("blob.text", given(blob=self, offset=offset, length=length, charset=charset)))

    def slice(self, offset: int, length: int | None = None) -> "Blob":
        return convert(run("blob.slice", given(blob=self, offset=offset, length=length)), Blob)

    def hash(self, algorithm: str = "sha256", encoding: str = "hex") -> str:
        return str(run("blob.hash", given(blob=self, algorithm=algorithm, as_=encoding)))

    def gzip(self) -> "Blob":
        return convert(run("blob.gzip", {"blob": self}), Blob)

    def gunzip(self, *, max_size: int | None = None) -> "Blob":
        """Decompresses at most `max_size` bytes, by default 1 GiB."""
        return convert(run("blob.gunzip", given(blob=self, max_size=max_size)), Blob)

    def release(self) -> None:
        """Frees the bytes before the call ends."""
        run("blob.release", {"blob": self})


class BlobWriter:
    """Builds a blob in parts. `csv.writer` and `print` can write to it."""

    def __init__(self, *, type: str | None = None, name: str | None = None, charset: str | None = None) -> None:
        self._target = given(writer=run("blob.begin", given(type=type, name=name)), charset=charset)
        self._texts: list[str] = []
        self._room = _BUFFER

    def write(self, part: str | bytes | Blob) -> None:
        """Appends a part. Text is buffered, so an error can surface in a later call."""
        if isinstance(part, str) and len(part) < self._room:
            self._texts.append(part)
            self._room -= len(part)
            return
        self.flush()
        run("blob.append", {**self._target, **content(part)})

    def flush(self) -> None:
        if self._texts:
            text, self._texts, self._room = "".join(self._texts), [], _BUFFER
            run("blob.append", {**self._target, "text": text})

    def finish(self) -> Blob:
        self.flush()
        self._room = 0  # later writes reach the node, which rejects them
        return convert(run("blob.finish", {"writer": self._target["writer"]}), Blob)
