"""JSON over HTTP, with one request for each connection."""

from __future__ import annotations

import json
import os
import socket

from twin import TYPE_CHECKING, Json

if TYPE_CHECKING:
    import ssl

PORT = 8000
contexts: dict[bool, ssl.SSLContext] = {}


class NotSent(ConnectionError):
    """The request certainly had no effect."""


def encrypt(connection: socket.socket, is_server: bool) -> socket.socket:
    import ssl

    if is_server not in contexts:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER if is_server else ssl.PROTOCOL_TLS_CLIENT)
        pem = os.path.dirname(__file__) + "/../tls.pem"
        if is_server:
            context.load_cert_chain(pem)
        else:
            context.load_verify_locations(pem)
        contexts[is_server] = context
    return contexts[is_server].wrap_socket(connection, is_server, server_hostname=None if is_server else "twin")


def encode(first_line: str, body: Json) -> bytes:
    data = json.dumps(body)
    return f"{first_line}\r\nConnection: close\r\nContent-Length: {len(data)}\r\n\r\n{data}".encode()


def receive(connection: socket.socket) -> Json:
    """Returns the body of a request or response, or a bare line of JSON. Raises OSError or ValueError."""
    data = b""
    while chunk := connection.recv(65536):
        data += chunk
        head, gap, body = (b"0", b"\n", data) if data.startswith(b"{") else data.partition(b"\r\n\r\n")
        if gap and len(body) >= int(head.split()[-1]):
            message: Json = json.loads(body)
            return message
    raise ConnectionResetError("the connection closed before the end of the message")


def connect(host: str, uses_tls: bool, timeout_s: float | None) -> socket.socket:
    connection = socket.socket()
    connection.settimeout(timeout_s)
    try:
        connection.connect((host, PORT))
        return encrypt(connection, False) if uses_tls else connection
    except OSError as cause:
        connection.close()
        raise NotSent(f"cannot connect to {host}") from cause


def ask(host: str, body: Json, uses_tls: bool, timeout_s: float | None, is_http: bool = True) -> Json:
    with connect(host, uses_tls, timeout_s) as connection:
        request = encode(f"POST /{body['type']} HTTP/1.1\r\nHost: {host}", body)
        connection.sendall(request if is_http else json.dumps(body).encode() + b"\n")
        return receive(connection)
