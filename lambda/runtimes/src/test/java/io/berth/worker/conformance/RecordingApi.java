package io.berth.worker.conformance;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** A Runtime API on loopback that hands out the calls of one case and records what is posted. */
final class RecordingApi implements AutoCloseable {
    /**
     * A request other than the one for the next call.
     *
     * @param call the number of its call from 1, or 0 if it belongs to none.
     * @param label its kind and the headers that matter, such as {@code response text/plain}.
     */
    record Post(int call, String label, byte[] body) {}

    private static final Pattern OF_CALL = Pattern.compile("invocation/request-(\\d+)/(\\w+)");
    private static final String ERROR_TYPE = "Lambda-Runtime-Function-Error-Type";
    private static final String ERROR_BODY = "Lambda-Runtime-Function-Error-Body";
    private static final long TIMEOUT_MS = 60_000;

    /** A child of the runtime may keep a connection open. */
    private static final long HANG_UP_MS = 2_000;

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final List<Thread> readers = new CopyOnWriteArrayList<>();
    private final List<HandlerCase.Call> calls;
    private final LongSupplier printed;
    private final List<Post> posts = new ArrayList<>();
    private final List<Long> printedBeforeCalls = new ArrayList<>();
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private boolean isWaiting;

    /**
     * @param printed tells how many bytes the runtime has printed.
     */
    RecordingApi(final List<HandlerCase.Call> calls, final LongSupplier printed)
            throws IOException {
        this.calls = calls;
        this.printed = printed;
        inBackground(this::accept);
    }

    String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    /** Completes when every call is answered and the runtime has asked for another. */
    CompletableFuture<Void> finished() {
        return finished;
    }

    /** Waits until all that a runtime sent before it exited has been read. */
    void awaitHangUps() throws InterruptedException {
        for (final Thread reader : readers) {
            reader.join(HANG_UP_MS);
        }
    }

    synchronized List<Post> posts() {
        return List.copyOf(posts);
    }

    /** Returns, for each call that the runtime took, how many bytes it had printed before. */
    synchronized List<Long> printedBeforeCalls() {
        return List.copyOf(printedBeforeCalls);
    }

    private static Thread inBackground(final Runnable work) {
        final Thread thread = new Thread(work, "recording-api");
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private void accept() {
        try {
            while (true) {
                final Socket socket = server.accept();
                sockets.add(socket);
                readers.add(inBackground(() -> serve(socket)));
            }
        } catch (final IOException ignored) {
            // The case is over.
        }
    }

    private void serve(final Socket socket) {
        try (socket) {
            socket.setTcpNoDelay(true);
            final InputStream in = new BufferedInputStream(socket.getInputStream());
            OutputStream out = socket.getOutputStream();
            while (true) {
                final String route = line(in).split(" ")[1].replace("/2018-06-01/runtime/", "");
                final Map<String, String> headers = headers(in);
                if (headers.containsKey("Expect")) {
                    out.write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(UTF_8));
                }
                final byte[] answer =
                        route.equals("invocation/next") ? next() : post(route, headers, in);
                if (answer == null) {
                    // Responses keep their order, so none can follow one that never comes.
                    out = OutputStream.nullOutputStream();
                } else {
                    out.write(answer);
                }
            }
        } catch (final IOException ignored) {
            // The runtime has closed the connection.
        }
    }

    private synchronized byte[] next() {
        if (printedBeforeCalls.size() == calls.size()) {
            isWaiting = true;
            finishIfDue();
            return null;
        }
        final HandlerCase.Call call = calls.get(printedBeforeCalls.size());
        printedBeforeCalls.add(printed.getAsLong());
        final int number = printedBeforeCalls.size();
        final Map<String, String> headers = new LinkedHashMap<>();
        headers.put("Lambda-Runtime-Aws-Request-Id", "request-" + number);
        headers.put("Lambda-Runtime-Deadline-Ms", "" + (System.currentTimeMillis() + TIMEOUT_MS));
        headers.put(
                "Lambda-Runtime-Invoked-Function-Arn",
                "arn:aws:lambda:us-east-1:000000000000:function:sample");
        // The worker sends this too, and bootstraps have a shortcut for its usual headers.
        headers.put("Berth-Invocation-Id", "" + number);
        headers.put("Lambda-Runtime-Trace-Id", "Root=1-0-" + number + ";Sampled=0");
        headers.putAll(call.headers());
        headers.values().removeIf(String::isEmpty);
        return answer("200 OK", headers, call.event());
    }

    private byte[] post(final String route, final Map<String, String> headers, final InputStream in)
            throws IOException {
        final ByteArrayOutputStream body = new ByteArrayOutputStream();
        Map<String, String> trailers = Map.of();
        if (headers.containsKey("Transfer-Encoding")) {
            for (int size; (size = Integer.parseInt(line(in), 16)) > 0; line(in)) {
                body.write(in.readNBytes(size));
            }
            trailers = headers(in);
        } else {
            body.write(
                    in.readNBytes(Integer.parseInt(headers.getOrDefault("Content-Length", "0"))));
        }
        final Matcher ofCall = OF_CALL.matcher(route);
        final int call = ofCall.matches() ? Integer.parseInt(ofCall.group(1)) : 0;
        final String kind = call > 0 ? ofCall.group(2) : route;
        final boolean isStream = headers.containsKey("Lambda-Runtime-Function-Response-Mode");
        final String label =
                kind.equals("response")
                        ? (isStream ? "stream " : "response ") + headers.get("Content-Type")
                        : kind;
        synchronized (this) {
            posts.add(new Post(call, label, body.toByteArray()));
            if (trailers.containsKey(ERROR_TYPE)) {
                final byte[] error = Base64.getDecoder().decode(trailers.get(ERROR_BODY));
                posts.add(new Post(call, "trailer " + trailers.get(ERROR_TYPE), error));
            }
            finishIfDue();
        }
        return answer("202 Accepted", Map.of(), "{\"status\":\"OK\"}".getBytes(UTF_8));
    }

    private void finishIfDue() {
        if (isWaiting
                && IntStream.rangeClosed(1, calls.size())
                        .allMatch(call -> posts.stream().anyMatch(post -> post.call == call))) {
            finished.complete(null);
        }
    }

    private static byte[] answer(
            final String status, final Map<String, String> headers, final byte[] body) {
        final StringBuilder head =
                new StringBuilder("HTTP/1.1 " + status + "\r\nContent-Type: application/json\r\n");
        head.append("Content-Length: ").append(body.length).append("\r\n");
        headers.forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
        final ByteArrayOutputStream all = new ByteArrayOutputStream();
        all.writeBytes((head + "\r\n").getBytes(UTF_8));
        all.writeBytes(body);
        return all.toByteArray();
    }

    private static Map<String, String> headers(final InputStream in) throws IOException {
        final Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (String line = line(in); !line.isEmpty(); line = line(in)) {
            final String[] header = line.split(":", 2);
            headers.put(header[0], header[1].strip());
        }
        return headers;
    }

    private static String line(final InputStream in) throws IOException {
        final ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException();
            }
            line.write(next);
        }
        return line.toString(ISO_8859_1).strip();
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (final Socket socket : sockets) {
            socket.close();
        }
    }
}
