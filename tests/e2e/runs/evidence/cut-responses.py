"""A server that never finishes a response, and its client. usage: cut-responses.py [serve]"""

import socket
import sys
import time

PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
GET = bytes([0, 0, 2, 1, 5, 0, 0, 0, 1, 0x82, 0x84])
CANCEL = bytes([0, 0, 4, 3, 0, 0, 0, 0, 1, 0, 0, 0, 8])
HALF = b"HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\nhalf"

if sys.argv[1:]:
    server, kept = socket.create_server(("", 8000)), []
    while True:
        kept.append(server.accept()[0])
        request = kept[-1].recv(100)
        if request.startswith(b"GET"):
            kept[-1].sendall(b"not HTTP\r\n" if b"/garbage" in request else HALF)
        if b"/cut" in request:
            time.sleep(1)
            kept.pop().close()

connections = []
for first, wait in (b"GET /cut HTTP/1.1\r\n\r\n", 2), (b"GET /garbage HTTP/1.1\r\n\r\n", 0.1), (PREFACE + GET, 0.5):
    connections.append(socket.create_connection(("n0", 8000)))
    connections[-1].sendall(first)
    time.sleep(wait)
connections[-1].sendall(CANCEL)
with socket.create_connection(("n0", 8000)) as connection:
    connection.sendall(b"GET /left HTTP/1.1\r\n\r\n")
    time.sleep(0.3)
time.sleep(20)
sys.exit("AssertionError: expected: <Order> but was: <null> in __init__")
