"""Waits for a function in a spare sandbox. The worker's class Handover describes the exchange."""

import _socket
import os
import sys
import time

from .lambda_runtime_marshaller import minor_version

# Lambda has imported these before any function. Importing logging would also configure it.
COMMON_MODULES = "collections.abc json string threading warnings weakref".split()


def settings() -> "list[object]":
    """Returns all that the modules of this package read from the environment when imported."""
    names = "AWS_LAMBDA_MAX_CONCURRENCY", "AWS_LAMBDA_LOG_FORMAT", "AWS_LAMBDA_LOG_LEVEL"
    return [minor_version(), *map(os.environ.get, names)]


def receive(worker: "_socket.socket") -> "dict[bytes, bytes]":
    data = b""
    while not data.endswith(b"\0\0"):
        data += worker.recv(65536) or os._exit(0)
    return {name: value for name, _, value in (e.partition(b"=") for e in data[:-2].split(b"\0"))}


def become(environment: "dict[bytes, bytes]") -> None:
    """Leaves the process as if it had started with this environment."""
    zone = os.environ.get("TZ")
    for name in os.environb.keys() - environment.keys():
        del os.environb[name]
    os.environb.update(environment)
    if os.environ.get("TZ") != zone:
        time.tzset()
    os.chdir(os.environ["LAMBDA_TASK_ROOT"])


def await_function() -> None:
    __import__("awslambdaric.__main__")
    for name in COMMON_MODULES:
        __import__(name)
    assumed = settings()
    host, port = os.environ["AWS_LAMBDA_RUNTIME_API"].split(":")
    worker = _socket.socket()
    worker.connect((host.encode(), int(port)))
    worker.sendall(b"\0")
    become(receive(worker))
    worker.sendall(b"\0")
    worker.close()
    if settings() != assumed:
        for name in [name for name in sys.modules if name.startswith("awslambdaric")]:
            del sys.modules[name]
