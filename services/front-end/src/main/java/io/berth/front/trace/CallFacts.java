package io.berth.front.trace;

import io.berth.client.InvocationResult;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.schemas.protocol.PlacementKind;
import java.util.concurrent.TimeUnit;

/**
 * What the cluster's client learned of a call, which decides the spans that it has.
 *
 * @param waitedUntilNs when the call was placed or, if it did not run, when it ended.
 * @param errorType empty if the function returned.
 * @param message the outcome as one line.
 */
record CallFacts(
        long sentNs,
        long waitedUntilNs,
        long endedNs,
        long runNs,
        ClientEnd end,
        EndReason reason,
        PlacementKind kind,
        long invocationId,
        long workerId,
        int version,
        String errorType,
        String message) {
    /** A warm call that got its sandbox sooner than this has not queued. */
    private static final long PROMPT_NS = TimeUnit.MILLISECONDS.toNanos(1);

    static CallFacts of(final long sentNs, final InvocationResult result) {
        final long endedNs = System.nanoTime();
        final boolean gotSandbox =
                result.end() != ClientEnd.NOT_RUN && result.placementLatencyNs() >= 0;
        final String named = result.attributes().errorType();
        return new CallFacts(
                sentNs,
                gotSandbox ? Math.min(endedNs, sentNs + result.placementLatencyNs()) : endedNs,
                endedNs,
                result.runNs(),
                result.end(),
                result.reason(),
                gotSandbox ? result.placementKind() : PlacementKind.NONE,
                result.invocationId(),
                result.workerId(),
                result.version(),
                result.isOk() ? "" : named.isEmpty() ? result.reason().name() : named,
                result.message());
    }

    /** Describes a request that the front end has sent to a server itself. */
    static CallFacts passed(
            final long askedNs, final long sentNs, final long endedNs, final String failure) {
        return new CallFacts(
                askedNs,
                sentNs,
                endedNs,
                endedNs - sentNs,
                ClientEnd.RAN,
                EndReason.NONE,
                PlacementKind.WARM,
                0,
                0,
                0,
                failure == null ? "" : "Server.ConnectionLost",
                failure == null ? "" : "the server sent no whole response");
    }

    boolean hasRun() {
        return end != ClientEnd.NOT_RUN;
    }

    boolean hasColdStart() {
        return kind == PlacementKind.COLD || reason == EndReason.START_FAILED;
    }

    boolean hasQueued() {
        return switch (kind) {
            case COLD, QUEUED -> true;
            case WARM -> waitedUntilNs - sentNs >= PROMPT_NS;
            default -> reason == EndReason.DEADLINE || reason == EndReason.START_FAILED;
        };
    }

    /**
     * Whether the leader knows more about the wait. A warm call is mostly booked, and bypasses it.
     */
    boolean waitedInBalancer() {
        return invocationId != 0 && kind != PlacementKind.WARM && hasQueued();
    }

    int spanCount() {
        return 1 + (hasQueued() ? 1 : 0) + (hasColdStart() ? 1 : 0) + (hasRun() ? 1 : 0);
    }
}
