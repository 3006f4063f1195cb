package io.berth.simulation.ends;

/** A call's outcome as its caller sees it: a row of the outcome table (rule 15). */
public enum ClientEndKind {
    /** The function certainly never started. */
    NOT_RUN("NOT_RUN"),
    /** The function ran and returned a result. */
    RAN_RESULT("RAN(result)"),
    /** The function ran, but failed, timed out or was cancelled. */
    RAN_ERROR("RAN(function error)"),
    /** The payload was sent, but no response arrived. */
    UNKNOWN("UNKNOWN");

    private final String heading;

    ClientEndKind(final String heading) {
        this.heading = heading;
    }

    String heading() {
        return heading;
    }
}
