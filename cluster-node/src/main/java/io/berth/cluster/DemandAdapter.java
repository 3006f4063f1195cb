package io.berth.cluster;

import io.berth.demand.DemandBoard;
import io.berth.migration.LevelRule;
import io.berth.schemas.protocol.DemandDecoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.SlotAdviceEncoder;
import io.berth.wire.StructureCheck;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Responds to Demand messages on the leader. This does not affect the replicated state. */
public final class DemandAdapter {
    private final DemandBoard board;
    private final EgressSessions sessions;
    private final Access access;
    private final StructureCheck structure = StructureCheck.protocol();
    private final MessageHeaderDecoder received = new MessageHeaderDecoder();
    private final DemandDecoder demand = new DemandDecoder();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final SlotAdviceEncoder advice = new SlotAdviceEncoder();
    private final UnsafeBuffer buffer =
            new UnsafeBuffer(
                    new byte[MessageHeaderEncoder.ENCODED_LENGTH + SlotAdviceEncoder.BLOCK_LENGTH]);
    private long term;

    /** Decides for which functions a session may report. */
    public interface Access {
        boolean mayCall(long sessionId, long functionId);
    }

    public DemandAdapter(
            final DemandBoard board, final EgressSessions sessions, final Access access) {
        this.board = board;
        this.sessions = sessions;
        this.access = access;
    }

    public void onNewTerm(final long newTerm) {
        term = newTerm;
    }

    /** Returns whether the message is a well-formed Demand that this feature level allows. */
    public boolean accepts(
            final DirectBuffer message,
            final int offset,
            final int length,
            final int featureLevel) {
        return LevelRule.DEMAND.appliesAt(featureLevel)
                && length >= MessageHeaderDecoder.ENCODED_LENGTH
                && received.wrap(message, offset).templateId() == DemandDecoder.TEMPLATE_ID
                && structure.check(message, offset, length, featureLevel) == StructureCheck.OK;
    }

    /** Responds to a message that it {@link #accepts}. */
    public void onDemand(final long sessionId, final DirectBuffer message, final int offset) {
        if (!sessions.isLeader() || !sessions.isOpen(sessionId)) {
            return;
        }
        for (final DemandDecoder.FunctionsDecoder report :
                demand.wrapAndApplyHeader(message, offset, received).functions()) {
            buffer.setMemory(0, buffer.capacity(), (byte) 0);
            advice.wrapAndApplyHeader(buffer, 0, header).term(term).functionId(report.functionId());
            if (access.mayCall(sessionId, report.functionId())) {
                board.advise(sessionId, report, advice);
            }
            // A failed offer is ignored, because a client with a backlog reports again.
            sessions.offer(sessionId, buffer, 0, buffer.capacity());
        }
    }
}
