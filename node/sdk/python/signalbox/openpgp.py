"""OpenPGP for blobs. Import `pgp` from signalbox.library."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Literal

from .blob import Blob
from .codec import given
from .host import run
from .info import PgpSigner
from .schema import convert

Keys = str | Sequence[str]
"""The names of one or more security definitions of type pgp."""


@dataclass(frozen=True)
class Decrypted:
    blob: Blob
    signer: PgpSigner | None = None


@dataclass(frozen=True)
class Verified:
    blob: Blob
    signer: PgpSigner


def _names(keys: Keys) -> list[str]:
    return [keys] if isinstance(keys, str) else list(keys)


class pgp:
    """In tests, it works without keys: any name is one, and nothing is encrypted."""

    @staticmethod
    def encrypt(blob: Blob, *, to: Keys, sign: str | None = None, armor: bool = False, compress: bool = False) -> Blob:
        """Encrypts for all valid keys of `to`. `sign` also signs the content, and `armor` selects text output."""
        return convert(run("pgp.encrypt", given(blob=blob, to=_names(to), sign=sign, armor=armor, compress=compress)), Blob)

    @staticmethod
    def decrypt(blob: Blob, *, keys: Keys, verify: Keys | None = None, max_size: int | None = None) -> Decrypted:
        """Decrypts up to `max_size` bytes, 1 GiB by default. With `verify`, one of those keys must have signed the message."""
        signers = None if verify is None else _names(verify)
        return convert(run("pgp.decrypt", given(blob=blob, keys=_names(keys), verify=signers, max_size=max_size)), Decrypted)

    @staticmethod
    def sign(blob: Blob, *, key: str, mode: Literal["detached", "inline", "clear"] = "detached", armor: bool = False) -> Blob:
        """Returns only the signature (detached), a message with the content (inline), or signed text (clear)."""
        return convert(run("pgp.sign", given(blob=blob, key=key, mode=mode, armor=armor)), Blob)

    @staticmethod
    def verify(blob: Blob, *, keys: Keys, signature: Blob | None = None, max_size: int | None = None) -> Verified:
        """Returns the content of a signed message, or `blob` with a detached `signature`. Raises unless one of `keys` signed it."""
        return convert(run("pgp.verify", given(blob=blob, keys=_names(keys), signature=signature, max_size=max_size)), Verified)
