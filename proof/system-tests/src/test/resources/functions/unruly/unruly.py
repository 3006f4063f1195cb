"""Misbehaves as its event says. Each way is bounded, in case a limit fails."""

import contextlib
import hashlib
import os
import signal
import socket
import threading
import time
import urllib.parse
from typing import Any, Callable

LONGEST_SECONDS = 30
IDENTITY = os.urandom(8).hex()


def start_child() -> int:
    return os.posix_spawnp("sleep", ["sleep", "600"], os.environ, setsid=True)


def hold() -> None:
    """Keeps its sandbox busy until the test ends the child."""
    os.waitpid(start_child(), 0)


def fork() -> None:
    for _ in range(1100):
        start_child()


def fill_disk() -> None:
    with open(os.path.join(os.environ["TMPDIR"], "full"), "wb") as file:
        for _ in range(600):
            file.write(bytes(1 << 20))


def print_on() -> None:
    signal.alarm(LONGEST_SECONDS)
    while True:
        print("on and on " * 10)


def ignore_term() -> None:
    signal.signal(signal.SIGTERM, signal.SIG_IGN)
    start_child()
    time.sleep(LONGEST_SECONDS)


def spin() -> None:
    signal.alarm(LONGEST_SECONDS)
    gate, opener = os.pipe()

    def work() -> None:
        os.read(gate, 1)
        # Without the interpreter's lock, so that each thread wants a processor.
        hashlib.pbkdf2_hmac("sha256", b"", b"", 1 << 30)

    for _ in range(1000):
        threading.Thread(target=work).start()
    os.close(opener)
    work()


def call(protocol: str, port: str) -> None:
    """Goes to the host at which the front end of the test's cell is."""
    host = urllib.parse.urlsplit(os.environ["AWS_ENDPOINT_URL"]).hostname
    kind = socket.SOCK_STREAM if protocol == "tcp" else socket.SOCK_DGRAM
    with socket.socket(type=kind) as connection:
        connection.connect((host, int(port)))
        connection.settimeout(1)
        # The kernel limits how often it tells of a refused datagram.
        for _ in range(10 if protocol == "udp" else 0):
            with contextlib.suppress(socket.timeout):
                connection.send(b"")
                connection.recv(1)


WAYS: dict[str, Callable[..., object]] = {
    "behave": lambda: None,
    "hold": hold,
    "exit": lambda: os._exit(7),
    "die": lambda: os.kill(os.getpid(), signal.SIGKILL),
    "fork": fork,
    "disk": fill_disk,
    "memory": lambda: b"x" * (300 << 20),
    "print": print_on,
    "ignore": ignore_term,
    "spin": spin,
    "call": call,
}


def handler(event: str, context: Any) -> str:
    way, *arguments = event.split()
    WAYS[way](*arguments)
    return IDENTITY
