#!/usr/bin/env python3
"""A runtime with the habits of Go's: chunks, trailers, and no other status than 202."""

import base64
import http.client
import os

ROUTE = "/2018-06-01/runtime/invocation/"
TYPE = "Lambda-Runtime-Function-Error-Type"
BODY = "Lambda-Runtime-Function-Error-Body"
ERROR = base64.b64encode(b'{"errorMessage":"as asked","errorType":"errorString"}')

api = http.client.HTTPConnection(os.environ["AWS_LAMBDA_RUNTIME_API"])
while True:
    api.request("GET", ROUTE + "next")
    call = api.getresponse()
    event = call.read()
    kind, error = ("errorString", ERROR.decode()) if event == b'"break"' else ("", "")
    chunks = b"".join(b"%x\r\n%s\r\n" % (len(p), p) for p in (event[:1], event[1:]))
    api.request(
        "POST",
        ROUTE + call.headers["Lambda-Runtime-Aws-Request-Id"] + "/response",
        chunks + f"0\r\n{TYPE}: {kind}\r\n{BODY}: {error}\r\n\r\n".encode(),
        {"Transfer-Encoding": "chunked", "Trailer": f"{BODY},{TYPE}"},
    )
    answer = api.getresponse()
    assert answer.status == 202 and answer.read()
