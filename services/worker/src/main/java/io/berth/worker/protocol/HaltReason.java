package io.berth.worker.protocol;

/** Why a worker's process must exit. */
public enum HaltReason {
    /** A graceful stop is complete. */
    STOPPED(0, "stopped"),
    /** Too many sandboxes hold a run that cannot be stopped. */
    TOO_MANY_STUCK(6, "too many stuck sandboxes"),
    /** The worker was declared dead and cannot stop one of its sandboxes. */
    STUCK_AFTER_DEATH(4, "declared dead while holding a run that cannot be stopped"),
    /** The lease expired while a run is stuck, so the balancer may reassign that run's slot. */
    STUCK_WITHOUT_LEASE(7, "without a lease while holding a run that cannot be stopped"),
    /** The balancer has rejected this worker permanently. */
    REJECTED(5, "the cluster rejects this worker");

    private final int exitCode;
    private final String text;

    HaltReason(final int exitCode, final String text) {
        this.exitCode = exitCode;
        this.text = text;
    }

    /** Returns the process's exit code, which is 0 only for a graceful stop. */
    public int exitCode() {
        return exitCode;
    }

    public String text() {
        return text;
    }
}
