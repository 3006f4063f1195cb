"""Decides whether a call that the worker has sent ahead may begin (rule 65).

The worker reads its clock and then looks for the call's mark, so the mark must be written before
the clock is read.
"""

from os import dup, write
from time import monotonic_ns

HEADER = b"\r\nBerth-Ahead: "
DROPPED = b"POST /berth/dropped HTTP/1.1\r\nContent-Length: %d\r\n\r\n%s"
# Bytes of a result that fit into a mark, which a pipe must take in one piece.
LONGEST_RESULT = 4_000
# Only a request wakes the worker, so results go into marks for at most this long after one.
LONGEST_QUIET_NS = 250_000

# Libraries that freeze the time replace the clock in every module, but do not look into a list.
CLOCK = [monotonic_ns]


class Marks:
    """Writes to the worker's pipe, even if the function redirects its standard output."""

    def __init__(self) -> None:
        self._output = dup(1)
        self._quiet_until_ns = 0

    def offer(self) -> bytes:
        """Returns the header that offers to take calls ahead."""
        return b"Berth-Clock: %d\r\n" % (CLOCK[0]() // 1000)

    def takes(self, result: bytes) -> bool:
        """Returns whether a result should go into the next call's mark."""
        return 0 < len(result) <= LONGEST_RESULT and CLOCK[0]() < self._quiet_until_ns

    def write(self, key: bytes, result: bytes) -> bool:
        try:
            write(self._output, b"\0\x1e%s %d\n%s" % (key, len(result), result))
        except OSError:
            return False
        if not result:
            self._quiet_until_ns = CLOCK[0]() + LONGEST_QUIET_NS
        return True

    def is_before(self, time_us: bytes) -> bool:
        return CLOCK[0]() < int(time_us) * 1000
