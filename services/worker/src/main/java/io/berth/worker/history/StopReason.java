package io.berth.worker.history;

/** The reason why a sandbox stopped. Codes are stable. */
public enum StopReason {
    /** The sandbox stopped without being asked to. */
    BY_ITSELF(0),
    /** The balancer requested the stop. */
    COMMANDED(1),
    /** The worker was draining. */
    DRAIN(2),
    /** The worker was declared dead and stopped all its sandboxes. */
    DEAD(3);

    private static final StopReason[] BY_CODE = values();

    private final int code;

    StopReason(final int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    /** Returns the reason with this code, or null. */
    public static StopReason of(final int code) {
        return code >= 0 && code < BY_CODE.length ? BY_CODE[code] : null;
    }
}
