package io.berth.ops.admin;

import io.berth.client.CallId;
import io.berth.client.CallListener;
import io.berth.client.ClusterHandle;
import io.berth.client.InvokeClient;
import io.berth.client.PayloadSource;
import io.berth.client.protocol.CallOutcome;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.ClientSettings;
import io.berth.client.protocol.EndReason;
import io.berth.client.protocol.InvokeRequest;
import io.berth.config.IngressEndpoints;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.tls.ClusterTls;
import io.berth.wire.CallAttributes;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.DirectBuffer;

/** Invokes a function once. */
public final class InvokeTool {
    private static final int SLOTS = 1;
    private static final Duration AFTER_DEADLINE = Duration.ofSeconds(5);

    private final ClusterHandle cluster;
    private final Duration connectTimeout;
    private CallAttributes attributes = CallAttributes.NONE;
    private PrintStream streamTo;

    public InvokeTool(final ClusterHandle cluster, final Duration connectTimeout) {
        this.cluster = cluster;
        this.connectTimeout = connectTimeout;
    }

    /** Requests the tail of the function's log with the result. */
    public InvokeTool withLogTail() {
        attributes = attributes.withLogTail(true);
        return this;
    }

    /** Sets the call's tenant ID, or none if it is empty. */
    public InvokeTool withTenantId(final String id) {
        if (!id.isEmpty()) {
            attributes = attributes.withTenantId(id);
        }
        return this;
    }

    /** Prints the result as it arrives. {@link Answer#result} then holds only an error text. */
    public InvokeTool streamingTo(final PrintStream out) {
        streamTo = out;
        return this;
    }

    /**
     * A call's outcome and timings in microseconds. {@code placedUs} is -1 if it was not placed.
     */
    public record Answer(
            ClientEnd end,
            EndReason reason,
            String placement,
            long placedUs,
            long totalUs,
            long runUs,
            int attempts,
            long invocationId,
            CallId callId,
            String message,
            byte[] result,
            long resultBytes,
            int version,
            String errorType,
            String logTail) {
        /** Returns whether the function ran without an error. */
        public boolean returned() {
            return end == ClientEnd.RAN && reason == EndReason.NONE;
        }

        public String toText() {
            final String placed =
                    placedUs < 0
                            ? "not placed"
                            : String.format(
                                    Locale.ROOT,
                                    "placed %s after %.2f ms",
                                    placement,
                                    placedUs / 1e3);
            return String.format(
                    Locale.ROOT,
                    "%s; %s, ended after %.2f ms, run time %.2f ms",
                    (returned() ? "returned" : message)
                            + (version == 0 ? "" : "; version " + version),
                    placed,
                    totalUs / 1e3,
                    runUs / 1e3);
        }

        /** Returns the JSON report, which has the result's length but not its content. */
        public Map<String, Object> toMap() {
            final Map<String, Object> map = new LinkedHashMap<>();
            map.put("end", end.name());
            map.put("reason", reason.name());
            map.put("placement", placement);
            map.put("placedUs", placedUs);
            map.put("totalUs", totalUs);
            map.put("runUs", runUs);
            map.put("attempts", attempts);
            map.put("invocationId", Long.toUnsignedString(invocationId));
            map.put("callId", callId == null ? null : callId.toString());
            map.put("message", message);
            map.put("resultBytes", resultBytes);
            map.put("version", version);
            map.put("logTail", logTail);
            return map;
        }

        @Override
        public boolean equals(final Object other) {
            return this == other;
        }

        @Override
        public int hashCode() {
            return System.identityHashCode(this);
        }
    }

    /** Connects, invokes the function and waits for the outcome. */
    public Answer invoke(
            final String tenant,
            final String name,
            final byte[] payload,
            final Duration deadline,
            final boolean mayWait,
            final int priority) {
        final Listener listener = new Listener(tenant + "/" + name, streamTo);
        try (InvokeClient client =
                InvokeClient.connect(
                        cluster.invokeContext()
                                .settings(ClientSettings.defaults().withSlots(SLOTS, SLOTS))
                                .listener(listener))) {
            listener.client = client;
            if (!client.workUntil(
                            () -> client.isReady() || !client.refusal().isEmpty(),
                            connectTimeout.toNanos())
                    || !client.isReady()) {
                throw new Failure(notReady(client, cluster.ingress(), connectTimeout));
            }
            final InvokeRequest request =
                    new InvokeRequest()
                            .functionHandle(client.function(tenant, name))
                            .payloadLength(payload.length)
                            .deadlineNs(deadline.toNanos())
                            .mayWait(mayWait)
                            .priority(priority)
                            .attributes(attributes)
                            .wantsStream(streamTo != null);
            client.invoke(request, PayloadSource.of(payload));
            if (!client.workUntil(listener::isDone, deadline.plus(AFTER_DEADLINE).toNanos())) {
                throw new Failure("the call has no outcome although its deadline has passed");
            }
        } catch (final IllegalArgumentException ex) {
            throw new UserError(ex.getMessage(), ex);
        } finally {
            listener.finish();
        }
        return listener.answer;
    }

