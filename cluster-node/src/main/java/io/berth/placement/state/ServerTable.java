package io.berth.placement.state;

import io.berth.schemas.snapshot.ServerEncoder;
import io.berth.schemas.snapshot.ServerPartsEncoder;
import io.berth.wire.ServerLimits;

/** The servers of functions (rule 72). */
public final class ServerTable extends RecordTable {
    /** Wide enough for {@link ServerLimits#SLOTS}. */
    static final int SLOT_BITS = 14;

    private static final RowLayout ROW = new RowLayout(new ServerEncoder());

    /** Index of its function. */
    public static final IntColumn FUNCTION = ROW.index("function");

    static final IntColumn PREVIOUS = ROW.index("previous");
    static final IntColumn NEXT = ROW.index("next");

    /** Its {@link #slots}, but at most {@link ServerLimits#SEATS}. */
    private static final IntColumn SEAT_SLOTS = ROW.bits("slots", 9);

    /** 1 if the server is a worker that has offered itself, 0 if an operator has attached it. */
    public static final IntColumn OFFERED = ROW.bits("offered", 1);

    public static final IntColumn DRAINED = ROW.bits("drained", 1);

    /** 1 if the record is freed as soon as it has no seat. */
    public static final IntColumn DETACHED = ROW.bits("detached", 1);

    /** 1 if the last start of a seat has failed. */
    public static final IntColumn FAILING = ROW.bits("failing", 1);

    /** 1 if the function's timer must compare the seats with the slots. */
    public static final IntColumn DUE = ROW.bits("due", 1);

    /** The worker that has offered it, or else the one that is preferred for its seats, or 0. */
    public static final LongColumn WORKER_ID = ROW.word("workerId");

    /** Cluster time of the last failed start or report of errors, or 0. */
    public static final LongColumn FAILED_AT_NS = ROW.word("failedAtNs");

    /** Token of the latest grant, by which equally busy servers take turns. */
    public static final LongColumn LAST_TOKEN = ROW.word("lastToken");

    /** For each slot, the index of its sandbox plus 1, or 0. */
    static final IntColumn[] SEATS = ROW.bits("seats", RowLayout.INDEX_BITS, ServerLimits.SEATS);

    /** The URL, or the name of the worker that has offered it. */
    public static final TextColumn ADDRESS = ROW.text("address");

    /** The path of the health check, which may be empty. Any options follow after a space. */
    public static final TextColumn CHECK = ROW.text("check");

    static {
        ROW.derived();
    }

    /** Number of seats in any state. */
    public static final IntColumn SEATED = ROW.bits(9);

    public static final IntColumn STARTING = ROW.bits(9);
    public static final IntColumn IDLE = ROW.bits(9);
    public static final IntColumn BUSY = ROW.bits(9);

    static {
        ROW.sinceLevel(ServerLimits.POOL_LEVEL, new ServerPartsEncoder());
    }

    /** Cluster time until which it has no seats because of its errors, or 0. */
    public static final LongColumn RESTS_UNTIL_NS = ROW.word("restsUntilNs");

    /** Reports of errors since its last good response or failed start. */
    public static final IntColumn ERROR_REPORTS = ROW.bits("errorReports", 3);

    private static final IntColumn MORE_SLOTS = ROW.bits("moreSlots", SLOT_BITS);

    /** 1 if a seat has started since the last doubt of its health. */
    public static final IntColumn CHECKED = ROW.bits("isChecked", 1);

    /** How long it may be without a seat, and so without a health check, while it is lent. */
    public static final LongColumn CHECK_PAUSE_NS = ROW.word("checkPauseNs");

    /** Cluster time from which it needs a seat again. */
    public static final LongColumn SEAT_DUE_NS = ROW.word("seatDueNs");

    /**
     * Its {@link #weight}, or 0. It is set wherever a later text is, so that a snapshot has the
     * row.
     */
    public static final IntColumn WEIGHT = ROW.bits("weight", 7);

    /** Orders the equally busy servers of a pool, the lowest first. */
    public static final LongColumn TURN = ROW.word("turn");

    /** Names between spaces, or empty if it has every model. */
    public static final TextColumn MODELS = ROW.text("models");

    /** The URL of the name that it is an address of, its own if it is a name, or empty. */
    public static final TextColumn DNS_NAME = ROW.text("dnsName");

    static {
        ROW.derived();
    }

    /** Number of slots that front ends hold (rule 76). */
    public static final IntColumn LENT = ROW.bits(SLOT_BITS);

    /** Number of lent slots that had a request when they were last reported. */
    public static final IntColumn LENT_BUSY = ROW.bits(SLOT_BITS);

    ServerTable() {
        super(ROW);
    }

    public boolean isResting(final int server) {
        return get(server, RESTS_UNTIL_NS) != 0;
    }

    /** Returns whether the server is in service: neither drained nor detached. */
    public boolean isWanted(final int server) {
        return get(server, DRAINED) + get(server, DETACHED) == 0;
    }

    /** Returns the number of requests that the server takes at once. */
    public int slots(final int server) {
        return get(server, SEAT_SLOTS) + get(server, MORE_SLOTS);
    }

    public void setSlots(final int server, final int slots) {
        set(server, SEAT_SLOTS, Math.min(slots, ServerLimits.SEATS));
        set(server, MORE_SLOTS, slots - get(server, SEAT_SLOTS));
    }

    /** Returns the slots that are neither seats nor lent, which is negative after shrinking. */
    public int room(final int server) {
        return slots(server) - get(server, SEATED) - get(server, LENT);
    }

    /** Returns whether the server is in service, and its health is beyond doubt. */
    public boolean isServing(final int server) {
        return isWanted(server) && !isResting(server) && get(server, CHECKED) == 1;
    }

    public int weight(final int server) {
        return Math.max(1, get(server, WEIGHT));
    }

    /**
     * Returns whether the record only holds the settings for a name's addresses. It stays drained.
     */
    public boolean isName(final int server) {
        return get(server, DNS_NAME).equals(get(server, ADDRESS));
    }

    public boolean hasModel(final int server, final String model) {
        return model.isEmpty()
                || model.equals(ServerLimits.ANY_MODEL)
                || hasModel(server, model, 0, model.length());
    }

    /** Returns whether the server has the model that this part of the text names. */
    public boolean hasModel(final int server, final String text, final int from, final int length) {
        final String models = get(server, MODELS);
        for (int at = 0; at < models.length(); ) {
            final int space = models.indexOf(' ', at);
            final int end = space < 0 ? models.length() : space;
            if (end - at == length && models.regionMatches(at, text, from, length)) {
                return true;
            }
            at = end + 1;
        }
        return models.isEmpty();
    }

    public boolean hasCheckPath(final int server) {
        return get(server, CHECK).startsWith("/");
    }

    /** Returns what tells a worker or a front end where and how the server is reached. */
    public String code(final int server) {
        return get(server, ADDRESS) + ' ' + get(server, CHECK);
    }
}
