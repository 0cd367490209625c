"""A connection to the node, which carries frames."""

import socket
import struct
from typing import Any

# Kinds of frames. frame.go describes their contents.
HELLO, CALL, COMMAND, OPERATION, LOG, RESULT, ERROR, THREAD, STACK = b"HCXOLRETS"

# Flags in the head of a frame that ends a call. sockets.go describes them.
SOCKET, UNCAUGHT = b"s", b"u"

_HEADER = struct.Struct("<BII")
_CHUNK = 1 << 14


class Link:
    """One socket. Its methods raise OSError or EOFError once the node has closed it."""

    def __init__(self, boot: dict[str, Any], identity: int | str) -> None:
        # The base class of socket.socket, so that the module sockets does not observe it.
        if boot["network"] == "unix":
            self._socket = socket.SocketType(socket.AF_UNIX)
            self._socket.connect("\0" + boot["address"][1:])
        else:
            host, port = boot["address"].split(":")
            self._socket = socket.SocketType(socket.AF_INET)
            self._socket.connect((host, int(port)))
            self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._socket.settimeout(None)  # a service may have set a default
        self._rest = b""
        self.send(HELLO, boot["token"].encode(), str(identity).encode())

    def send(self, kind: int, head: bytes, body: bytes) -> None:
        self._socket.sendall(_HEADER.pack(kind, len(head), len(body)) + head + body)

    def receive(self) -> tuple[int, bytes, bytes]:
        data = self._rest or self._socket.recv(_CHUNK)
        if len(data) < _HEADER.size:
            data = self._fill(data, _HEADER.size)
        kind, head, body = _HEADER.unpack_from(data)
        middle = _HEADER.size + head
        end = middle + body
        if len(data) < end:
            data = self._fill(data, end)
        self._rest = data[end:]
        return kind, data[_HEADER.size : middle], data[middle:end]

    def _fill(self, data: bytes, size: int) -> bytes:
        parts, missing = [data], size - len(data)
        while missing:
            part = self._socket.recv(min(missing, 1 << 20))
            if not part:
                raise EOFError
            parts.append(part)
            missing -= len(part)
        return b"".join(parts)

    def close(self) -> None:
        self._socket.close()