    /** Explains why the client has no session after the connect timeout. */
    public static String notReady(
            final InvokeClient client, final String ingress, final Duration connectTimeout) {
        if (!client.refusal().isEmpty()) {
            return client.refusal();
        }
        return client.isTurnedAway()
                ? "the cluster has no session left for callers: 'berth cluster status' shows who holds them;"
                        + " berth.sessions.max on the nodes sets the limit"
                : "no leader at "
                        + ingress
                        + " answered within "
                        + connectTimeout.toMillis()
                        + " ms"
                        + client.lastFailure()
                                .lines()
                                .findFirst()
                                .map(cause -> " (" + cause.replace("ERROR - ", "") + ")")
                                .orElse("")
                        + ClusterTls.adviceOnSilence(IngressEndpoints.addresses(ingress));
    }

    private static Answer answerOf(
            final CallOutcome outcome, final String function, final long resultBytes) {
        return new Answer(
                outcome.end(),
                outcome.reason(),
                outcome.kind().name(),
                outcome.placedNs() == CallOutcome.NEVER
                        ? -1
                        : (outcome.placedNs() - outcome.startedNs()) / 1_000,
                (outcome.endedNs() - outcome.startedNs()) / 1_000,
                outcome.durationNs() / 1_000,
                outcome.attempts(),
                outcome.invocationId(),
                CallId.of(outcome),
                outcome.text(function),
                outcome.resultBytes(),
                resultBytes,
                outcome.version(),
                outcome.attributes().errorType(),
                new String(outcome.attributes().logTail(), StandardCharsets.UTF_8));
    }

    private static final class Listener implements CallListener {
        private final String function;

        /** The printer of a streamed result, or null if the result is not streamed. */
        private final StreamPrinter printer;

        private InvokeClient client;
        private Answer answer;

        Listener(final String function, final PrintStream streamTo) {
            this.function = function;
            printer = streamTo == null ? null : new StreamPrinter(streamTo);
        }

        @Override
        public void onCallEnded(final CallOutcome outcome) {
            answer =
                    answerOf(
                            outcome,
                            function,
                            printer == null ? outcome.resultLength() : printer.bytes());
        }

        @Override
        public void onResultPart(
                final PayloadSource call,
                final DirectBuffer buffer,
                final int offset,
                final int length) {
            printer.print(buffer, offset, length, client::wake);
        }

        @Override
        public int resultUnread(final PayloadSource call) {
            return printer.unread();
        }

        boolean isDone() {
            return answer != null || printer != null && printer.isBroken();
        }

        void finish() {
            if (printer != null) {
                printer.finish();
            }
        }
    }

    /** Prints a streamed result on a separate thread, so a full pipe cannot block the client. */
    private static final class StreamPrinter {
        private final PrintStream out;
        private final ExecutorService thread = Executors.newSingleThreadExecutor();
        private final AtomicInteger unread = new AtomicInteger();
        private volatile boolean isBroken;
        private long bytes;

        StreamPrinter(final PrintStream out) {
            this.out = out;
        }

        void print(
                final DirectBuffer buffer,
                final int offset,
                final int length,
                final Runnable then) {
            final byte[] part = new byte[length];
            buffer.getBytes(offset, part);
            bytes += length;
            unread.addAndGet(length);
            thread.execute(
                    () -> {
                        out.writeBytes(part);
                        isBroken = out.checkError(); // also flushes
                        unread.addAndGet(-length);
                        then.run();
                    });
        }

        int unread() {
            return unread.get();
        }

        long bytes() {
            return bytes;
        }

        /** Returns whether a write has failed, for example because the reader closed the pipe. */
        boolean isBroken() {
            return isBroken;
        }

        /** Waits until all parts are printed. */
        void finish() {
            CompletableFuture.runAsync(thread::shutdown, thread).join();
        }
    }
}
