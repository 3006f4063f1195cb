package io.berth.placement.view;

/** What clients have reported to the leader about their calls, which the state does not hold. */
public interface DemandView {
    DemandView EMPTY = new DemandView() {};

    /** Returns the demand for a function or version, or null if no client has reported any. */
    default FunctionDemand describe(final int function) {
        return null;
    }

    /** Returns the function's calls that wait in clients without a request. */
    default int heldFor(final int function, final boolean onlyForCpu) {
        return 0;
    }

    /** Like {@link #heldFor} for all functions of a tenant, or of all tenants if it is -1. */
    default int heldCalls(final int tenant, final boolean onlyForCpu) {
        return 0;
    }
}
