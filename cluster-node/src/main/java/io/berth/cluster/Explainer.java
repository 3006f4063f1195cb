package io.berth.cluster;

import io.berth.placement.message.OperatorMessages;
import io.berth.placement.view.CallJournal;
import io.berth.placement.view.CallNote;
import io.berth.schemas.protocol.ExplainDecoder;
import io.berth.schemas.protocol.ExplainedCallEncoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.RejectReason;
import java.util.List;
import java.util.function.LongPredicate;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** Responds to Explain queries from the leader's call journal. Runs on the service's thread. */
final class Explainer {
    /**
     * The minimum time between queries, because a search delays calls. An earlier query is ignored
     * and its sender retries. Operators are limited separately, so callers cannot starve them.
     */
    static final long PAUSE_NS = 20_000_000L;

    /** Decides which tenants' calls a session may see. */
    interface Sight {
        boolean sees(long sessionId, String tenant);
    }

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final ExplainDecoder question = new ExplainDecoder();
    private final CallJournal journal;
    private final EgressPublisher publisher;
    private final Sight sight;
    private final LongPredicate isOperator;

    /** The earliest time of the next query: index 0 for operators, 1 for all other sessions. */
    private final long[] nextNs = new long[2];

    Explainer(
            final CallJournal journal,
            final EgressPublisher publisher,
            final Sight sight,
            final LongPredicate isOperator) {
        this.journal = journal;
        this.publisher = publisher;
        this.sight = sight;
        this.isOperator = isOperator;
    }

    /** Handles an Explain message, which must have passed the structure check. */
    void onExplain(final long sessionId, final DirectBuffer buffer, final int offset) {
        final int asker = isOperator.test(sessionId) ? 0 : 1;
        if (!publisher.hasPeer(sessionId) || journal.nowNs() < nextNs[asker]) {
            return;
        }
        nextNs[asker] = journal.nowNs() + PAUSE_NS;
        question.wrapAndApplyHeader(buffer, offset, header);
        final List<CallNote> notes = notes(sessionId);
        int told = 0;
        for (final CallNote note : notes == null ? List.<CallNote>of() : notes) {
            if (sight.sees(sessionId, note.tenant())) {
                publisher.answer(sessionId, answer -> write(sessionId, note, answer));
                told++;
            }
        }
        publisher.send(
                new OperatorMessages.AdminResult(
                        sessionId,
                        question.correlationId(),
                        told,
                        0,
                        notes == null ? RejectReason.UNKNOWN_FUNCTION : RejectReason.NONE));
    }

    /**
     * Returns the matching notes, or null if the function is unknown or hidden from the session.
     */
    private List<CallNote> notes(final long sessionId) {
        if (question.invocationId() != 0) {
            return journal.ofInvocation(question.invocationId());
        }
        if (question.clientId() != 0) {
            return journal.ofRequest(
                    question.clientId(), question.requestSlot(), question.sequence());
        }
        final String tenant = question.tenant();
        return sight.sees(sessionId, tenant) ? journal.ofFunction(tenant, question.name()) : null;
    }

    private int write(final long sessionId, final CallNote note, final MutableDirectBuffer buffer) {
        final ExplainedCallEncoder message =
                new ExplainedCallEncoder()
                        .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        note.write(
                message.correlationId(question.correlationId()),
                journal.nowNs(),
                isOperator.test(sessionId));

        return message.limit();
    }
}
