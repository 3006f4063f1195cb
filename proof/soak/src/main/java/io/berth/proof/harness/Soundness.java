package io.berth.proof.harness;

import io.berth.history.HistoryReport;
import io.berth.ops.cluster.Digests;
import io.berth.proof.output.FailedChecks;

/**
 * The results of the checks that a cluster must pass after any fault.
 *
 * @param doubleGranted how often any worker received a valid token for a slot that was still busy.
 * @param digestsEqual whether all nodes had the same state, or null if unknown.
 * @param history the check of what clients and workers recorded, or null without a history.
 */
public record Soundness(long doubleGranted, Boolean digestsEqual, HistoryReport history) {
    /** Adds the failed checks to the list. */
    public FailedChecks addTo(final FailedChecks failedChecks) {
        return failedChecks
                .none(doubleGranted, "slots were granted twice")
                .unless(!Boolean.FALSE.equals(digestsEqual), Digests.NOT_SHOWN_EQUAL)
                .of(history);
    }
}
