"""Runs concurrent calls, each in a thread, where Lambda's client would use processes."""

import _thread
import atexit
import os
from _queue import SimpleQueue

from . import CALLS_AT_ONCE, ENVIRON, LOGS_JSON, TYPE_CHECKING, current, output
from .bootstrap import report, serve
from .lambda_runtime_client import NEXT, Connection, InvocationRequest, LambdaRuntimeClient
from .trace_id import NAME

if TYPE_CHECKING:
    from typing import Any, Callable, Iterator

    from .bootstrap import Handler

SHORT = 60_000  # bytes of a result that the worker takes whole, however slow its caller is


class NamedLines:
    """The output of several calls: each line is whole and names its call."""

    def __init__(self, stream: "Any") -> None:
        stream.reconfigure(line_buffering=True, errors="backslashreplace")
        self._stream = stream

    def write(self, text: str) -> int:
        if not hasattr(current, "call"):
            self._stream.write(text)
            return len(text)
        request_id = current.call.invoke_id
        *lines, current.begun = (current.begun + text).split("\n")
        for line in lines:
            is_kept = request_id in line or LOGS_JSON and line.startswith("{")
            self._stream.write(f"{line}\n" if is_kept else f"{request_id}\t{line}\n")
        return len(text)

    def writelines(self, texts: "list[str]") -> None:
        self.write("".join(texts))

    def flush(self) -> None:
        if getattr(current, "begun", ""):
            self.write("\n")
        self._stream.flush()

    def __enter__(self) -> "NamedLines":
        return self

    def __exit__(self, *problem: object) -> None:
        pass

    def __getattr__(self, name: str) -> "Any":
        return getattr(self._stream, name)


class Variables(dict):  # type: ignore[type-arg]
    """The content of os.environ, in which each thread has its own trace id."""

    def __missing__(self, name: bytes) -> "Any":
        if name != NAME or getattr(current, "trace_id", None) is None:
            raise KeyError(name)
        return current.trace_id

    def __setitem__(self, name: bytes, value: bytes) -> None:
        if name == NAME:
            current.trace_id = value
        else:
            super().__setitem__(name, value)

    def __delitem__(self, name: bytes) -> None:
        if name == NAME:
            self.__missing__(name)
            current.trace_id = None
        else:
            super().__delitem__(name)

    def __iter__(self) -> "Iterator[bytes]":
        own = [] if getattr(current, "trace_id", None) is None else [NAME]
        return iter([*self.keys(), *own])

    def __len__(self) -> int:
        return super().__len__() + (getattr(current, "trace_id", None) is not None)


def set_trace_id(trace_id: "str | None") -> None:
    current.trace_id = trace_id.encode() if trace_id else None


class SharedConnection:
    """One connection for all threads, so that many calls share a read or a write."""

    def __init__(self, address: str) -> None:
        self.address = address
        self.worker = Connection(address)
        self.events: "SimpleQueue[tuple[bytes, bytes]]" = SimpleQueue()
        self.requests: "SimpleQueue[bytes]" = SimpleQueue()
        self.idle_threads: "list[None]" = []

    def write(self) -> None:
        take = self.requests.get
        while True:
            self.worker.send(take() + b"".join([take() for _ in range(self.requests.qsize())]))

    def read(self, handler: "Handler") -> None:
        self.requests.put(NEXT * CALLS_AT_ONCE)
        while True:
            answer = self.worker.answer()
            if answer[0].startswith(b"HTTP/1.1 200"):
                self.events.put(answer)
                if self.idle_threads:
                    self.idle_threads.pop()
                else:
                    arguments = serve, ThreadClient(self), handler, set_trace_id
                    _thread.start_new_thread(run_then_leave, arguments)


class ThreadClient(LambdaRuntimeClient):
    """Uses a connection of its own for streams and long results, which would hold up others."""

    def __init__(self, shared: SharedConnection) -> None:
        super().__init__(shared.address)
        self._shared = shared
        self._is_new = True
        self._is_streaming = False

    def wait_next_invocation(self) -> InvocationRequest:
        shared = self._shared
        if self._is_new:  # it was started for an event that has already arrived
            self._is_new = False
            current.begun = ""  # the line that this thread has not finished printing
        else:
            if current.begun:
                output.log_sink.write("\n")
            if self._is_streaming or len(self._unsent) > SHORT:
                self.send_now()
                self._is_streaming = False
            shared.idle_threads.append(None)
            shared.requests.put(self._unsent + NEXT)
            self._unsent = b""
        return InvocationRequest(*shared.events.get())

    def send_part(self, data: bytes) -> None:
        self._is_streaming = True
        super().send_part(data)


def run_then_leave(loop: "Callable[..., None]", *arguments: object) -> None:
    """Ends the process as Python would if the loop ran in the main thread."""
    status = 1
    try:
        loop(*arguments)
    except SystemExit as end:
        if isinstance(end.code, int) or end.code is None:
            status = end.code or 0
        else:
            print(end.code)
    except BaseException as problem:
        report(problem, "")
    finally:
        try:
            atexit._run_exitfuncs()
        finally:
            output.leave(status)


def serve_several(address: str, handler: "Handler") -> None:
    ENVIRON.pop(NAME.decode(), None)
    as_bytes: "Any" = os.environb
    ENVIRON._data = as_bytes._data = Variables(ENVIRON._data)
    shared = SharedConnection(address)
    _thread.start_new_thread(run_then_leave, (shared.write,))
    run_then_leave(shared.read, handler)
