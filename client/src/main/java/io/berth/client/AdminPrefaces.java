package io.berth.client;

import io.berth.schemas.protocol.BookedInvocationsDecoder;
import io.berth.schemas.protocol.CellBookingsDecoder;
import io.berth.schemas.protocol.FunctionBookingsDecoder;
import io.berth.schemas.protocol.LeasePolicyDecoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.wire.RecordFields;
import java.util.HashMap;
import java.util.Map;
import org.agrona.DirectBuffer;

/** Collects the booking details that the cluster sends ahead of a response. */
final class AdminPrefaces {
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();

    /** Booking counts by function id. */
    final Map<Long, FunctionInfo.Bookings> functions = new HashMap<>();

    /** Concurrent calls per sandbox, by function id. */
    final Map<Long, Integer> perSandbox = new HashMap<>();

    /** Booking details by invocation id. */
    final Map<Long, InvocationInfo.Booking> invocations = new HashMap<>();

    CellStatus.Bookings cell;
    PolicyInfo.Lease lease;
    Integer maxPayloadLength;
    Long outageNs;

    /** Discards the details once the response has been decoded. */
    void clear() {
        functions.clear();
        perSandbox.clear();
        invocations.clear();
        cell = null;
        lease = null;
        maxPayloadLength = null;
        outageNs = null;
    }

    /** Stores the message if it belongs to the request with this correlation id. */
    void take(
            final int templateId,
            final DirectBuffer buffer,
            final int offset,
            final long correlationId) {
        switch (templateId) {
            case CellBookingsDecoder.TEMPLATE_ID -> {
                final CellBookingsDecoder message =
                        new CellBookingsDecoder().wrapAndApplyHeader(buffer, offset, header);
                if (message.correlationId() == correlationId) {
                    cell = RecordFields.read(CellStatus.Bookings.class, message);
                }
            }
            case FunctionBookingsDecoder.TEMPLATE_ID -> {
                final FunctionBookingsDecoder message =
                        new FunctionBookingsDecoder().wrapAndApplyHeader(buffer, offset, header);
                if (message.correlationId() == correlationId) {
                    message.functions().forEach(this::take);
                }
            }
            case BookedInvocationsDecoder.TEMPLATE_ID -> {
                final BookedInvocationsDecoder message =
                        new BookedInvocationsDecoder().wrapAndApplyHeader(buffer, offset, header);
                if (message.correlationId() == correlationId) {
                    message.bookings().forEach(this::take);
                }
            }
            case LeasePolicyDecoder.TEMPLATE_ID -> {
                final LeasePolicyDecoder message =
                        new LeasePolicyDecoder().wrapAndApplyHeader(buffer, offset, header);
                if (message.correlationId() == correlationId) {
                    lease = RecordFields.read(PolicyInfo.Lease.class, message);
                    maxPayloadLength = message.maxPayloadLength();
                    outageNs = message.outageNs() < 0 ? null : message.outageNs();
                }
            }
            default -> {}
        }
    }

    private void take(final FunctionBookingsDecoder.FunctionsDecoder one) {
        functions.put(one.functionId(), RecordFields.read(FunctionInfo.Bookings.class, one));
        perSandbox.put(one.functionId(), one.perSandbox());
    }

    private void take(final BookedInvocationsDecoder.BookingsDecoder one) {
        invocations.put(one.invocationId(), RecordFields.read(InvocationInfo.Booking.class, one));
    }
}
