package io.berth.ops.cluster;

import io.berth.client.CellEpochInfo;
import io.berth.client.PolicyInfo;
import io.berth.errors.Failure;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.admin.Reports;
import io.berth.schemas.protocol.RejectReason;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Raises the cluster epoch, and tells operators when that is needed (rule 2). */
public final class EpochTool {
    /**
     * How long an untracked run may outlast its function's timeout: a worker's lease (2.5 s by
     * default), 2 s to interrupt the run, and 1 s for clock differences.
     */
    private static final Duration BESIDE_THE_LIMIT = Duration.ofMillis(5_500);

    private final AdminSession cell;
    private final Consumer<String> lines;

    public EpochTool(final AdminSession cell, final Consumer<String> lines) {
        this.cell = cell;
        this.lines = lines;
    }

    /**
     * Raises the epoch and waits for the response.
     *
     * @param epoch the new epoch, or 0 for the next one that is certain to be unused.
     * @param settle how long to admit no workers; null derives it from the longest function
     *     timeout.
     * @param ignoreShown whether to allow an epoch at or below those that peers have reported.
     */
    public Map<String, Object> raise(
            final int epoch, final Duration settle, final boolean ignoreShown) {
        final CellEpochInfo before = cell.cellEpoch();
        final int next =
                ignoreShown
                        ? Math.max(before.heldFor(), before.cellEpoch() + 1)
                        : before.nextEpoch();
        final int wanted = epoch == 0 ? next : epoch;
        if (wanted < next || wanted > 127) {
            throw new Failure(
                    "the cluster epoch must be %s to 127, not %s: it is %s%s, peers have reported %s"
                            .formatted(
                                    next,
                                    wanted,
                                    before.cellEpoch(),
                                    before.heldFor() > 0
                                            ? ", the restored state waits for " + before.heldFor()
                                            : "",
                                    before.highestEpochShown()));
        }
        final Duration held = settle == null ? untilUnknownRunsAreOver() : settle;
        final CellEpochInfo after = cell.raiseCellEpoch(wanted, held, ignoreShown);
        if (after.reason() != RejectReason.NONE) {
            throw new Failure("the cluster epoch was not raised: " + after.reason() + ", " + after);
        }
        lines.accept(
                "cluster epoch raised from %d to %d: %d open invocations and %d sandboxes abandoned"
                        .formatted(
                                before.cellEpoch(),
                                after.cellEpoch(),
                                after.givenUpInvocations() - before.givenUpInvocations(),
                                after.givenUpSandboxes() - before.givenUpSandboxes()));
        lines.accept(
                "workers are admitted after %d ms, when no earlier invocation can still be running"
                        .formatted(held.toMillis()));
        final Map<String, Object> report = new LinkedHashMap<>(Reports.of(after));
        report.put("workersHeldMs", held.toMillis());
        return report;
    }

    private Duration untilUnknownRunsAreOver() {
        final long longestNs =
                cell.listFunctions().stream()
                        .mapToLong(function -> function.settings().timeoutNs())
                        .max()
                        .orElse(0);
        final PolicyInfo.Lease lease = cell.policy().lease();
        final long raisedNs = lease == null ? 0 : lease.leaseNs() - lease.shortestNs();
        final Duration all = Duration.ofNanos(longestNs + raisedNs).plus(BESIDE_THE_LIMIT);
        final Duration most = Duration.ofHours(24);
        return all.compareTo(most) > 0 ? most : all;
    }

    /**
     * Returns advice for a report from {@link Reports#of(CellEpochInfo)}, or null if all is well.
     */
    static String advice(final Map<String, Object> epochs) {
        final long heldFor = ((Number) epochs.get("heldFor")).longValue();
        final long workers = ((Number) epochs.get("workerProofs")).longValue();
        final long clients = ((Number) epochs.get("clientProofs")).longValue();
        if (heldFor > 0) {
            return "the state was restored, so the cluster places no calls; run 'berth cluster raise-epoch'";
        }
        if (workers + clients > 0) {
            return ("%d workers and %d client connections present numbers that this cluster never issued:"
                            + " its state has regressed; run 'berth cluster raise-epoch'")
                    .formatted(workers, clients);
        }
        return null;
    }
}
