package io.berth.simulation;

import io.berth.wire.PayloadLimits;
import org.agrona.DirectBuffer;

/** What runs in a slot of a sandbox. */
public final class SandboxRun {

    public final long sandboxId;
    public final int slot;
    public final long token;

    /** Under a booking, from 1; 0: the placement is for one run. */
    public final long number;

    public final long invocationId;
    public final long functionId;
    public final long callNumber;

    /** It has been told to end. */
    public boolean interrupted;

    /** It would never end. */
    boolean endless;

    /** When its time limit is over, by the clock of its worker. */
    long dueNs;

    int resultLength = CallBytes.HEAD;
    public int written;
    int taken;
    private DirectBuffer result;

    SandboxRun(
            final long sandboxId,
            final int slot,
            final long token,
            final long number,
            final long invocationId,
            final long functionId,
            final long callNumber) {
        this.sandboxId = sandboxId;
        this.slot = slot;
        this.token = token;
        this.number = number;
        this.invocationId = invocationId;
        this.functionId = functionId;
        this.callNumber = callNumber;
    }

    /**
     * The rest of its result, which carries back what the payload carried, so that a mix-up shows.
     */
    public byte[] result() {
        return next(resultLength);
    }

    /** Whether it has more to write before its end, and is not held back. */
    public boolean mayWrite() {
        return resultLength % 2 == 1
                && written < resultLength
                && written - taken < PayloadLimits.WINDOW;
    }

    /** The next bytes of its result, at most so many. */
    public byte[] next(final int most) {
        if (result == null) {
            result = CallBytes.of(callNumber, token, resultLength);
        }
        final byte[] part = new byte[Math.min(most, resultLength - written)];
        result.getBytes(written, part);
        written += part.length;
        result = written == resultLength ? null : result;
        return part;
    }

    @Override
    public String toString() {
        return "token " + token + (number == 0 ? "" : " run " + number);
    }
}
