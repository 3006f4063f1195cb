package io.berth.worker.protocol;

import io.berth.schemas.payload.RunEnd;
import io.berth.wire.ResultAttributes;

/** A run's result, kept until it is acknowledged, expires or exceeds the budget (rule 43). */
final class KeptResult {
    static final byte[] EMPTY = new byte[0];

    /** The number of a booked run, or 0. */
    long run;

    /** The kept result of an earlier run under the same token, or null. */
    KeptResult previous;

    long replyTo;
    long invocationId;
    long token;
    long sequence;
    int requestSlot;
    long durationNs;
    RunEnd end;
    int callerVersion;
    int cpuShare;

    /** The result, or the text of a function error; at most 65,536 bytes unless it is lent. */
    byte[] body = EMPTY;

    ResultAttributes attributes = ResultAttributes.NONE;

    /** The number of bytes that are sent in chunks before this outcome. */
    int transferLength;

    /** The chunked transfer, or null once the caller has all chunks. */
    Delivery delivery;

    long expiresNs;
    boolean unsent;

    /** Whether this result is in the resend queue, where it may remain after being dropped. */
    boolean queued;

    KeptResult older;
    KeptResult newer;
}
