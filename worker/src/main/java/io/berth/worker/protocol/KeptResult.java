package io.berth.worker.protocol;

import io.berth.schemas.payload.RunEnd;
import io.berth.wire.ResultAttributes;

/** The result of a run, kept until it is acknowledged, too old, or too much (rule 43). */
final class KeptResult {
    static final byte[] EMPTY = new byte[0];

    long replyTo;
    long invocationId;
    long token;
    long sequence;
    int requestSlot;
    long durationNs;
    RunEnd end;
    int callerVersion;
    int cpuShare;

    /** The result, or the text of a function error; at most 65,536 bytes. */
    byte[] body = EMPTY;

    ResultAttributes attributes = ResultAttributes.NONE;

    /** Bytes that go in chunks before this end. */
    int transferLength;

    /** Of those chunks; null: the caller has them all. */
    Delivery delivery;

    long expiresNs;
    boolean unsent;

    /** Waits to be sent again, or waited before it was dropped. */
    boolean queued;

    KeptResult older;
    KeptResult newer;
}
