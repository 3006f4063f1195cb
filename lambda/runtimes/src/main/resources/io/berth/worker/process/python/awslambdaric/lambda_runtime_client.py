"""Talks to the Runtime API of a Berth worker. It reads only as much HTTP as the worker writes."""

import _socket

from . import TYPE_CHECKING
from .ahead import DROPPED, HEADER, Marks
from .lambda_runtime_marshaller import JSON, LambdaMarshaller, to_json
from .output import leave

if TYPE_CHECKING:
    from typing import Any

# The worker recognises these requests by their bytes, and skips its HTTP parser.
NEXT = b"GET /2018-06-01/runtime/invocation/next HTTP/1.1\r\nHost: berth\r\n\r\n"
POST = b"POST /2018-06-01/runtime/%s HTTP/1.1\r\nHost: berth\r\n"
WHOLE = POST + b"Content-Type: %s\r\nContent-Length: %d\r\n\r\n%s"
RESULT = WHOLE.replace(b"%s", b"invocation/%s/response", 1)
ACCEPTED = (
    b"HTTP/1.1 202 Accepted\r\nContent-Type: application/json\r\n"
    b'Content-Length: 15\r\n\r\n{"status":"OK"}'
)
# Bytes of a result that reach the worker even if the process exits at once.
SHORT = 20_000
USUAL_HEADERS = [
    "Content-Type:",
    "Content-Length:",
    "Lambda-Runtime-Aws-Request-Id:",
    "Lambda-Runtime-Deadline-Ms:",
    "Lambda-Runtime-Invoked-Function-Arn:",
    "Berth-Invocation-Id:",
    "Lambda-Runtime-Trace-Id:",
]


def as_bytes(body: "str | bytes") -> bytes:
    """UTF-8 cannot hold half a surrogate pair. Python's escape for one is also JSON's."""
    return body if isinstance(body, bytes) else body.encode("utf-8", "backslashreplace")


class InvocationRequest:
    """A call. The defaults are for the headers that most calls lack."""

    client_context: "str | None" = None
    cognito_identity: "str | None" = None
    tenant_id: "str | None" = None

    def __init__(self, head: bytes, event_body: bytes) -> None:
        self.event_body = event_body
        words: "list[Any]" = head.decode().split(None, 16)
        if len(words) == 17 and words[3::2] == USUAL_HEADERS and "\r" not in words[16]:
            self.content_type = words[4]
            self.invoke_id = words[8]
            self.deadline_time_in_ms = int(words[10])
            self.invoked_function_arn = words[12]
            self.x_amzn_trace_id = words[16]
        else:
            self._read_any(head.decode())

    def _read_any(self, head: str) -> None:
        headers = dict(line.split(": ", 1) for line in head.split("\r\n")[1:])
        self.content_type = headers.get("Content-Type", JSON)
        self.invoke_id = headers["Lambda-Runtime-Aws-Request-Id"]
        self.deadline_time_in_ms = int(headers["Lambda-Runtime-Deadline-Ms"])
        self.invoked_function_arn = headers.get("Lambda-Runtime-Invoked-Function-Arn", "")
        self.x_amzn_trace_id = headers.get("Lambda-Runtime-Trace-Id")
        self.client_context = headers.get("Lambda-Runtime-Client-Context")
        self.cognito_identity = headers.get("Lambda-Runtime-Cognito-Identity")
        self.tenant_id = headers.get("Lambda-Runtime-Aws-Tenant-Id")


