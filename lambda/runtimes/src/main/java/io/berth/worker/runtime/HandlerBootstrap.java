package io.berth.worker.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.worker.function.FunctionHandler;
import io.berth.worker.function.InvocationContext;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.InvocationTargetException;
import java.net.Socket;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;

/**
 * The main class of a process that runs a {@link FunctionHandler}; each instance is one Runtime API
 * connection. It implements a minimal HTTP client, because it can use only the JDK, whose clients
 * cannot send trailers.
 */
public final class HandlerBootstrap {
    private static final String NEXT =
            "GET /2018-06-01/runtime/invocation/next HTTP/1.1\r\nHost: berth\r\n\r\n";
    private static final int MOST_CHARS = 4_096;
    private static final int MAX_FRAMES = 100;

    private final String functionName;
    private final int functionVersion;
    private final InputStream in;
    private final OutputStream out;
    private final Map<String, String> headers = new HashMap<>();

    private HandlerBootstrap(final String[] args) throws IOException {
        functionName = args[1];
        functionVersion = Integer.parseInt(args[2]);
        final String[] api = System.getenv("AWS_LAMBDA_RUNTIME_API").split(":");
        final Socket socket = new Socket(api[0], Integer.parseInt(api[1]));
        socket.setTcpNoDelay(true);
        in = new BufferedInputStream(socket.getInputStream());
        out = new BufferedOutputStream(socket.getOutputStream());
    }

    /** The arguments are the handler class, the function name and the function version. */
    public static void main(final String[] args) throws Exception {
        final HandlerBootstrap first = new HandlerBootstrap(args);
        final FunctionHandler handler = first.load(args[0]);
        final int callsAtOnce =
                Integer.parseInt(System.getenv().getOrDefault("AWS_LAMBDA_MAX_CONCURRENCY", "1"));
        for (int i = 1; i < callsAtOnce; i++) {
            final HandlerBootstrap other = new HandlerBootstrap(args);
            new Thread(() -> other.serve(handler), "berth-call-" + i).start();
        }
        first.serve(handler);
        handler.close();
        System.exit(0);
    }

    private FunctionHandler load(final String className) throws IOException {
        try {
            if (!(Class.forName(className).getDeclaredConstructor().newInstance()
                    instanceof FunctionHandler handler)) {
                throw new IllegalArgumentException(
                        className + " does not implement " + FunctionHandler.class.getName());
            }
            handler.init(functionName, System.getenv());
            return handler;
        } catch (final Throwable problem) {
            final boolean isWrapped =
                    problem instanceof InvocationTargetException
                            || problem instanceof ExceptionInInitializerError;
            post("init/error", report(isWrapped ? problem.getCause() : problem));
            throw exit();
        }
    }

    /** Serves calls until the worker closes the connection to stop the sandbox. */
    private void serve(final FunctionHandler handler) {
        try {
            send(NEXT);
            while (true) {
                handle(handler, answer());
                send(NEXT); // sent together with the result to save a round trip
                answer();
            }
        } catch (final IOException expected) {
            // The worker is stopping the sandbox.
        }
    }

    private void handle(final FunctionHandler handler, final byte[] payload) throws IOException {
        final Call call = new Call();
        try {
            final byte[] result = handler.handle(payload, call);
            call.succeed(result == null ? new byte[0] : result);
        } catch (final Throwable problem) {
            call.fail(report(problem));
            if (problem instanceof OutOfMemoryError) {
                throw exit();
            }
        }
        Thread.interrupted();
    }

    /** Halts the process after the worker has acknowledged the last post. */
    private Error exit() throws IOException {
        answer();
        Runtime.getRuntime().halt(1);
        return new AssertionError();
    }

    private void send(final String text) throws IOException {
        out.write(text.getBytes(UTF_8));
    }

    private void head(final String route, final String lines) throws IOException {
        send(
                "POST /2018-06-01/runtime/"
                        + route
                        + " HTTP/1.1\r\nHost: berth\r\n"
                        + lines
                        + "\r\n\r\n");
    }

    private void post(final String route, final byte[] body) throws IOException {
        head(route, "Content-Length: " + body.length);
        out.write(body);
    }

