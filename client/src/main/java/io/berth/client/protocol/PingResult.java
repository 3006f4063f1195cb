package io.berth.client.protocol;

/** What {@link ClientOutput#sendPing} has done. */
public enum PingResult {
    SENT,
    /** There is no connection, or it is full. */
    REFUSED,
    /** The worker is in this process. */
    UNSUPPORTED
}
