package io.berth.cluster;

import io.berth.placement.view.ClusterDirectory;
import io.berth.schemas.protocol.DemandDecoder;
import io.berth.schemas.protocol.LeaderPulseEncoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.LongHashSet;

/**
 * Shows clients with standing bookings that there is a leader, and tells them of changes. This does
 * not affect the replicated state.
 */
public final class LeaderPulses {
    private final EgressPublisher publisher;
    private final Supplier<ClusterDirectory> directory;
    private final LongHashSet listeners = new LongHashSet();
    private final MessageHeaderDecoder received = new MessageHeaderDecoder();
    private final DemandDecoder demand = new DemandDecoder();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final LeaderPulseEncoder pulse = new LeaderPulseEncoder();
    private final ToIntFunction<MutableDirectBuffer> writer = this::write;
    private long lastChange;

    public LeaderPulses(
            final EgressPublisher publisher, final Supplier<ClusterDirectory> directory) {
        this.publisher = publisher;
        this.directory = directory;
    }

    /** Responds to a well-formed Demand if it names no function. */
    public void onDemand(final long sessionId, final DirectBuffer message, final int offset) {
        if (publisher.hasPeer(sessionId)
                && demand.wrapAndApplyHeader(message, offset, received).functions().count() == 0) {
            if (listeners.add(sessionId)) {
                listeners.removeIfLong(id -> !publisher.hasPeer(id));
            }
            publisher.answer(sessionId, writer);
        }
    }

    /**
     * Must be called at the start, and after each entry that may have changed the configuration.
     */
    public void onChange(final long logPosition) {
        lastChange = logPosition;
        listeners.forEachLong(sessionId -> publisher.answer(sessionId, writer));
    }

    private int write(final MutableDirectBuffer buffer) {
        return pulse.wrapAndApplyHeader(buffer, 0, header)
                .lastChange(lastChange)
                .outageNs(directory.get().outageNs())
                .maxPayloadLength(directory.get().maxPayloadLength())
                .limit();
    }
}
