package io.berth.front.http;

import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.concurrent.BackgroundThread;
import io.berth.concurrent.TenantShares;
import io.berth.json.Json;
import io.berth.metrics.Samples;
import io.berth.routes.HostNames;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Writes one line of JSON per response, on a dedicated thread. If the disk is slow or full, lines
 * are dropped and counted, so a request never waits for the log. Thread-safe.
 */
public final class AccessLog implements AutoCloseable {
    static final int MAX_WAITING = 16_384;

    private static final int MAX_TEXT = 512;
    private static final long PERIOD_MS = 100;
    private static final long CLOSE_LIMIT_MS = 2_000;

    /** Matches the ID in a function URL, which is masked because it grants access to the URL. */
    private static final Pattern URL_ID = Pattern.compile("^(/+url/+[^/]+/+[^/]+/+)[^/]+");

    /**
     * Escapes non-ASCII characters, so that user input can't control a terminal or reorder text.
     */
    private static final ObjectWriter JSON =
            Json.MAPPER.writer().with(JsonWriteFeature.ESCAPE_NON_ASCII);

    private final Path file;
    private final long maxBytes;
    private final Consumer<String> log;
    private final BlockingQueue<Entry> waiting = new ArrayBlockingQueue<>(MAX_WAITING);
    private final LongAdder dropped = new LongAdder();
    private final BackgroundThread writer =
            new BackgroundThread("berth-front-access-log", CLOSE_LIMIT_MS, this::run);
    private boolean isFailing;

    /** The data for one log line. It holds no reference to a request or response body. */
    private record Entry(
            long timeMs,
            String source,
            boolean hasTls,
            Caller caller,
            String urlTenant,
            String host,
            String method,
            String path,
            int status,
            String error,
            int requestBytes,
            int responseBytes,
            long tookNs,
            String requestId,
            String userAgent,
            PassRecord passed) {}

    /**
     * Creates the log, and throws if the file can't be written.
     *
     * @param maxBytes the size at which the file is rotated to the suffix {@code .1}.
     * @param log receives a message when writing fails.
     */
    public AccessLog(final Path file, final long maxBytes, final Consumer<String> log)
            throws IOException {
        this.file = file;
        this.maxBytes = maxBytes;
        this.log = log;
        open().close();
    }

    public void start() {
        writer.start();
    }

    void add(final Request request, final Response response, final long tookNs) {
        final Entry entry =
                new Entry(
                        System.currentTimeMillis(),
                        request.sourceIp(),
                        request.isSecure(),
                        request.knownCaller(),
                        request.route().isInvocation() && request.route().isOpen()
                                ? request.chargedTenant()
                                : TenantShares.NO_TENANT,
                        request.route().isForHosts()
                                ? shorten(request.header(HttpHeaderNames.HOST))
                                : null,
                        shorten(request.method()),
                        shorten(request.rawPath()),
                        response.status(),
                        shorten(response.headers().get("x-amzn-ErrorType")),
                        request.body().length,
                        response.chunks() == null && !response.isPassed()
                                ? response.body().length
                                : -1,
                        tookNs,
                        // An event has an ID of its own, but a function must not choose one.
                        request.route().isOpen()
                                ? request.id()
                                : response.headers().get(Response.REQUEST_ID, request.id()),
                        shorten(request.header(HttpHeaderNames.USER_AGENT)),
                        request.passed());
        if (!waiting.offer(entry)) {
            dropped.increment();
        }
    }

    private static String shorten(final String text) {
        return text == null || text.length() <= MAX_TEXT ? text : text.substring(0, MAX_TEXT);
    }

    private void run() {
        while (!writer.pause(PERIOD_MS)) {
            flush();
        }
        flush();
    }

    /** Writes the queued entries. Reopens the file each time, so logrotate needs no signal. */
    void flush() {
        final List<Entry> batch = new ArrayList<>();
        if (waiting.drainTo(batch) == 0) {
            return;
        }
        try {
            if (Files.isRegularFile(file) && Files.size(file) >= maxBytes) {
                rotate();
            }
            try (OutputStream out = open()) {
                for (final Entry entry : batch) {
                    out.write(JSON.writeValueAsBytes(toJson(entry)));
                    out.write('\n');
                }
            }
            isFailing = false;
        } catch (final IOException ex) {
            dropped.add(batch.size());
            if (!isFailing) {
                log.accept(
                        "the access log "
                                + file
                                + " can't be written, so its lines are dropped: "
                                + ex);
            }
            isFailing = true;
        }
    }

    private void rotate() throws IOException {
        // A symbolic link, such as /dev/stdout, points to a file that is managed elsewhere.
        if (!Files.isSymbolicLink(file)) {
            Files.move(
                    file,
                    file.resolveSibling(file.getFileName() + ".1"),
                    StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private OutputStream open() throws IOException {
        return new BufferedOutputStream(
                Channels.newOutputStream(
                        Files.newByteChannel(
                                file,
                                Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND),
                                PosixFilePermissions.asFileAttribute(
                                        PosixFilePermissions.fromString("rw-r-----")))));
    }

    private static ObjectNode toJson(final Entry entry) {
        final Caller caller = entry.caller;
        final String tenant = caller == null ? entry.urlTenant : caller.tenant();
        final ObjectNode line =
                Json.object()
                        .put("time", Instant.ofEpochMilli(entry.timeMs).toString())
                        .put("source", entry.source)
                        .put("scheme", entry.hasTls ? "https" : "http")
                        .put("tenant", tenant.isEmpty() ? null : tenant)
                        .put(
                                "accessKey",
                                caller == null || caller.accessKeyId().isEmpty()
                                        ? null
                                        : caller.accessKeyId())
                        .put(
                                "host",
                                entry.host == null ? null : HostNames.withoutSecret(entry.host))
                        .put("method", entry.method)
                        .put("path", URL_ID.matcher(entry.path).replaceFirst("$1-"))
                        .put("status", entry.status)
                        .put("error", entry.error)
                        .put("requestBytes", entry.requestBytes)
                        .put(
                                "responseBytes",
                                entry.responseBytes < 0
                                        ? null
                                        : Integer.valueOf(entry.responseBytes))
                        .put("durationUs", entry.tookNs / 1_000)
                        .put("requestId", entry.requestId)
                        .put("userAgent", entry.userAgent);
        final PassRecord passed = entry.passed;
        if (passed != null) {
            line.put("requestBytes", passed.requestBytes)
                    .put(
                            "responseBytes",
                            entry.responseBytes < 0 ? passed.responseBytes : entry.responseBytes)
                    .put("queueUs", passed.queuedNs / 1_000)
                    .put("totalUs", Math.max(passed.totalNs, entry.tookNs) / 1_000)
                    .put("server", passed.server)
                    .put("reason", shorten(passed.reason))
                    .put("callId", passed.id)
                    .put("team", passed.team)
                    .put("model", shorten(passed.model));
            if (passed.tokens != null) {
                line.put("promptTokens", passed.tokens.prompt())
                        .put("cachedTokens", passed.tokens.cached())
                        .put("completionTokens", passed.tokens.completion());
            }
        }
        return line.removeNulls();
    }

    public void collect(final Samples samples) {
        samples.add("berth_front_access_log_dropped_total", "Access log lines dropped", dropped());
    }

    long dropped() {
        return dropped.sum();
    }

    /** Writes the queued lines and stops the writer thread. */
    @Override
    public void close() {
        writer.close();
    }
}
