"""The function's standard streams, and the log that the runtime writes to."""

import io
import os
import sys

from . import CALLS_AT_ONCE, TYPE_CHECKING

if TYPE_CHECKING:
    from typing import Any, NoReturn


class Unbuffered(io.TextIOWrapper):
    """A standard stream that loses nothing if the process is killed."""

    def __exit__(self, *problem: object) -> None:
        """Leaves the stream open, so that "with sys.stdout" works in every call."""


class LogSink:
    """Takes log records. As in Lambda, redirecting sys.stdout does not redirect them."""

    def log(self, msg: str, frame_type: object = None) -> None:
        self.write(msg if msg.endswith("\n") else msg + "\n")

    def log_error(self, message_lines: "list[str]") -> None:
        self.log("\n".join(message_lines))

    def write(self, lines: str) -> object:
        data = lines.encode(errors="backslashreplace")
        while data:
            data = data[os.write(1, data) :]
        return None


log_sink: "Any" = LogSink()

# The streams that need no flush after a call.
unbuffered: "list[Any]" = [None, None]


def install() -> None:
    if CALLS_AT_ONCE > 1:
        from .threads import NamedLines

        lines: "Any" = NamedLines(sys.stdout)
        sys.stdout = sys.stderr = unbuffered[0] = unbuffered[1] = lines
        log_sink.write = lines.write
        return
    for number, name in (1, "stdout"), (2, "stderr"):
        file: "Any" = io.FileIO(number, "w", closefd=False)
        file.name = f"<{name}>"
        stream: "Any" = Unbuffered(
            file, getattr(sys, name).encoding, "backslashreplace", write_through=True
        )
        stream.mode = "w"
        unbuffered[number - 1] = stream
        setattr(sys, name, stream)
        setattr(sys, f"__{name}__", stream)


def flush() -> None:
    """Flushes the standard streams, whatever the function has replaced them with."""
    for stream in sys.stdout, sys.stderr:
        try:
            stream.flush()
        except Exception:
            pass


def leave(status: int) -> "NoReturn":
    """Ends the process from any thread, without waiting for the function's threads."""
    flush()
    os._exit(status)
