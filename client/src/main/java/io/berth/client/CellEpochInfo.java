package io.berth.client;

import io.berth.schemas.protocol.RejectReason;

/**
 * The cluster epoch, and any evidence that the state has regressed (rule 2).
 *
 * @param cellEpoch the current epoch, or 0 before the cluster is initialised.
 * @param heldFor the minimum epoch that a restored state needs before it places calls, or 0.
 * @param raising whether the epoch is being raised.
 * @param settlingNs the time until workers are admitted, or 0 if they are.
 * @param newestToken the last token issued.
 * @param highestEpochShown the highest epoch in a rejected Hello since the last raise, or 0.
 * @param highestTokenShown the highest token in a rejected Hello since the last raise, or 0.
 * @param workerProofs worker Hellos since the last raise with numbers that were never issued.
 * @param clientProofs client Hellos since the last raise with numbers that were never issued.
 * @param raises how often the epoch has been raised.
 * @param givenUpInvocations open invocations that all raises together have abandoned.
 * @param givenUpSandboxes sandboxes that all raises together have abandoned.
 * @param reason NONE, or why the epoch was not raised.
 */
public record CellEpochInfo(
        int cellEpoch,
        int heldFor,
        boolean raising,
        long settlingNs,
        long newestToken,
        int highestEpochShown,
        long highestTokenShown,
        long workerProofs,
        long clientProofs,
        int raises,
        long givenUpInvocations,
        long givenUpSandboxes,
        RejectReason reason) {
    /** Returns a copy that reports success. */
    CellEpochInfo done() {
        return new CellEpochInfo(
                cellEpoch,
                heldFor,
                raising,
                settlingNs,
                newestToken,
                highestEpochShown,
                highestTokenShown,
                workerProofs,
                clientProofs,
                raises,
                givenUpInvocations,
                givenUpSandboxes,
                RejectReason.NONE);
    }

    /** Whether peers have presented numbers that this state never issued, so it has regressed. */
    public boolean isProvenBack() {
        return workerProofs + clientProofs > 0;
    }

    /** Returns the lowest epoch known to be unused. A value above 127 means that none is left. */
    public int nextEpoch() {
        return Math.max(heldFor, Math.max(cellEpoch, highestEpochShown) + 1);
    }
}
