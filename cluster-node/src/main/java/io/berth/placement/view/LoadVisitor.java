package io.berth.placement.view;

/** Visits each worker's CPU demand and the functions that wait for CPU, for inspection. */
public interface LoadVisitor {
    /** The three parts of the demand are in millicores, as is the available CPU (rule 55). */
    void onWorker(
            long workerId, int available, boolean isFaulty, long calls, long bookings, long starts);

    /**
     * A function whose queue has waited for CPU since it was last empty (rule 57).
     *
     * @param isHeld whether it was left waiting when it was last served.
     */
    void onCpuWait(long functionId, long sinceNs, boolean isHeld);
}
