package io.berth.simulation;

/** The kinds of fault that a simulation counts. */
public enum FaultKind {
    LEADER_CHANGES("leader changes"),
    CELL_RESTARTS("restarts of all nodes"),
    CELL_RESTORES("restores from an older snapshot"),
    CLOCK_JUMPS("clock jumps of a leader"),
    CLIENT_CRASHES("client crashes"),
    WORKER_CRASHES("worker crashes"),
    CLIENT_STALLS("client stalls"),
    WORKER_STALLS("worker stalls"),
    WORKER_SUCCESSORS("replacements started for frozen workers"),
    WORKER_DRAINS("graceful worker stops"),
    CLIENT_LEAVES("graceful client closes"),
    SESSIONS_BROKEN("broken sessions"),
    SESSIONS_REPLACED("replaced sessions"),
    LATE_CLOSES("sessions closed late"),
    PRESSED_SESSIONS("back pressure"),
    REQUESTS_LOST("messages lost before reaching the Raft log"),
    ANSWERS_UNSAID("entries committed by a leader that died before responding"),
    ANSWERS_LOST("responses lost when their leader died"),
    ANSWERS_LATE("late responses from a previous leader"),
    ANSWERS_DROPPED("responses dropped by the outbox"),
    PAYLOADS_CUT("broken payload connections"),
    PAYLOADS_LOST("payload messages lost"),
    PAYLOADS_LATE("payload messages delivered late from a broken connection"),
    FORGED_PLACEMENTS("forged placements"),
    BAD_STARTS("starts that fail or hang"),
    SERVER_FAILURES("servers that fail"),
    SERVER_HANGS("requests that a server holds beyond their timeout"),
    SERVER_ERRORS("reports of a server that returns only errors"),
    UNDELIVERED("calls that did not reach their server"),
    OTHER_PROGRAMS("changes in the CPU use of other programs"),
    HOST_FAULTS("faults of a worker's host"),
    FUNCTION_CHANGES("changes in a function's CPU use"),
    METERS_LATE("CPU meters that are late"),
    METERS_STOPPED("CPU meters that stop"),
    METERS_WRONG("CPU meters that are absurd, stuck or oscillating"),
    REPORTS_LOST("load reports lost before reaching the Raft log"),
    OLD_PEERS("clients and workers that read the previous schema version");

    private final String text;

    FaultKind(final String text) {
        this.text = text;
    }

    /** Returns the label used in reports. */
    public String text() {
        return text;
    }
}
