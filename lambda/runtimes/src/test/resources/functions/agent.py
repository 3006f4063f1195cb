#!/usr/bin/env python3
"""An external extension that prints its events and the function's telemetry."""

import json
import os
import socketserver
import threading
from http.server import BaseHTTPRequestHandler
from urllib.request import Request, urlopen

API = "http://" + os.environ["AWS_LAMBDA_RUNTIME_API"]


class Listener(BaseHTTPRequestHandler):
    def do_POST(self):
        for event in json.loads(self.rfile.read(int(self.headers["Content-Length"]))):
            print("agent read:", event["record"], flush=True)
        self.send_response_only(200)
        self.end_headers()


def call(method, path, headers, body=None):
    data = json.dumps(body).encode() if body else None
    return urlopen(Request(API + path, data, headers, method=method))


server = socketserver.TCPServer(("0.0.0.0", 0), Listener)
threading.Thread(target=server.serve_forever, daemon=True).start()
registered = call(
    "POST",
    "/2020-01-01/extension/register",
    {"Lambda-Extension-Name": "agent"},
    {"events": ["INVOKE", "SHUTDOWN"]},
)
own = {"Lambda-Extension-Identifier": registered.headers["Lambda-Extension-Identifier"]}
uri = f"http://sandbox.localdomain:{server.server_address[1]}"
subscription = {"types": ["function"], "destination": {"protocol": "HTTP", "URI": uri}}
call("PUT", "/2022-07-01/telemetry", own, subscription)
while True:
    event = json.load(call("GET", "/2020-01-01/extension/event/next", own))
    print("agent got:", event.get("requestId") or event["shutdownReason"], flush=True)
