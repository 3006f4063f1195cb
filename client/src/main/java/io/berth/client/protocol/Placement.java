package io.berth.client.protocol;

import io.berth.schemas.protocol.PlacedDecoder;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.wire.BookingMark;

/**
 * The cluster's assignment of a call to a sandbox, which the client forwards to the worker in a
 * Run. Instances are reused to avoid allocation, so copy one to keep it. Times are in nanoseconds.
 */
public final class Placement {
    /** The length in bytes of the MAC that proves to the worker that the cluster issued this. */
    public static final int MAC_LENGTH = 16;

    public long clientId;
    public int requestSlot;

    /** The request's sequence number or, under a booking, the number of the run. */
    public long sequence;

    public long invocationId;
    public long token;
    public long sandboxId;
    public int sandboxSlot;
    public long workerId;
    public long incarnation;
    public long functionId;
    public int functionVersion;
    public long timeoutNs;
    public long payloadLength;
    public long cellEpoch;
    public long keyId;
    public PlacementKind kind = PlacementKind.NONE;

    /** IP literal and port of the worker's payload stream. */
    public String endpoint = "";

    /** The name that the worker must prove on a link, or empty if the leader gives none. */
    public String workerName = "";

    public final byte[] mac = new byte[MAC_LENGTH];

    /**
     * The version of a Run that is not pipelined, which decides whether the result has the load.
     */
    public int workerVersion = 1;

    /** Whether the run is sent before the result of the previous one, and waits at the worker. */
    public boolean isPipelined;

    /** Copies the message's fields. The caller has decoded its texts. */
    public void set(final PlacedDecoder message, final String workerEndpoint, final String name) {
        clientId = message.clientId();
        requestSlot = message.requestSlot();
        sequence = message.sequence();
        invocationId = message.invocationId();
        token = message.token();
        sandboxId = message.sandboxId();
        sandboxSlot = message.sandboxSlot();
        workerId = message.workerId();
        incarnation = message.incarnation();
        functionId = message.functionId();
        functionVersion = (int) message.functionVersion();
        timeoutNs = message.timeoutNs();
        payloadLength = message.payloadLength();
        cellEpoch = message.cellEpoch();
        keyId = message.keyId();
        kind = message.kind();
        endpoint = workerEndpoint;
        workerName = name;
        final int loadVersion = PlacedDecoder.availableCpuSinceVersion();
        workerVersion =
                message.actingVersion() >= loadVersion && message.availableCpu() > 0
                        ? loadVersion
                        : 1;
        message.getMac(mac, 0, MAC_LENGTH);
    }

    /** Whether this placement is a booking, which is valid for many consecutive runs. */
    public boolean isBooking() {
        return BookingMark.isBooking(payloadLength);
    }

    public void copyFrom(final Placement other) {
        clientId = other.clientId;
        requestSlot = other.requestSlot;
        sequence = other.sequence;
        invocationId = other.invocationId;
        token = other.token;
        sandboxId = other.sandboxId;
        sandboxSlot = other.sandboxSlot;
        workerId = other.workerId;
        incarnation = other.incarnation;
        functionId = other.functionId;
        functionVersion = other.functionVersion;
        timeoutNs = other.timeoutNs;
        payloadLength = other.payloadLength;
        cellEpoch = other.cellEpoch;
        keyId = other.keyId;
        kind = other.kind;
        endpoint = other.endpoint;
        workerName = other.workerName;
        workerVersion = other.workerVersion;
        isPipelined = other.isPipelined;
        System.arraycopy(other.mac, 0, mac, 0, MAC_LENGTH);
    }
}
