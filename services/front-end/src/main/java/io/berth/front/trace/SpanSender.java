package io.berth.front.trace;

import io.berth.client.CallId;
import io.berth.client.ExplainedCall;
import io.berth.concurrent.BackgroundThread;
import io.berth.concurrent.Throttle;
import io.berth.metrics.Samples;
import io.opentelemetry.exporter.internal.FailedExportException.HttpExportException;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporterBuilder;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.common.export.RetryPolicy;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Sends the spans of finished calls to a collector, with OTLP over HTTP. Calls only add to a
 * bounded queue; one thread does everything else. Only this class and {@link CallSpans} use
 * OpenTelemetry, so a front end without tracing never loads it. Thread-safe.
 */
public final class SpanSender implements AutoCloseable {
    static final int MAX_WAITING_CALLS = 8_192;

    private static final int CALLS_A_BATCH = 256;
    private static final long PERIOD_MS = 500;
    private static final long LAST_EXPORT_MS = 2_000;
    private static final Duration EXPORT_LIMIT = Duration.ofSeconds(10);

    /**
     * The library would log each failure with a stack trace. Only a held logger keeps its level.
     */
    private static final Logger LIBRARY_LOG = Logger.getLogger("io.opentelemetry");

    private final BlockingQueue<CallTrace> waiting = new ArrayBlockingQueue<>(MAX_WAITING_CALLS);
    private final LongAdder sent = new LongAdder();
    private final LongAdder overflowed = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final Throttle failures = new Throttle(TimeUnit.MINUTES.toNanos(1), System::nanoTime);
    private final BackgroundThread thread =
            new BackgroundThread("berth-front-spans", LAST_EXPORT_MS, this::work);
    private final URI endpoint;
    private final SpanExporter exporter;
    private final CallSpans spans;
    private final LeaderRecords records;
    private final Consumer<String> log;

    /**
     * @param instance tells this front end from others.
     * @param leader returns the leader's record of a call, or null. It may block or throw.
     */
    public SpanSender(
            final TraceSettings settings,
            final String instance,
            final Function<CallId, ExplainedCall> leader,
            final Consumer<String> log) {
        LIBRARY_LOG.setLevel(Level.OFF);
        this.log = log;
        endpoint = settings.endpoint();
        final OtlpHttpSpanExporterBuilder builder =
                OtlpHttpSpanExporter.builder()
                        .setEndpoint(endpoint.toString())
                        .setTimeout(EXPORT_LIMIT)
                        .setRetryPolicy(RetryPolicy.builder().setMaxAttempts(2).build());
        settings.headers().forEach(builder::addHeader);
        exporter = builder.build();
        spans = new CallSpans(instance);
        records = new LeaderRecords(leader, System::nanoTime);
    }

    public void start() {
        thread.start();
    }

    /** Queues a finished call, or drops it if the queue is full. Never waits for the collector. */
    public void add(final CallTrace trace) {
        if (!waiting.offer(trace)) {
            overflowed.add(trace.spanCount());
        }
    }

    private void work() {
        boolean isLast = false;
        while (!isLast) {
            isLast = thread.pause(PERIOD_MS);
            int calls = CALLS_A_BATCH;
            while (calls == CALLS_A_BATCH) {
                calls = sendBatch();
            }
        }
        exporter.shutdown();
    }

    /** Returns the number of calls that it took from the queue. */
    private int sendBatch() {
        final List<CallTrace> calls = new ArrayList<>();
        waiting.drainTo(calls, CALLS_A_BATCH);
        final String problem = calls.isEmpty() ? null : export(calls);
        if (problem != null && failures.admits("")) {
            log.accept(
                    "dropping spans, because the collector at %s did not take them (%s); check it and %s"
                            .formatted(endpoint, problem, TraceSettings.ENDPOINT));
        }
        (problem == null ? sent : failed).add(calls.stream().mapToInt(CallTrace::spanCount).sum());
        return calls.size();
    }

    /** Returns what went wrong, or null. */
    private String export(final List<CallTrace> calls) {
        try {
            final List<SpanData> batch = new ArrayList<>();
            for (final CallTrace call : calls) {
                // The cluster's clients are closed by the time of the last export.
                batch.addAll(spans.of(call, thread.isStopped() ? null : records.find(call.facts)));
            }
            final CompletableResultCode result =
                    exporter.export(batch).join(EXPORT_LIMIT.toSeconds() + 1, TimeUnit.SECONDS);
            return result.isSuccess() ? null : describe(result.getFailureThrowable());
        } catch (final RuntimeException ex) {
            return describe(ex);
        }
    }

    private static String describe(final Throwable failure) {
        if (failure instanceof final HttpExportException refusal && refusal.getResponse() != null) {
            return "status " + refusal.getResponse().getStatusCode();
        }
        Throwable cause = failure;
        while (cause != null && !(cause instanceof IOException) && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause == null ? "no response" : cause.toString().replaceAll("[^ -~]", "?");
    }

    public void collect(final Samples samples) {
        samples.add(
                "berth_front_spans_sent_total",
                "Spans delivered to the collector, including any that it rejected in a partial success",
                sent.sum());
        samples.addEach(
                "berth_front_spans_dropped_total",
                "Spans lost because the queue was full or their export failed",
                "reason",
                Map.of("queue-full", overflowed.sum(), "export-failed", failed.sum()));
    }

    /** Sends what is queued, but waits for at most two seconds. */
    @Override
    public void close() {
        thread.close();
    }
}
