"""The test suite of accounts.py."""

import random
import socket
import threading
import time
import unittest


def call(request: str) -> str:
    while True:
        try:
            with socket.create_connection(("n0", 8000), timeout=2) as connection:
                connection.sendall(request.encode())
                if response := connection.recv(100):
                    return response.decode()
        except OSError:
            time.sleep(0.2)


class Accounts(unittest.TestCase):
    def test_name_has_one_owner(self) -> None:
        owners: set[str] = set()
        other = threading.Thread(target=lambda: owners.add(call("register admin ann")))
        other.start()
        owners.add(call("register admin bob"))
        other.join()
        self.assertEqual(len(owners), 1)

    def test_logout_is_final(self) -> None:
        for session in range(3):
            call(f"login session{session}")
            call(f"logout session{session}")
            time.sleep(0.2)
            self.assertEqual(call(f"get session{session}"), "revoked")

    def test_recovery_code_is_stored(self) -> None:
        code = f"{random.randrange(10000):04}"
        call(f"set-code code {code}")
        self.assertEqual(call("get code"), code)