    /** Waits for the next HTTP response and returns its body. */
    private byte[] answer() throws IOException {
        out.flush();
        line();
        for (String line = line(); !line.isEmpty(); line = line()) {
            final int colon = line.indexOf(':');
            headers.put(line.substring(0, colon), line.substring(colon + 1).strip());
        }
        final byte[] body = new byte[Integer.parseInt(headers.get("Content-Length"))];
        if (in.readNBytes(body, 0, body.length) < body.length) {
            throw new EOFException();
        }
        return body;
    }

    private String line() throws IOException {
        final StringBuilder line = new StringBuilder();
        for (int c = in.read(); c != '\n'; c = in.read()) {
            if (c < 0) {
                throw new EOFException();
            }
            line.append((char) c);
        }
        return line.toString().strip();
    }

    /** Prints the stack trace and returns the failure as a Lambda error body. */
    private static byte[] report(final Throwable problem) {
        problem.printStackTrace();
        final StringJoiner frames = new StringJoiner(",");
        Arrays.stream(problem.getStackTrace())
                .limit(MAX_FRAMES)
                .takeWhile(frame -> !frame.getClassName().equals(HandlerBootstrap.class.getName()))
                .forEach(frame -> frames.add(quoted(frame.toString())));
        final String type = problem.getClass().getName();
        return "{\"errorMessage\":%s,\"errorType\":%s,\"stackTrace\":[%s]}"
                .formatted(
                        quoted(Objects.toString(problem.getMessage(), type)), quoted(type), frames)
                .getBytes(UTF_8);
    }

    private static String quoted(final String text) {
        final StringBuilder json = new StringBuilder("\"");
        text.chars()
                .limit(MOST_CHARS)
                .forEach(
                        c ->
                                json.append(
                                        c < ' '
                                                ? "\\u%04x".formatted(c)
                                                : (c == '"' || c == '\\' ? "\\" : "") + (char) c));
        return json.append('"').toString();
    }

    /** The context of one invocation, and the output stream for its result. */
    private final class Call extends OutputStream implements InvocationContext {
        private final String route = "invocation/" + headers.get("Lambda-Runtime-Aws-Request-Id");
        private final long invocationId = Long.parseLong(headers.get("Berth-Invocation-Id"));
        private final long deadlineMs = Long.parseLong(headers.get("Lambda-Runtime-Deadline-Ms"));
        private final String tenantId = headers.getOrDefault("Lambda-Runtime-Aws-Tenant-Id", "");
        private boolean isStreaming;
        private boolean isOver;

        @Override
        public long invocationId() {
            return invocationId;
        }

        @Override
        public String functionName() {
            return functionName;
        }

        @Override
        public int functionVersion() {
            return functionVersion;
        }

        @Override
        public long remainingTimeNs() {
            return Math.max(0, deadlineMs - System.currentTimeMillis()) * 1_000_000;
        }

        @Override
        public String tenantId() {
            return tenantId;
        }

        @Override
        public OutputStream resultStream() {
            return this;
        }

        @Override
        public void write(final int oneByte) throws IOException {
            write(new byte[] {(byte) oneByte});
        }

        @Override
        public synchronized void write(final byte[] bytes, final int offset, final int length)
                throws IOException {
            Objects.checkFromIndexSize(offset, length, bytes.length);
            if (isOver) {
                throw new IOException("the invocation has ended");
            }
            if (length == 0) {
                return; // an empty chunk would end the body
            }
            if (!isStreaming) {
                isStreaming = true;
                head(
                        route + "/response",
                        "Lambda-Runtime-Function-Response-Mode: streaming\r\nTransfer-Encoding: chunked");
            }
            send(Integer.toHexString(length) + "\r\n");
            out.write(bytes, offset, length);
            send("\r\n");
            out.flush();
        }

        synchronized void succeed(final byte[] result) throws IOException {
            if (isStreaming) {
                write(result);
                send("0\r\n\r\n");
            } else {
                post(route + "/response", result);
            }
            isOver = true;
        }

        synchronized void fail(final byte[] error) throws IOException {
            isOver = true;
            if (isStreaming) {
                send(
                        "0\r\nLambda-Runtime-Function-Error-Body: "
                                + Base64.getEncoder().encodeToString(error)
                                + "\r\n\r\n");
            } else {
                post(route + "/error", error);
            }
        }
    }
}
