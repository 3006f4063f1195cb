package io.berth.simulation;

import io.berth.client.protocol.ClientOutput;
import io.berth.client.protocol.Placement;
import io.berth.simulation.model.SimulatedCall;
import org.agrona.DirectBuffer;

/** A client that makes {@link SimulatedCall}s and assumes that all workers accept chunks. */
public interface TransferringClient extends ClientOutput {
    @Override
    default int versionOf(final Placement placement) {
        return 2;
    }

    @Override
    default void viewPayload(final Object attachment, final DirectBuffer view) {
        final SimulatedCall call = (SimulatedCall) attachment;
        view.wrap(call.payload(), 0, call.available);
    }

    @Override
    default void resultPart(
            final Object attachment,
            final DirectBuffer buffer,
            final int offset,
            final int length) {
        final SimulatedCall call = (SimulatedCall) attachment;
        call.stream.putBytes(call.streamed, buffer, offset, length);
        call.streamed += length;
    }

    @Override
    default int resultUnread(final Object attachment) {
        final SimulatedCall call = (SimulatedCall) attachment;
        return call.isReading ? 0 : call.streamed;
    }
}
