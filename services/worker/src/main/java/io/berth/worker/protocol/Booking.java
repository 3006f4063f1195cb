package io.berth.worker.protocol;

import io.berth.schemas.payload.RunDecoder;
import org.agrona.DirectBuffer;

/** The latest booking of a slot (rules 44 to 49). Its deadline is the deadline of its recall. */
final class Booking extends Timed {
    /** The state names match docs/internals/spec/Bookings.tla. */
    enum State {
        /** Further runs may start. */
        OPEN,
        /** The booking ends with the current run, unless the recall is withdrawn. */
        RECALLED,
        /** No further run may start; the current one may finish. */
        OVER
    }

    final RunSlot slot;
    final VerifiedPlacement placement = new VerifiedPlacement();
    State state = State.OVER;

    /** The booking's token once a run has started under it, otherwise 0. */
    long token;

    /** The number of the last run that started. */
    long lastRun;

    /** No run up to this number starts any more, because this one was returned (rule 65). */
    long returnedRun;

    /** Whether only the balancer ends the booking, however idle or old it is. */
    boolean isLasting;

    boolean isStanding;

    /** Before this time, neither idleness nor age ends the booking. */
    long sparedUntilNs;

    long firstRunNs;
    long longestNs;

    /** When the booking reaches its maximum duration, unless the balancer renews it. */
    long expiresNs;

    /** When the booking's last run finished. */
    long idleSinceNs;

    /** The recalled token, under which no run may have started yet; 0 if there is none. */
    long recalledToken;

    long turnNs;
    boolean isTurnOver;

    // usage since the last BookingUse message
    boolean isUntold;
    int runs;
    long busyNs;

    /** The time for which finished runs have occupied the slot, including handovers. */
    long occupiedNs;

    /** The occupied time at the end of the previous round of samples. */
    long occupiedAtRoundNs;

    /** The index of this booking in the list of open bookings. */
    int openIndex;

    Booking(final RunSlot slot) {
        this.slot = slot;
    }

    boolean isRunning() {
        return slot.runningToken == token;
    }

    /** Whether the booking has ended and its final event has been issued. */
    boolean isOver() {
        return state == State.OVER && slot.runningToken != token;
    }

    /**
     * Caches the verified placement of a booking. All its runs carry the same placement, so later
     * runs need only a comparison instead of a MAC check.
     */
    static final class VerifiedPlacement {
        /** The number of longs in a Run before the first field that a caller may set. */
        private static final int HEAD = RunDecoder.functionIdEncodingOffset() / Long.BYTES;

        private static final int TAIL_OFFSET = RunDecoder.timeoutNsEncodingOffset();

        /** The number of longs from the timeout field up to the payload's checksum. */
        private static final int TAIL =
                (RunDecoder.checksumEncodingOffset() - TAIL_OFFSET) / Long.BYTES;

        private final long[] head = new long[HEAD];
        private final long[] tail = new long[TAIL];

        void remember(final RunDecoder run) {
            final DirectBuffer buffer = run.buffer();
            for (int i = 0; i < HEAD; i++) {
                head[i] = buffer.getLong(run.offset() + i * Long.BYTES);
            }
            for (int i = 0; i < TAIL; i++) {
                tail[i] = buffer.getLong(run.offset() + TAIL_OFFSET + i * Long.BYTES);
            }
        }

        /** Compares in constant time, so that timing does not reveal parts of the certificate. */
        boolean isOf(final RunDecoder run) {
            final DirectBuffer buffer = run.buffer();
            long difference = 0;
            for (int i = 0; i < HEAD; i++) {
                difference |= head[i] ^ buffer.getLong(run.offset() + i * Long.BYTES);
            }
            for (int i = 0; i < TAIL; i++) {
                difference |= tail[i] ^ buffer.getLong(run.offset() + TAIL_OFFSET + i * Long.BYTES);
            }
            return difference == 0;
        }
    }
}
