package io.berth.placement.view;

import io.berth.schemas.protocol.RejectReason;

/**
 * The demand of all clients for a function or version, as operators see it.
 *
 * @param backlog the calls that wait for a slot, in clients or in the cluster.
 * @param wantedSlots the slots that the work needs.
 * @param slots the slots that the function should have.
 * @param cappedBy what keeps it from the wanted slots, or NONE.
 * @param millicores the CPU that the arriving calls need.
 */
public record FunctionDemand(
        String tenant,
        String name,
        long callsPerSecond,
        long running,
        long backlog,
        long wantedSlots,
        long slots,
        RejectReason cappedBy,
        long millicores) {
    /**
     * Returns the demand for a function on which no client reports, so that metrics have no gaps.
     */
    static FunctionDemand none(final String tenant, final String name) {
        return new FunctionDemand(tenant, name, 0, 0, 0, 0, 0, RejectReason.NONE, 0);
    }
}
