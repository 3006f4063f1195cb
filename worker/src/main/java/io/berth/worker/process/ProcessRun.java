package io.berth.worker.process;

import io.berth.worker.sandbox.Run;

/** The state of one run in a sandbox process. Used only on the event loop. */
final class ProcessRun {
    enum State {
        /** Waiting for the runtime to request {@code /next}. */
        QUEUED,
        DELIVERED,
        /** The runtime is sending the result or error. */
        POSTING,
        /** The result has arrived; the following request to {@code /next} completes the run. */
        ANSWERED,
        OVER
    }

    final Run run;
    State state = State.QUEUED;
    long answeredNs;
    String contentType = "";
    byte[] result;

    /** The run's error, or null if it has not failed. */
    FunctionError error;

    /** True if the error is a broken connection. A process exit replaces it as the better cause. */
    boolean isCut;

    /** Why the run was interrupted, or null if it was not. */
    FunctionError interruption;

    ProcessRun(final Run run) {
        this.run = run;
    }
}
