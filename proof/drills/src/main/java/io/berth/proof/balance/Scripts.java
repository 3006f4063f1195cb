package io.berth.proof.balance;

/** Source code of the benchmark's functions, and of the HTTP servers behind HAProxy and nginx. */
final class Scripts {
    static final String NODE_EMPTY =
            "exports.handler = async (event) => ({ hello: event.name });\n";

    static final String PYTHON_EMPTY =
            """
            def handler(event: object, context: object) -> object:
                return {"hello": event}
            """;

    static final int WAIT_MS = 100;

    static final String PYTHON_WAITING =
            """
            import time

            def handler(event: object, context: object) -> None:
                time.sleep(%d / 1000)
            """
                    .formatted(WAIT_MS);

    /** Prints the steps of {@link #pythonComputing} that take one second of CPU time. */
    static final String CALIBRATION =
            pythonComputing(200)
                    + """

            import time, timeit
            seconds = min(timeit.repeat(lambda: handler(0, 0), timer=time.process_time, number=1, repeat=15))
            print(round(200 / seconds))
            """;

    /** A Python HTTP server that is appended to a function's source. Its argument is the port. */
    static final String PYTHON_SERVER =
            """

            import http.server, json, sys

            class Invoke(http.server.BaseHTTPRequestHandler):
                protocol_version = "HTTP/1.1"
                disable_nagle_algorithm = True

                def do_POST(self) -> None:
                    event = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                    body = json.dumps(handler(event, None)).encode()
                    self.wfile.write(b"HTTP/1.1 200 OK\\r\\nContent-Length: %d\\r\\n\\r\\n%s" % (len(body), body))

            class Server(http.server.ThreadingHTTPServer):
                request_queue_size = 256

            Server(("127.0.0.1", int(sys.argv[1])), Invoke).serve_forever()
            """;

    /** A Node HTTP server that is appended to a function's source. Its argument is the port. */
    static final String NODE_SERVER =
            """
            const server = require("node:http").createServer((request, response) => {
              let event = "";
              request.on("data", (chunk) => (event += chunk));
              request.on("end", async () => response.end(JSON.stringify(await exports.handler(JSON.parse(event)))));
            });
            server.keepAliveTimeout = 0;
            server.listen(Number(process.argv[2]), process.argv[3]);
            """;

    /** A shell loop that competes for a whole CPU. */
    static final String SPINNER = "while true; do :; done";

    /** A script that competes for half of a CPU, and catches up on time that it did not get. */
    static final String HALF_TIME =
            """
            import time

            began, used = time.monotonic(), time.process_time()
            while True:
                if time.process_time() - used > (time.monotonic() - began) / 2:
                    time.sleep(0.005)
                sum(range(2000))
            """;

    private Scripts() {}

    /** Returns a Python function whose CPU time per call is proportional to {@code steps}. */
    static String pythonComputing(final long steps) {
        return """
                def handler(event: object, context: object) -> int:
                    return sum(sum(n * n for n in range(1000)) for _ in range(%d))
                """
                .formatted(steps);
    }
}
