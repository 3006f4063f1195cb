#!/usr/bin/env -S python3 -IS
"""A custom runtime for drills: does with its payload what a synthetic function does.

It has no http.client, as a drill starts a hundred of it on one machine.
"""

import _socket
import _thread
import os
import time

ROUTE = b"/2018-06-01/runtime/invocation/"
HOST, PORT = os.environb[b"AWS_LAMBDA_RUNTIME_API"].split(b":")


def ask(request: bytes) -> bytes:
    api = _socket.socket()
    api.connect((HOST, int(PORT)))
    api.sendall(request)
    answer = b"".join(iter(lambda: api.recv(65536), b""))
    api.close()
    return answer


def serve() -> None:
    while True:
        call = ask(b"GET %snext HTTP/1.0\r\n\r\n" % ROUTE)
        head, _, payload = call.partition(b"\r\n\r\n")
        request_id = head.partition(b"Request-Id: ")[2].split()[0]
        time.sleep(int.from_bytes(payload[:8], "little") / 1e9)
        result = payload if payload[8:16] == b"echo me!" else b"done"
        ask(
            b"POST %s%s/response HTTP/1.0\r\nContent-Length: %d\r\n\r\n%s"
            % (ROUTE, request_id, len(result), result)
        )


for _ in range(int(os.environ.get("AWS_LAMBDA_MAX_CONCURRENCY", "1")) - 1):
    _thread.start_new_thread(serve, ())
serve()
