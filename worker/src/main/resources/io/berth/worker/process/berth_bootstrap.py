"""Runs a Python handler against the Runtime API of a Berth worker.

It imports next to nothing: json, socket, typing and logging each take about as long
as the start of Python itself. It reads only as much HTTP as the worker writes.
"""

import _json
import _socket
import _thread
import os
import sys
import time

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, Generator, NoReturn, TextIO

    Handler = Callable[[Any, "Context"], Any]
    Send = Callable[[bytes], None]

NEXT = b"GET /2018-06-01/runtime/invocation/next HTTP/1.1\r\nHost: berth\r\n\r\n"
POST = b"POST /2018-06-01/runtime/%s HTTP/1.1\r\nHost: berth\r\n"
WHOLE = POST + b"Content-Type: application/json\r\nContent-Length: %d\r\n\r\n%s"
STREAM = POST + (
    b"Lambda-Runtime-Function-Response-Mode: streaming\r\n"
    b"Content-Type: application/octet-stream\r\nTransfer-Encoding: chunked\r\n\r\n"
)
TRAILERS = (
    b"0\r\nLambda-Runtime-Function-Error-Type: Unhandled\r\n"
    b"Lambda-Runtime-Function-Error-Body: %s\r\n\r\n"
)
ACCEPTED = (
    b"HTTP/1.1 202 Accepted\r\nContent-Type: application/json\r\n"
    b'Content-Length: 15\r\n\r\n{"status":"OK"}'
)
# What os.environ holds. To read or set a variable through that takes several calls.
ENVIRONMENT: "dict[bytes, bytes]" = getattr(os.environ, "_data", {})
CALLS_AT_ONCE = int(os.environ.get("AWS_LAMBDA_MAX_CONCURRENCY", "1"))
SHORT = 60_000  # bytes of a result that the worker takes whole, however slow its caller is
GENERATOR = type(each for each in "")
NAMESPACE: "Any" = type(sys.implementation)  # types.SimpleNamespace

# The request id of the call that each thread handles.
calls: "dict[int, str]" = {}


class Fault(Exception):
    """A failure outside the handler's code: Lambda's name for it, and a message."""


# ---- JSON by the C half of module json; what that cannot do goes to the module itself

SCAN = _json.make_scanner(
    NAMESPACE(
        strict=True,
        object_hook=None,
        object_pairs_hook=None,
        parse_float=float,
        parse_int=int,
        parse_constant=float,
    )
)


def decode(data: bytes) -> "Any":
    try:
        text = data.decode().strip(" \t\r\n")
        value, end = SCAN(text, 0)
        if end == len(text):
            return value
    except Exception:
        pass
    import json

    try:
        return json.loads(data)
    except ValueError as problem:
        raise Fault("Runtime.UnmarshalError", f"Unable to unmarshal input: {problem}")


class Digits(str):
    """A Decimal as it is written: a float would round it."""


def plain(value: "Any") -> "Any":
    kind = type(value).__name__
    if kind == "Decimal":
        return Digits(value)
    if isinstance(value, bytes):
        return value.decode()
    raise TypeError(f"Object of type {kind} is not JSON serializable")


def quote_but_digits(text: str) -> str:
    return text if isinstance(text, Digits) else _json.encode_basestring_ascii(text)


def dump(value: "Any", default: "Any", quote: "Any") -> bytes:
    write = _json.make_encoder({}, default, quote, None, ": ", ", ", False, False, True)
    return "".join(write(value, 0)).encode()


def encode(value: "Any") -> bytes:
    try:
        try:
            return dump(value, None, _json.encode_basestring_ascii)
        except TypeError:  # not only JSON's own types, which need no call of Python
            return dump(value, plain, quote_but_digits)
    except Exception as problem:
        raise Fault("Runtime.MarshalError", f"Unable to marshal response: {problem}")


# ---- what the handler sees


