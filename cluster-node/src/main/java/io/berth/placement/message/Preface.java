package io.berth.placement.message;

import io.berth.placement.state.StateDigest;
import io.berth.schemas.protocol.BookedInvocationsEncoder;
import io.berth.schemas.protocol.BookingMode;
import io.berth.schemas.protocol.CellBookingsEncoder;
import io.berth.schemas.protocol.FunctionBookingsEncoder;
import io.berth.schemas.protocol.LeasePolicyEncoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.wire.RecordFields;
import java.util.List;
import org.agrona.MutableDirectBuffer;

/**
 * Fields that extend an operator response. They are sent as a separate, unnumbered message before
 * that response, to clients that understand them.
 */
public interface Preface {

    /** Adds all fields to the digest. */
    void digest(StateDigest digest);

    /** Encodes the message, except its term, at offset 0. Returns the length without header. */
    int write(MutableDirectBuffer buffer, long correlationId);

    /** The cluster's current bookings and its totals of booked runs. */
    record OfStatus(int held, int running, long laterRuns, long completed, long failed)
            implements Preface {
        @Override
        public void digest(final StateDigest digest) {
            digest.add(held).add(running).add(laterRuns).add(completed).add(failed);
        }

        @Override
        public int write(final MutableDirectBuffer buffer, final long correlationId) {
            final CellBookingsEncoder message =
                    new CellBookingsEncoder()
                            .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                            .correlationId(correlationId);
            return RecordFields.write(this, message).encodedLength();
        }
    }

    /** The bookings of one function, and the slots of its sandboxes. */
    record FunctionBookings(
            long functionId,
            BookingMode mode,
            boolean allowed,
            int held,
            int running,
            int perSandbox) {}

    /** The bookings of each function of a page. */
    record OfFunctions(List<FunctionBookings> functions) implements Preface {
        @Override
        public void digest(final StateDigest digest) {
            for (final FunctionBookings one : functions) {
                digest.add(one.functionId).add(one.mode.value()).add(one.allowed);
                digest.add(one.held).add(one.running).add(one.perSandbox);
            }
        }

        @Override
        public int write(final MutableDirectBuffer buffer, final long correlationId) {
            final FunctionBookingsEncoder message =
                    new FunctionBookingsEncoder()
                            .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                            .correlationId(correlationId);
            final FunctionBookingsEncoder.FunctionsEncoder to =
                    message.functionsCount(functions.size());
            functions.forEach(one -> RecordFields.write(one, to.next()));
            return message.encodedLength();
        }
    }

    /** A booking as last reported by its worker. {@code lastRun} is 0 before the first report. */
    record Booking(long invocationId, long lastRun, boolean running, boolean ending) {}

    /** The invocations on a page that are bookings. */
    record OfInvocations(List<Booking> bookings) implements Preface {
        @Override
        public void digest(final StateDigest digest) {
            for (final Booking one : bookings) {
                digest.add(one.invocationId).add(one.lastRun).add(one.running).add(one.ending);
            }
        }

        @Override
        public int write(final MutableDirectBuffer buffer, final long correlationId) {
            final BookedInvocationsEncoder message =
                    new BookedInvocationsEncoder()
                            .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                            .correlationId(correlationId);
            final BookedInvocationsEncoder.BookingsEncoder to =
                    message.bookingsCount(bookings.size());
            bookings.forEach(one -> RecordFields.write(one, to.next()));
            return message.encodedLength();
        }
    }

    /**
     * The current lease duration, the configured minimum, the payload limit and the outage policy.
     */
    record OfPolicy(long leaseNs, long shortestNs, int maxPayloadLength, long outageNs)
            implements Preface {
        @Override
        public void digest(final StateDigest digest) {
            digest.add(leaseNs).add(shortestNs).add(maxPayloadLength);
            if (outageNs != 0) {
                digest.add(outageNs);
            }
        }

        @Override
        public int write(final MutableDirectBuffer buffer, final long correlationId) {
            final LeasePolicyEncoder message =
                    new LeasePolicyEncoder()
                            .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                            .correlationId(correlationId);
            return RecordFields.write(this, message).encodedLength();
        }
    }
}
