package io.berth.wire;

import io.berth.schemas.protocol.RejectReason;

/** Says why a front end's request waits for a server, in the same words everywhere. */
public final class WaitWords {
    public static final String HOME = "the server that has its conversation is busy";

    private WaitWords() {}

    /** Returns an empty text for NONE. */
    public static String of(final RejectReason cause) {
        return switch (cause) {
            case NONE -> "";
            case NO_SERVER -> "all slots are busy";
            case TEAM_CONCURRENCY -> "the team is at its limit";
            case FUNCTION_CONCURRENCY -> "the pool is at its limit";
            case TENANT_CONCURRENCY, UNRESERVED_CONCURRENCY -> "the tenant is at its limit";
            case QUEUE_FULL, TENANT_QUEUE_FULL -> "the queue is full";
            default -> cause.name();
        };
    }
}
