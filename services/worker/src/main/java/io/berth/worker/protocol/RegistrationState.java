package io.berth.worker.protocol;

/** The state of a worker's registration with the balancer. */
public enum RegistrationState {
    /** No cluster session. */
    DISCONNECTED(0),
    /** Hello sent or to be sent. */
    GREETING(1),
    /** Welcome received on the current session. */
    REGISTERED(2),
    /** Declared dead: the worker stops all sandboxes, then registers as a new incarnation. */
    CLEARING(3),
    /** The worker has deregistered or must halt. */
    ENDED(4);

    private final int code;

    RegistrationState(final int code) {
        this.code = code;
    }

    /** Returns the stable number that the worker's state counter shows. */
    public int code() {
        return code;
    }
}
