package io.berth.client.protocol;

import io.berth.schemas.protocol.RejectReason;

/**
 * The reason for a call's {@link ClientEnd}. Constants named like the cluster's rejection reasons
 * have the same meaning.
 */
public enum EndReason {
    /** With {@link ClientEnd#RAN}: the function returned its result. */
    NONE,
    UNKNOWN_FUNCTION,
    FUNCTION_DISABLED,
    NOT_ALLOWED,
    /**
     * The deadline of the call passed; with {@link ClientEnd#UNKNOWN} after its payload was sent.
     */
    DEADLINE,
    TENANT_CONCURRENCY,
    FUNCTION_CONCURRENCY,
    QUEUE_FULL,
    NO_CAPACITY,
    TOO_MANY_INVOCATIONS,
    TOO_MANY_CLIENTS,
    TOO_MANY_WORKERS,
    TOO_MANY_SANDBOXES,
    TOO_MANY_FUNCTIONS,
    TOO_MANY_TENANTS,
    ID_REUSED,
    STALE_SEQUENCE,
    /** The cluster no longer knows the client id that sent the request (rule 17). */
    UNKNOWN_CLIENT,
    BAD_SECRET,
    BAD_SLOT,
    WORKER_ID_IN_USE,
    INCARNATION_DEAD,
    UNKNOWN_WORKER,
    NOT_INITIALISED,
    MALFORMED,
    UNSUPPORTED_VERSION,
    INTERNAL,
    START_FAILED,
    PAYLOAD_TOO_LARGE,
    ALREADY_EXISTS,
    INVALID_ARGUMENT,
    CELL_EPOCH_BEHIND,
    UNKNOWN_TENANT,
    /** The caller or an operator cancelled the call; with {@link ClientEnd#RAN}, during its run. */
    CANCELLED,
    UNRESERVED_CONCURRENCY,
    SCALE_UP_RATE,
    TENANT_QUEUE_FULL,
    RESERVED_TOO_HIGH,
    PROVISIONED_TOO_HIGH,
    NO_LABELLED_WORKER,
    TOO_MANY_LABELS,
    UNKNOWN_INVOCATION,
    /** A cause of waiting: other tenants were served first. */
    FAIR_SHARE,
    /** A cause of waiting: a starting or busy sandbox was expected to serve the call. */
    SANDBOX_EXPECTED,
    CELL_HELD,
    /** The leader is low on disk space and accepts no new calls. */
    DISK_LOW,

    /** With {@link ClientEnd#RAN}: the function threw; the result is the text of its error. */
    FUNCTION_ERROR,
    /** With {@link ClientEnd#RAN}: the worker stopped the run at the function's timeout. */
    TIMED_OUT,
    /** The cluster declared the worker lost. */
    WORKER_LOST,
    /** The function returned, but its result could no longer be retrieved. */
    RESULT_LOST,
    /** The deadline passed while the cluster had no leader that this client could reach. */
    UNAVAILABLE,
    /** The client's queue of waiting calls is full. */
    CLIENT_QUEUE_FULL,
    /** The client was closed. */
    CLIENT_CLOSED,
    /** A reason that this version does not know. */
    OTHER,
    /** A cause of waiting: the CPUs of all eligible workers are saturated. */
    NO_CPU,
    /** A cause of waiting: the workers with enough memory are busy starting other sandboxes. */
    NO_START_SLOT,
    /** Another sandbox would exceed the memory quota of the tenant. */
    TENANT_MEMORY,

    /** No server of the function has a free slot, or none is healthy. */
    NO_SERVER,

    /** The function isolates tenant IDs and the call has none, or the reverse. */
    TENANT_ID,

    /** A cause of waiting: the request's team holds as many slots of the pool as it may. */
    TEAM_CONCURRENCY,

    /**
     * The function is a pool with teams or different models, which only its routes and URL can
     * name.
     */
    POOL_IS_SHARED;

    private static final EndReason[] BY_REJECT_CODE = new EndReason[256];

    static {
        for (final RejectReason reason : RejectReason.values()) {
            EndReason known = OTHER;
            for (final EndReason candidate : values()) {
                if (candidate.name().equals(reason.name())) {
                    known = candidate;
                }
            }
            BY_REJECT_CODE[reason.value() & 0xFF] = known;
        }
    }

    /** Returns the reason of the same name, or {@link #OTHER} if this version has none. */
    public static EndReason of(final RejectReason reason) {
        final EndReason known = reason == null ? null : BY_REJECT_CODE[reason.value() & 0xFF];
        return known == null ? OTHER : known;
    }
}
