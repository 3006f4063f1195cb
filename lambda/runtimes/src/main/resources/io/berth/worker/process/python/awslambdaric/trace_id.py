"""Shows each call its trace id in the variable _X_AMZN_TRACE_ID."""

import os

from . import ENVIRON, TYPE_CHECKING

if TYPE_CHECKING:
    from typing import Any

NAME = b"_X_AMZN_TRACE_ID"

CALLS_WITHOUT_BUFFER = 1_000
LONGEST_BUFFERED = 1_000


class TraceVariable:
    """The variable of a process that runs one call at a time.

    The C library never frees a value that os.environ has set, so a busy function would run out
    of memory. It therefore gets one buffer, which each call overwrites. That takes ctypes, which
    is too slow to import for the first calls.
    """

    def __init__(self) -> None:
        self._calls = 0
        self._buffer: "Any" = None
        self._putenv: "Any" = None
        self._buffered: object = self  # the value in os.environ while the buffer is in use

    def set(self, trace_id: "str | None") -> None:
        if not trace_id:
            os.environb.pop(NAME, None)
            return
        value = trace_id.encode()
        if self._buffer is None or len(value) > LONGEST_BUFFERED:
            os.environb[NAME] = value
            self._calls += 1
            if self._calls == CALLS_WITHOUT_BUFFER:
                self._make_buffer()
        else:
            self._buffer.value = b"_X_AMZN_TRACE_ID=" + value
            if ENVIRON._data.get(NAME) is not self._buffered:
                self._putenv(self._buffer)
            ENVIRON._data[NAME] = self._buffered = value

    def _make_buffer(self) -> None:
        try:
            import ctypes

            self._putenv = ctypes.PyDLL(None).putenv
            self._buffer = ctypes.create_string_buffer(len(NAME) + LONGEST_BUFFERED + 2)
            # The C library reads the buffer until the process has ended.
            ctypes.pythonapi.Py_IncRef(ctypes.py_object(self._buffer))
        except Exception:  # this Python has no ctypes, or the function hides it
            self._buffer = None
