package io.berth.proof.overload;

import io.berth.client.CellStatus;
import io.berth.errors.Failure;
import io.berth.ops.local.LocalProcess;
import io.berth.proof.harness.DrillContext;
import io.berth.proof.harness.Harness;
import io.berth.proof.watch.ProcFiles;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Tracks what could grow under overload: the call queue, the nodes' outboxes, process memory and
 * the number of elections. Not thread safe.
 */
final class QueueWatch {
    private static final Duration EVERY = Duration.ofMillis(250);
    private static final int STATUS_EVERY = 4;

    /** A node's outbox capacity over all sessions, as set by {@code berth.outbox.messages}. */
    private static final int OUTBOX = 4_096;

    /** Allows a 256 MB heap to fill, plus some growth of the JVM's native memory. */
    private static final long MAX_GROWTH_KB = 320 * 1_024;

    private static final String DROPPED = "berth-outbox-dropped";

    private final DrillContext ctx;
    private final Map<LocalProcess, Long> memoryBeforeKb = new LinkedHashMap<>();
    private final long termBefore;
    private final long droppedBefore;
    private long mostQueued;
    private long mostInFlight;
    private long mostWaiting;
    private long mostGrowthKb;
    private long slowestStatusMs;
    private int statusMissed;

    QueueWatch(final DrillContext ctx) {
        this.ctx = ctx;
        ctx.cluster().processes().forEach(one -> memoryBeforeKb.put(one, memoryKb(one)));
        termBefore = ctx.cluster().newestTerm();
        droppedBefore = sumOfNodes(DROPPED);
    }

    /** Returns the process's private memory, including its heap. */
    private static long memoryKb(final LocalProcess process) {
        return process.identity()
                .map(identity -> new ProcFiles(identity.pid()).status().anonymous() >> 10)
                .orElse(0L);
    }

    private long sumOfNodes(final String label) {
        return ctx.cluster().nodes().stream().mapToLong(node -> node.counter(label)).sum();
    }

    /** Samples repeatedly for {@code time}. */
    void watch(final Duration time) {
        final long endNs = System.nanoTime() + time.toNanos();
        for (int turn = 0; System.nanoTime() - endNs < 0; turn++) {
            look();
            if (turn % STATUS_EVERY == 0) {
                ask();
            }
            ctx.pass(EVERY);
        }
        look();
        ask();
    }

    /** Samples outboxes and memory once, without querying the cluster. */
    void look() {
        for (final LocalProcess node : ctx.cluster().nodes()) {
            mostWaiting = Math.max(mostWaiting, node.counter("berth-outbox-waiting"));
        }
        memoryBeforeKb.forEach(
                (process, before) ->
                        mostGrowthKb = Math.max(mostGrowthKb, memoryKb(process) - before));
    }

    private void ask() {
        final long askedNs = System.nanoTime();
        try {
            final CellStatus status = ctx.operator().status();
            mostQueued = Math.max(mostQueued, status.queued());
            mostInFlight = Math.max(mostInFlight, status.inFlight());
        } catch (final Failure ex) {
            statusMissed++;
        }
        slowestStatusMs = Math.max(slowestStatusMs, Harness.msSince(askedNs));
    }

    /** Returns whether an election was held since this watch was created. */
    boolean wasElection() {
        return ctx.cluster().newestTerm() != termBefore;
    }

    /** Checks that the outbox of a session that reads nothing is bounded and drops messages. */
    void checkOutboxOfOne() {
        final long dropped = sumOfNodes(DROPPED) - droppedBefore;
        ctx.check(
                mostWaiting > 0 && dropped > 0,
                "responses are queued and the oldest are dropped",
                "%d waited, %d were dropped".formatted(mostWaiting, dropped));
        ctx.check(
                mostWaiting <= OUTBOX / 4,
                "one session's outbox is bounded",
                "%d messages, limit %d".formatted(mostWaiting, OUTBOX / 4));
    }

    /** Records the peaks and checks them. {@code maxQueued} is the limit on queued calls. */
    void check(final long maxQueued) {
        ask();
        final long term = ctx.cluster().newestTerm();
        ctx.measured("mostQueued", mostQueued);
        ctx.measured("mostInFlight", mostInFlight);
        ctx.measured("mostOutbox", mostWaiting);
        ctx.measured("outboxDropped", sumOfNodes(DROPPED) - droppedBefore);
        ctx.measured("mostGrowthKb", mostGrowthKb);
        ctx.measured("operatorMs", slowestStatusMs);
        ctx.check(
                mostQueued <= maxQueued,
                "the call queue stays within its limit",
                "%d queued, limit %d".formatted(mostQueued, maxQueued));
        ctx.check(
                mostWaiting <= OUTBOX,
                "the nodes' outboxes are bounded",
                "%d messages, limit %d".formatted(mostWaiting, OUTBOX));
        ctx.check(
                mostGrowthKb <= MAX_GROWTH_KB,
                "memory is bounded",
                "a process grew by %d kB, limit %d kB".formatted(mostGrowthKb, MAX_GROWTH_KB));
        ctx.check(
                statusMissed == 0,
                "status queries get responses",
                statusMissed + " queries got no response");
        ctx.checkTime(
                term == termBefore,
                "no election is held",
                "term %d after term %d".formatted(term, termBefore));
    }
}
