package io.berth.worker.process;

import io.berth.worker.sandbox.Run;

/** A run in a process, and what its runtime has posted for it so far. On the event loop. */
final class ProcessRun {
    enum State {
        /** Waits for a request to {@code /next}. */
        QUEUED,
        DELIVERED,
        /** Its result or error is on its way. */
        POSTING,
        /** Waits for the request to {@code /next} with which its runtime is done with it. */
        ANSWERED,
        OVER
    }

    final Run run;
    State state = State.QUEUED;
    long answeredNs;
    String contentType = "";
    byte[] result;

    /** Null: it has not failed. */
    FunctionError error;

    /** Its error is one of a connection, which the end of the process would explain better. */
    boolean isCut;

    /** Why it was asked to end, null: it was not. */
    FunctionError interruption;

    ProcessRun(final Run run) {
        this.run = run;
    }
}
