"""Zip archives, Excel workbooks and mail files. Import them from signalbox.library."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from . import codec
from .blob import Blob, BlobWriter, content
from .codec import given
from .host import run
from .mail import Mail
from .schema import convert


@dataclass(frozen=True)
class ZipEntry:
    name: str
    size: int
    modified: datetime


class zip:
    @staticmethod
    def entries(archive: Blob | bytes) -> list[ZipEntry]:
        """Lists the files without decompressing them."""
        return convert(run("zip.list", content(archive)), list[ZipEntry])

    @staticmethod
    def read(archive: Blob | bytes, name: str | None = None) -> Blob:
        """Decompresses one file. The name is optional if the archive has only one."""
        return convert(run("zip.read", given(name=name, **content(archive))), Blob)

    @staticmethod
    def extract(archive: Blob | bytes) -> list[Blob]:
        """Decompresses all files. The name of each blob is its path."""
        return convert(run("zip.extract", content(archive)), list[Blob])

    @staticmethod
    def create(files: Mapping[str, Blob | bytes | str], *, name: str | None = None) -> Blob:
        """Creates an archive from contents by path."""
        return convert(run("zip.create", given(name=name, files=[{"name": path, **content(data)} for path, data in files.items()])), Blob)


class eml:
    @staticmethod
    def parse(message: Blob | bytes | str, *, charset: str | None = None) -> Mail:
        """Parses a MIME message as an IMAP channel does. `charset` applies to text that declares none and is not UTF-8."""
        return convert(run("eml.parse", given(charset=charset, **content(message))), Mail)


def _lines(rows: Iterable[Any]) -> Blob:
    writer = BlobWriter()
    for row in rows:
        writer.write(codec.dumps(row).decode() + "\n")
    return writer.finish()


class xlsx:
    @staticmethod
    def sheets(workbook: Blob | bytes) -> list[dict[str, Any]]:
        """Returns the name and `hidden` flag of each worksheet."""
        return list(run("xlsx.sheets", content(workbook)))

    @staticmethod
    def rows(workbook: Blob | bytes, **options: Any) -> list[Any]:
        """Returns a dict per row, or a list with header=False. Options: sheet, skip, header, columns, typed, errors."""
        return list(run("xlsx.rows", given(**options, **content(workbook))))

    @staticmethod
    def format(sheets: Mapping[str, Iterable[Any] | Blob], *, name: str | None = None, **options: Any) -> Blob:
        """Creates a workbook from each sheet's rows, or from a blob of CSV.

        Options: header, decimal, truncate, and columns, each a name or a dict with name, title, type, format and width.
        Decimals and dates are text unless their column has the type "number" or "date".
        """
        if "columns" in options:
            options["columns"] = [{"name": column} if isinstance(column, str) else column for column in options["columns"]]
        written: dict[str, Blob] = {}
        try:
            written.update((sheet, _lines(rows)) for sheet, rows in sheets.items() if not isinstance(rows, Blob))
            listed = [
                {"sheet": sheet, **options, **({"jsonl": {"blob": written[sheet]}} if sheet in written else {"csv": {"blob": rows}})}
                for sheet, rows in sheets.items()
            ]
            return convert(run("xlsx.format", given(name=name, sheets=listed)), Blob)
        finally:
            for blob in written.values():
                blob.release()
