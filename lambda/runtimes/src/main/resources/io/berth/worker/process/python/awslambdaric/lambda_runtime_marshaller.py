"""Reads events and writes results, with the C half of the module json.

Lambda uses simplejson. Where that writes a value differently, unusual_json takes over.
"""

import _json
import marshal
import os
import sys

from . import TYPE_CHECKING, FaultException, Namespace

if TYPE_CHECKING:
    from typing import Any

JSON = "application/json"

scan = _json.make_scanner(
    Namespace(
        strict=True,
        object_hook=None,
        object_pairs_hook=None,
        parse_float=float,
        parse_int=int,
        parse_constant=float,
    )
)


def minor_version() -> int:
    """Returns the version that the function asked for, which a worker may not have."""
    runtime = os.environ.get("_BERTH_RUNTIME", os.environ.get("AWS_EXECUTION_ENV", ""))
    minor = runtime.partition("python3.")[2]
    return int(minor) if minor.isdecimal() else sys.version_info[1]


C_JSON: "Any" = _json
quote = C_JSON.encode_basestring if minor_version() >= 12 else C_JSON.encode_basestring_ascii

# The containers that are being written, by which the encoder detects a cycle.
parents: "dict[int, object]" = {}
write = C_JSON.make_encoder(parents, None, quote, None, ": ", ", ", False, False, True)


def to_json(obj: object) -> str:
    try:
        text = "".join(write(obj, 0))
    except Exception:
        # Another thread can make the shared encoder fail, so only the second attempt counts.
        parents.clear()
        from .unusual_json import encode

        return encode(obj)
    try:
        if "[" in text:  # It may be a named tuple. The quickest test is that marshal refuses one.
            marshal.dumps(obj)  # type: ignore[arg-type]
    except ValueError:
        from .unusual_json import corrected

        return corrected(text, obj)
    return text


def from_json(data: "Any") -> "Any":
    """Reads any form that the module json reads, but imports it only for unusual ones."""
    try:
        text = data.decode().strip(" \t\r\n")
        value, end = scan(text, 0)
        if end == len(text):
            return value
    except Exception:
        pass
    import json

    return json.loads(data)


class LambdaMarshaller:
    def unmarshal_request(self, request: bytes, content_type: "str | None" = JSON) -> "Any":
        if content_type != JSON:
            return request
        try:
            return from_json(request)
        except Exception as problem:
            message = f"Unable to unmarshal input: {problem}"
            raise FaultException(FaultException.UNMARSHAL_ERROR, message)

    def marshal_response(self, response: object) -> "tuple[str | bytes, str]":
        if isinstance(response, bytes):
            return response, "application/unknown"
        try:
            return to_json(response), JSON
        except Exception as problem:
            message = f"Unable to marshal response: {problem}"
            raise FaultException(FaultException.MARSHAL_ERROR, message)