class Context:
    """The second argument of a handler, with the names that it has at Lambda."""

    function_name = os.environ.get("AWS_LAMBDA_FUNCTION_NAME")
    function_version = os.environ.get("AWS_LAMBDA_FUNCTION_VERSION")
    memory_limit_in_mb = os.environ.get("AWS_LAMBDA_FUNCTION_MEMORY_SIZE")
    log_group_name = os.environ.get("AWS_LAMBDA_LOG_GROUP_NAME")
    log_stream_name = os.environ.get("AWS_LAMBDA_LOG_STREAM_NAME")
    identity = NAMESPACE(cognito_identity_id=None, cognito_identity_pool_id=None)
    tenant_id = None

    def __init__(self, request_id: str, head: bytes) -> None:
        self.aws_request_id = request_id
        self._head = head

    @property
    def invoked_function_arn(self) -> str:
        return header(self._head, b"\nLambda-Runtime-Invoked-Function-Arn: ").decode()

    @property
    def client_context(self) -> "Any":
        given = header(self._head, b"\nLambda-Runtime-Client-Context: ")
        if not given:
            return None
        parts = decode(given)
        client = NAMESPACE(**parts["client"]) if parts.get("client") else None
        return NAMESPACE(custom=parts.get("custom"), env=parts.get("env"), client=client)

    def get_remaining_time_in_millis(self) -> int:
        deadline = int(header(self._head, b"\nLambda-Runtime-Deadline-Ms: "))
        return max(0, deadline - int(time.time() * 1000))

    def log(self, message: object) -> None:
        sys.stdout.write(str(message))


class LoggingHook:
    """Gives the root logger a handler, as Lambda does, once the function imports it."""

    def find_spec(self, name: str, path: "Any", target: "Any" = None) -> "Any":
        if name != "logging":
            return None
        from importlib.machinery import PathFinder

        spec: "Any" = PathFinder.find_spec(name)
        load = spec.loader.exec_module

        def load_and_configure(module: "Any") -> None:
            load(module)
            configure_logging(module)

        spec.loader.exec_module = load_and_configure
        return spec


def configure_logging(logging: "Any") -> None:
    def name_call(record: "Any") -> bool:
        record.aws_request_id = calls.get(_thread.get_ident(), "")
        return True

    handler = logging.StreamHandler(sys.stdout)
    handler.addFilter(name_call)
    handler.formatter = logging.Formatter(
        "[%(levelname)s]\t%(asctime)s.%(msecs)03dZ\t%(aws_request_id)s\t%(message)s",
        "%Y-%m-%dT%H:%M:%S",
    )
    handler.formatter.converter = time.gmtime
    logging.root.addHandler(handler)


class NamedLines:
    """Output of several calls at once: each line is whole and names its call."""

    def __init__(self, stream: "TextIO") -> None:
        self._stream = stream
        self._begun: "dict[int, str]" = {}

    def write(self, text: str) -> int:
        thread = _thread.get_ident()
        if thread not in calls:
            return self._stream.write(text)
        *lines, self._begun[thread] = (self._begun.get(thread, "") + text).split("\n")
        for line in lines:
            name = "" if calls[thread] in line[:80] else calls[thread] + "\t"
            self._stream.write(name + line + "\n")
        return len(text)

    def flush(self) -> None:
        if self._begun.get(_thread.get_ident()):
            self.write("\n")
        self._stream.flush()

    def __getattr__(self, name: str) -> "Any":
        return getattr(self._stream, name)


# ---- the worker


def header(head: bytes, start: bytes) -> bytes:
    """The start is a line feed, a name and ": "."""
    return head.partition(start)[2].partition(b"\r")[0]


