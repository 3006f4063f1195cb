"""A function that tries its limits. Its event is the name of an action and an argument."""
import errno
import os
import subprocess


def variable(name: str) -> str:
    return os.environ[name]


def allocate(megabytes: str) -> int:
    return len(b"x" * (int(megabytes) << 20)) >> 20


def child(megabytes: str) -> int:
    return subprocess.call(["dd", "if=/dev/zero", "of=/dev/null", f"bs={megabytes}M", "count=1"])


def hold(seconds: str) -> int:
    return subprocess.call(["sleep", seconds])


def space(_: str) -> int:
    status = os.statvfs("/tmp")
    return status.f_bavail * status.f_frsize >> 20


def fill(_: str) -> int:
    """Writes to /tmp until it is full, and returns the megabytes that fitted."""
    block = b"x" * (1 << 20)
    with open("/tmp/full", "wb", buffering=0) as file:
        try:
            while True:
                file.write(block)
        except OSError as error:
            if error.errno != errno.ENOSPC:
                raise
        return file.tell() >> 20


def handler(event: list[str], context: object) -> object:
    return globals()[event[0]](event[1])
