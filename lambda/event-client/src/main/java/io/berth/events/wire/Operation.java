package io.berth.events.wire;

import java.util.Locale;

/** The routes of the event store's leader. Other members respond that they are busy. */
public enum Operation {
    ACCEPT,
    FIND,
    PAYLOAD,
    LIST,
    QUEUES,
    REPLAY,
    CANCEL,
    PAUSE,
    STATUS,
    SET_LIMITS,
    CONFIGS,
    PUT_CONFIG,
    DELETE_CONFIG,
    SCHEDULE,
    SCHEDULES,
    CREATE_SCHEDULE,
    UPDATE_SCHEDULE,
    DELETE_SCHEDULE,
    CHECK_QUEUE,
    SET_DEAD_LETTER,
    BROKERS,
    PUT_BROKER,
    DELETE_BROKER,
    MAPPING,
    MAPPINGS,
    CREATE_MAPPING,
    UPDATE_MAPPING,
    DELETE_MAPPING,
    REPORT_USAGE,
    USAGE,
    USAGE_GAPS,
    LEVEL,
    BROKER_QUEUE,
    PUT_BROKER_QUEUE,
    DELETE_BROKER_QUEUE,
    /** Like {@link #ACCEPT}, for events with tenant IDs. */
    ACCEPT_WITH_TENANT_IDS,
    RESEAL_BROKERS;

    /** The parameter by which a client of level 5 or above says which outcomes it can read. */
    public static final String CLIENT_LEVEL = "level";

    /** The status of a request with an invalid value. */
    public static final int INVALID = 400;

    /** The limit on a request's body, which holds at least one event of the largest size. */
    public static final int MAX_BODY_BYTES = Ranges.MAX_PAYLOAD + (256 << 10);

    public String path() {
        return "/events/" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