class Connection:
    def __init__(self) -> None:
        host, port = os.environ["AWS_LAMBDA_RUNTIME_API"].split(":")
        self._socket = _socket.socket()
        self._socket.setsockopt(_socket.IPPROTO_TCP, _socket.TCP_NODELAY, 1)
        self._socket.connect((host.encode(), int(port)))
        self._socket.settimeout(None)  # the function may have set a default
        self._read = b""
        self._at = 0
        self.send = self._socket.sendall

    def answer(self) -> "tuple[bytes, bytes]":
        """Waits for head and body of the next answer."""
        while (blank := self._read.find(b"\r\n\r\n", self._at)) < 0:
            self._read, self._at = self._read[self._at :] + self._receive(), 0
        head, start = self._read[self._at : blank], blank + 4
        length = int(header(head, b"\nContent-Length: "))
        self._at = start + length
        if self._at <= len(self._read):
            return head, self._read[start : self._at]
        parts = [self._read[start:]]
        while self._at > len(self._read):
            self._at -= len(self._read)
            self._read = self._receive()
            parts.append(self._read[: self._at])
        return head, b"".join(parts)

    def skip_answer(self) -> None:
        """Waits for the next answer and drops it. The usual one need not be parsed."""
        if self._at == len(self._read):
            self._read, self._at = self._receive(), 0
        if self._read.startswith(ACCEPTED, self._at):
            self._at += len(ACCEPTED)
        else:
            self.answer()

    def _receive(self) -> bytes:
        return self._socket.recv(65536) or leave(0)


def flush() -> None:
    sys.stdout.flush()
    sys.stderr.flush()


def leave(status: int) -> "NoReturn":
    """Ends the process from any thread, without waiting for the function's threads."""
    try:
        flush()
    finally:
        os._exit(status)


def report(problem: BaseException, request_id: str) -> bytes:
    """Prints a failure, and returns it as the body of an error."""
    stack: "list[str]" = []
    if isinstance(problem, Fault):
        kind, message = problem.args
    else:
        kind, message = type(problem).__name__, str(problem)
        stack = stack_of(problem)
    trace = "Traceback (most recent call last):\n" + "".join(stack) if stack else ""
    sys.stdout.write(f"[ERROR] {kind}: {message}\n{trace}")
    return encode(
        {
            "errorMessage": message,
            "errorType": kind,
            "requestId": request_id,
            "stackTrace": stack,
        }
    )


def stack_of(problem: BaseException) -> "list[str]":
    try:
        import traceback

        frames = traceback.extract_tb(problem.__traceback__)
        return traceback.format_list([f for f in frames if f.filename != __file__])
    except Exception:  # a file of the function, as token.py, hides one of Python's
        return []


def whole(path: bytes, body: bytes) -> bytes:
    return WHOLE % (path, len(body), body)


def chunk(part: object) -> bytes:
    if isinstance(part, (bytes, bytearray, memoryview)):
        data = bytes(part)
    else:
        data = part.encode() if isinstance(part, str) else encode(part) + b"\n"
    return b"%x\r\n%s\r\n" % (len(data), data) if data else b""


def stream(send: "Send", path: bytes, parts: "Generator[Any, Any, Any]", request_id: str) -> bytes:
    """Sends what a generator yields, and returns the end of that request."""
    send(STREAM % path + chunk(next(parts, b"")))
    try:
        for part in parts:
            send(chunk(part))
    except Exception as problem:
        from binascii import b2a_base64

        return TRAILERS % b2a_base64(report(problem, request_id), newline=False)
    return b"0\r\n\r\n"


def call(handler: "Handler", send: "Send", head: bytes, event: bytes) -> bytes:
    """Handles one call, and returns what is left to send of its result."""
    name = header(head, b"\nLambda-Runtime-Aws-Request-Id: ")
    request_id = calls[_thread.get_ident()] = name.decode()
    path = b"invocation/%s/response" % name
    if CALLS_AT_ONCE == 1:
        trace_id = header(head, b"\nLambda-Runtime-Trace-Id: ")
        if ENVIRONMENT.get(b"_X_AMZN_TRACE_ID") != trace_id:
            os.environb[b"_X_AMZN_TRACE_ID"] = trace_id
    try:
        result = handler(decode(event), Context(request_id, head))
        if isinstance(result, GENERATOR):
            return stream(send, path, result, request_id)
        return whole(path, result if isinstance(result, bytes) else encode(result))
    except Exception as problem:
        return whole(b"invocation/%s/error" % name, report(problem, request_id))


