package io.berth.simulation;

import io.berth.client.protocol.CallOutcome;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** One call that a simulated client makes: what was asked for, and what came of it. */
public final class SimulatedCall {
    /** Unique in a simulation; the payload carries it, and the result must give it back. */
    public final long number;

    final String client;
    public final String function;
    public final boolean safeToRepeat;
    public final Transfer transfer;

    /** Bytes of its payload that its caller has so far. */
    int available;

    /** Whether its caller takes what is streamed. */
    boolean isReading = true;

    MutableDirectBuffer stream = new ExpandableArrayBuffer();
    int streamed;
    private DirectBuffer payload;

    /** True time by which it must have ended, if its client lives. */
    public long dueNs;

    /** Given by the protocol. */
    public long callId;

    /** How often the function has begun for it. */
    public int begins;

    /** Its client died before it ended. */
    public boolean abandoned;

    /** Token under which its payload left last, and the run number under a booking. */
    long recordedToken;

    long recordedRun;

    public boolean cancelled;
    public ClientEnd end;
    public EndReason reason;

    public SimulatedCall(
            final long number,
            final String client,
            final String function,
            final boolean safeToRepeat,
            final Transfer transfer,
            final long dueNs) {
        this.number = number;
        this.client = client;
        this.function = function;
        this.safeToRepeat = safeToRepeat;
        this.transfer = transfer;
        available = transfer.payloadLength();
        this.dueNs = dueNs;
    }

    public boolean isOpen() {
        return end == null && !abandoned;
    }

    /** What its function is given. */
    public DirectBuffer payload() {
        if (payload == null) {
            payload = CallBytes.of(number, transfer.resultLength(), transfer.payloadLength());
        }
        return payload;
    }

    /** What its caller has got of a function that returned. */
    public DirectBuffer resultOf(final CallOutcome outcome) {
        return transfer.isStream()
                ? new UnsafeBuffer(stream, 0, streamed)
                : new UnsafeBuffer(outcome.resultBytes());
    }

    /** It has ended: a long history has no room for all payloads. */
    void dropBytes() {
        payload = null;
        stream = null;
    }

    @Override
    public String toString() {
        return "call " + number + " of " + client + " to " + function;
    }
}
