package io.berth.client.protocol;

/** Whether a call ran, as reported to its caller exactly once (rule 15). */
public enum ClientEnd {
    /**
     * The function did not run: the payload was never sent, or is confirmed not to have started.
     */
    NOT_RUN,
    /** The function ran and produced a result or a function error. */
    RAN,
    /** The payload was sent but no outcome arrived, so the function may or may not have run. */
    UNKNOWN
}