class Connection:
    def __init__(self, address: str) -> None:
        host, port = address.split(":")
        self._socket = _socket.socket()
        self._socket.settimeout(None)  # the function may have set a default
        self._socket.setsockopt(_socket.IPPROTO_TCP, _socket.TCP_NODELAY, 1)
        self._socket.connect((host.encode(), int(port)))
        self._read = b""
        self._at = 0
        self.send = self._socket.sendall

    def answer(self) -> "tuple[bytes, bytes]":
        """Waits for the head and body of the next response."""
        if self._at == len(self._read):
            self._read, self._at = self._receive(), 0
        while (blank := self._read.find(b"\r\n\r\n", self._at)) < 0:
            self._read, self._at = self._read[self._at :] + self._receive(), 0
        head, start = self._read[self._at : blank], blank + 4
        self._at = start + int(head.partition(b"\nContent-Length: ")[2].partition(b"\r")[0])
        if self._at <= len(self._read):
            return head, self._read[start : self._at]
        parts = [self._read[start:]]
        while self._at > len(self._read):
            self._at -= len(self._read)
            self._read = self._receive()
            parts.append(self._read[: self._at])
        return head, b"".join(parts)

    def skip_answer(self) -> None:
        """Waits for the next response and drops it. The usual one need not be parsed."""
        if self._at == len(self._read):
            self._read, self._at = self._receive(), 0
        if self._read.startswith(ACCEPTED, self._at):
            self._at += len(ACCEPTED)
        else:
            self.answer()

    def has_event(self) -> bool:
        """Returns whether a call that was sent ahead has begun to arrive."""
        return self._read.find(HEADER, self._at) >= 0

    def event(self) -> "tuple[bytes, bytes]":
        """Waits for the next call, and drops the responses to results before it."""
        while True:
            if self._at == len(self._read):
                self._read, self._at = self._receive(), 0
            if self._read.startswith(ACCEPTED, self._at):
                self._at += len(ACCEPTED)
            elif (answer := self.answer())[0].startswith(b"HTTP/1.1 200"):
                return answer

    def _receive(self) -> bytes:
        return self._socket.recv(65536) or leave(0)


class LambdaRuntimeClient:
    # A function may replace it, to read events and write results in its own way.
    marshaller = LambdaMarshaller()

    # Whether a result is sent with the request for the next call, which saves a round trip.
    holds_back = False

    def __init__(self, lambda_runtime_address: str) -> None:
        self.lambda_runtime_address = lambda_runtime_address
        self._connection: "Connection | None" = None
        self._unsent = b""
        self._result = b""
        self._next = NEXT
        self._has_streamed = False

    def take_calls_ahead(self, marks: Marks) -> None:
        """Lets the worker send calls before they are asked for."""
        self._marks = marks
        self._next = NEXT[:-2] + self._marks.offer() + b"\r\n"

    def wait_next_invocation(self) -> InvocationRequest:
        worker = self._connection or self._connect()
        requests, result = self._unsent + self._next, self._result
        may_follow = len(requests) <= SHORT and not self._has_streamed
        self._unsent, self._result, self._next, self._has_streamed = b"", b"", NEXT, False
        if not (worker.has_event() and self._marks.takes(result)):
            worker.send(requests)
            result = b""
        head, event = worker.event()
        head, _, terms = head.partition(HEADER)
        if terms:
            key, begin_by_us = terms.split()
            is_marked = may_follow and self._marks.write(key, result)
            if not (is_marked and self._marks.is_before(begin_by_us)):
                unsent = requests if result and not is_marked else b""
                worker.send(unsent + DROPPED % (len(key), key))
                # The calls behind a dropped one are dropped too.
                head = HEADER
                while HEADER in head:
                    head, event = worker.event()
        return InvocationRequest(head, event)

    def post_invocation_result(
        self, invoke_id: str, result_data: "str | bytes", content_type: str = JSON
    ) -> None:
        body = as_bytes(result_data)
        self._result = body if content_type == JSON else b""
        self.end_request(RESULT % (invoke_id.encode(), content_type.encode(), len(body), body))

    def post_invocation_error(
        self, invoke_id: str, error_response_data: str, xray_fault: str
    ) -> None:
        self._post(f"invocation/{invoke_id}/error", error_response_data)

    def post_init_error(
        self, error_response_data: "dict[str, Any]", error_type_override: "str | None" = None
    ) -> None:
        self._post("init/error", to_json(error_response_data))

    def _post(self, path: str, text: str) -> None:
        body = as_bytes(text)
        self.end_request(WHOLE % (path.encode(), JSON.encode(), len(body), body))

    def send_part(self, data: bytes) -> None:
        """Sends a part of a request, which end_request must follow."""
        self._has_streamed = True
        (self._connection or self._connect()).send(data)

    def end_request(self, rest: bytes) -> None:
        self._unsent = rest
        if not self.holds_back:
            self.send_now()

    def send_now(self) -> None:
        """Sends what is held back, and waits until the worker has taken it."""
        if self._unsent:
            worker = self._connection or self._connect()
            worker.send(self._unsent)
            self._unsent = self._result = b""
            worker.skip_answer()

    def _connect(self) -> Connection:
        self._connection = Connection(self.lambda_runtime_address)
        return self._connection