def serve_one(handler: "Handler") -> None:
    worker = Connection()
    worker.send(NEXT)
    while True:
        rest = call(handler, worker.send, *worker.answer())
        flush()
        worker.send(rest + NEXT)  # together, which saves a round trip
        worker.skip_answer()


class OwnConnection:
    """For streams and long results, which must not hold up other calls."""

    _worker: "Connection | None" = None
    is_posting = False

    def send(self, data: bytes) -> None:
        self._worker = self._worker or Connection()
        self._worker.send(data)
        self.is_posting = True

    def end(self, rest: bytes) -> None:
        self.send(rest)
        assert self._worker
        self._worker.answer()
        self.is_posting = False


def serve_several(handler: "Handler") -> None:
    """A thread for each call, but one connection: many calls share a read or a write."""
    from _queue import SimpleQueue

    worker = Connection()
    events: "SimpleQueue[tuple[bytes, bytes]]" = SimpleQueue()
    requests: "SimpleQueue[bytes]" = SimpleQueue()
    idle_threads: "list[None]" = []

    def handle() -> None:
        own = OwnConnection()
        while True:
            rest = call(handler, own.send, *events.get())
            flush()
            if own.is_posting or len(rest) > SHORT:
                own.end(rest)
                rest = b""
            idle_threads.append(None)
            requests.put(rest + NEXT)

    def write() -> None:
        while True:
            first = requests.get()
            worker.send(first + b"".join([requests.get() for _ in range(requests.qsize())]))

    _thread.start_new_thread(run_then_leave, (write,))
    requests.put(NEXT * CALLS_AT_ONCE)
    while True:
        answer = worker.answer()
        if answer[0].startswith(b"HTTP/1.1 200"):
            events.put(answer)
            if idle_threads:
                idle_threads.pop()
            else:
                _thread.start_new_thread(run_then_leave, (handle,))


def run_then_leave(loop: "Callable[..., None]", *arguments: object) -> None:
    try:
        loop(*arguments)
    except SystemExit as end:
        if isinstance(end.code, int) or end.code is None:
            leave(end.code or 0)
        print(end.code)
    except BaseException as problem:
        report(problem, "")
    finally:
        leave(1)


def load(name: str) -> "Any":
    module, _, function = name.replace("/", ".").rpartition(".")
    if not module:
        raise Fault(
            "Runtime.MalformedHandlerName",
            f"Bad handler '{name}': expected module.function",
        )
    try:
        __import__(module)
    except ImportError as problem:
        raise Fault("Runtime.ImportModuleError", f"Unable to import module '{module}': {problem}")
    except SyntaxError as problem:
        raise Fault("Runtime.UserCodeSyntaxError", f"Syntax error in module '{module}': {problem}")
    handler = getattr(sys.modules[module], function, None)
    if not callable(handler):
        raise Fault("Runtime.HandlerNotFound", f"Handler '{function}' missing on module '{module}'")
    return handler


def main() -> None:
    sys.path[0] = os.environ["LAMBDA_TASK_ROOT"]
    del sys.argv[1:]
    output: "Any" = sys.stdout
    output.reconfigure(line_buffering=True, errors="backslashreplace")
    if CALLS_AT_ONCE > 1:
        output = NamedLines(output)
        sys.stdout = sys.stderr = output
    if "logging" in sys.modules:
        configure_logging(sys.modules["logging"])
    else:
        sys.meta_path.insert(0, LoggingHook())
    try:
        handler = load(os.environ["_HANDLER"])
    except Exception as problem:
        worker = Connection()
        worker.send(whole(b"init/error", report(problem, "")))
        worker.answer()
        leave(1)
    run_then_leave(serve_several if CALLS_AT_ONCE > 1 else serve_one, handler)
