package io.berth.worker.protocol;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A placement and its payload, as a caller sends them. */
final class RunRequest {
    long replyTo;
    long invocationId;
    long token;
    long sandboxId;
    int sandboxSlot;
    long workerId;
    long incarnation;
    long timeoutNs;

    /** The schema version in its header. */
    int version = 1;

    /** Whether the payload is as its checksum says. */
    boolean whole;

    /** Run number under a booking. */
    long sequence;

    /** What a booking has in the place of the length, 0: it is for one run. */
    long bookingMark;

    boolean isPipelined;

    /** A large payload that is passed by reference, or null. */
    byte[] lent;

    DirectBuffer payload = new UnsafeBuffer(new byte[0]);
}
