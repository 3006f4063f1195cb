package io.berth.proof.overload;

import io.berth.client.CellStatus;
import io.berth.ops.CheckFailed;
import io.berth.ops.local.LocalProcess;
import io.berth.proof.harness.DrillContext;
import io.berth.proof.harness.Harness;
import io.berth.proof.watch.ProcFiles;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Looks at everything that could grow while there is too much: the cell's queue, what the nodes
 * hold back for slow sessions, memory of nodes and workers, terms. One thread.
 */
final class QueueWatch {
    private static final Duration EVERY = Duration.ofMillis(250);
    private static final int STATUS_EVERY = 4;

    /** Messages that a node holds back over all sessions; {@code berth.outbox.messages}. */
    private static final int OUTBOX = 4_096;

    /** Heaps are limited to 256 MB; they may fill, and the machine's own parts grow a little. */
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

    /** From now on. */
    QueueWatch(final DrillContext ctx) {
        this.ctx = ctx;
        ctx.cluster().processes().forEach(one -> memoryBeforeKb.put(one, memoryKb(one)));
        termBefore = ctx.cluster().newestTerm();
        droppedBefore = sumOfNodes(DROPPED);
    }

    /** What is the process's alone, heap and all else. */
    private static long memoryKb(final LocalProcess process) {
        return process.identity()
                .map(identity -> new ProcFiles(identity.pid()).status().anonymous() >> 10)
                .orElse(0L);
    }

    private long sumOfNodes(final String label) {
        return ctx.cluster().nodes().stream().mapToLong(node -> node.counter(label)).sum();
    }

    /** Looks on for a while. */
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

    /** Looks once; asks nothing of the cell. */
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
        } catch (final CheckFailed ex) {
            statusMissed++;
        }
        slowestStatusMs = Math.max(slowestStatusMs, Harness.msSince(askedNs));
    }

    /** Whether a term has begun since the watch did. */
    boolean wasElection() {
        return ctx.cluster().newestTerm() != termBefore;
    }

    /** Checks what nodes hold back and drop when one session takes nothing. */
    void checkOutboxOfOne() {
        final long dropped = sumOfNodes(DROPPED) - droppedBefore;
        ctx.check(
                mostWaiting > 0 && dropped > 0,
                "its answers wait and the oldest go",
                "%d waited, %d were dropped".formatted(mostWaiting, dropped));
        ctx.check(
                mostWaiting <= OUTBOX / 4,
                "what waits for one session is bounded",
                "%d messages, %d may".formatted(mostWaiting, OUTBOX / 4));
    }

    /**
     * Says what was seen, and checks the bounds.
     *
     * @param maxQueued invocations that may wait in the cell by its limits.
     */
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
                "no more wait in the cell than may",
                "%d did, %d may".formatted(mostQueued, maxQueued));
        ctx.check(
                mostWaiting <= OUTBOX,
                "what nodes hold back for slow sessions is bounded",
                "%d messages, %d may be".formatted(mostWaiting, OUTBOX));
        ctx.check(
                mostGrowthKb <= MAX_GROWTH_KB,
                "memory is bounded",
                "a process grew by %d kB, not %d".formatted(mostGrowthKb, MAX_GROWTH_KB));
        ctx.check(
                statusMissed == 0, "an operator is answered", statusMissed + " questions were not");
        ctx.checkTime(
                term == termBefore,
                "no election is held",
                "term %d after term %d".formatted(term, termBefore));
    }
}
