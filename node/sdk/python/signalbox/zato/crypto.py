"""`self.crypto`. Hashes and ciphertexts have Zato's formats, so stored ones remain valid."""

import base64
import os
import re
from typing import Any

from .unsupported import Partial, fail

KEY_VARIABLE = "ZATO_SECRET_KEY"
PREFIX = "zato.secf."
_ROUNDS = 120_000
_HASH = re.compile(r"\$pbkdf2-sha512\$([1-9][0-9]{0,6})\$([A-Za-z0-9./]*)\$([A-Za-z0-9./]{86})")


def _bytes(data: str | bytes) -> bytes:
    return data if isinstance(data, bytes) else data.encode()


def _encode(data: bytes) -> str:
    return base64.b64encode(data, b"./").decode().rstrip("=")


def _digest(secret: str | bytes, salt: bytes, rounds: int, scheme: str) -> str:
    import hashlib

    if scheme != "zato.default":
        fail("the hash scheme " + scheme)
    return _encode(hashlib.pbkdf2_hmac("sha512", _bytes(secret), salt, rounds))


def _fernet(key: str | bytes | None) -> Any:
    if not (key := key or os.environ.get(KEY_VARIABLE)):
        raise RuntimeError(
            f"there is no encryption key; set {KEY_VARIABLE} on every node to key1 of Zato's secrets.conf, and add it to python_env"
        )
    try:
        return __import__("cryptography.fernet").fernet.Fernet(key)
    except ImportError:
        raise RuntimeError("encryption requires the cryptography library; install it on every node") from None


class Crypto(Partial):
    """Also the class CryptoManager."""

    _label = "self.crypto"

    def __init__(self, *, secret_key: str | bytes | None = None) -> None:
        self._key = secret_key

    @classmethod
    def from_secret_key(cls, secret_key: str | bytes) -> "Crypto":
        return cls(secret_key=secret_key)

    def encrypt(self, data: str | bytes, *, needs_str: bool = False) -> Any:
        token = _fernet(self._key).encrypt(_bytes(data))
        return token.decode() if needs_str else token

    def decrypt(self, encrypted: Any) -> Any:
        """Returns anything but a ciphertext unchanged, because secret input is not encrypted."""
        if isinstance(encrypted, str | bytes) and (token := _bytes(encrypted).removeprefix(PREFIX.encode())).startswith(b"gAAA"):
            return _fernet(self._key).decrypt(token).decode()
        return encrypted

    @staticmethod
    def hash_secret(data: str | bytes, name: str = "zato.default") -> str:
        salt = os.urandom(64)
        return f"$pbkdf2-sha512${_ROUNDS}${_encode(salt)}${_digest(data, salt, _ROUNDS, name)}"

    @staticmethod
    def verify_hash(given: str | bytes, expected: str | bytes, name: str = "zato.default") -> bool:
        import hmac

        if not (match := _HASH.fullmatch(_bytes(expected).decode("latin-1"))):
            raise ValueError("the expected value is not a result of hash_secret")
        return hmac.compare_digest(_digest(given, base64.b64decode(match[2] + "==", b"./"), int(match[1]), name), match[3])

    @staticmethod
    def generate_secret(bits: int = 256, as_str: bool = False) -> Any:
        secret = base64.urlsafe_b64encode(os.urandom(bits // 8))
        return secret.decode() if as_str else secret

    @staticmethod
    def generate_password(bits: int = 192, to_str: bool = False) -> Any:
        return Crypto.generate_secret(bits, to_str)

    @staticmethod
    def generate_key() -> Any:
        return Crypto.generate_secret()

    @staticmethod
    def generate_bytes(size: int) -> bytes:
        return os.urandom(size)

    @staticmethod
    def generate_hex_string(bits: int = 64) -> str:
        return os.urandom(bits // 8).hex()
