"""Streams what a generator yields. Lambda's client has no such feature."""

from . import TYPE_CHECKING
from .bootstrap import report
from .lambda_runtime_client import POST, LambdaRuntimeClient, as_bytes
from .lambda_runtime_marshaller import to_json

if TYPE_CHECKING:
    from typing import Iterator

HEAD = POST + (
    b"Lambda-Runtime-Function-Response-Mode: streaming\r\n"
    b"Content-Type: application/octet-stream\r\nTransfer-Encoding: chunked\r\n\r\n"
)
END = b"0\r\n\r\n"
END_WITH_ERROR = (
    b"0\r\nLambda-Runtime-Function-Error-Type: Unhandled\r\n"
    b"Lambda-Runtime-Function-Error-Body: %s\r\n\r\n"
)


def chunk(client: LambdaRuntimeClient, part: object) -> bytes:
    if isinstance(part, (bytes, bytearray, memoryview)):
        data = bytes(part)
    elif isinstance(part, str):
        data = part.encode()
    else:
        data = as_bytes(client.marshaller.marshal_response(part)[0]) + b"\n"
    return b"%x\r\n%s\r\n" % (len(data), data) if data else b""


def send_stream(client: LambdaRuntimeClient, request_id: str, parts: "Iterator[object]") -> None:
    """Raises an error that comes before the first part. A later one ends the stream."""
    first = chunk(client, next(parts, b""))
    client.send_part(HEAD % f"invocation/{request_id}/response".encode() + first)
    end = END
    try:
        for part in parts:
            client.send_part(chunk(client, part))
    except Exception as problem:
        from binascii import b2a_base64

        error = as_bytes(to_json(report(problem, request_id)))
        end = END_WITH_ERROR % b2a_base64(error, newline=False)
    client.end_request(end)
