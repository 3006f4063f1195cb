package io.berth.client.protocol;

/**
 * The connection on which a worker's message has arrived. Request slots, sequences and tokens are
 * counters, so only the connection tells the worker that runs a call from one that guesses them.
 */
@FunctionalInterface
public interface WorkerOrigin {
    /** Returns whether this is the connection to the worker that a placement names. */
    boolean leadsTo(String endpoint, String workerName);
}
