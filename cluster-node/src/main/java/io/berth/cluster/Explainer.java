package io.berth.cluster;

import io.berth.placement.message.OperatorMessages;
import io.berth.placement.view.CallJournal;
import io.berth.placement.view.CallNote;
import io.berth.schemas.protocol.ExplainDecoder;
import io.berth.schemas.protocol.ExplainedCallDecoder;
import io.berth.schemas.protocol.ExplainedCallEncoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.RejectReason;
import java.util.List;
import java.util.function.LongPredicate;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** Answers Explain from the journal, on the leader. One thread, the service's. */
final class Explainer {
    /**
     * A question searches all notes while calls wait. One that comes sooner after the last gets no
     * answer, and is asked again. Operators have a pause of their own, lest a caller starves them.
     */
    static final long PAUSE_NS = 20_000_000L;

    /** Whose calls a session may know of. */
    interface Sight {
        boolean sees(long sessionId, String tenant);
    }

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final ExplainDecoder question = new ExplainDecoder();
    private final CallJournal journal;
    private final EgressPublisher publisher;
    private final Sight sight;
    private final LongPredicate isOperator;

    /** For operators, and for all others. */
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

    /**
     * @param buffer has an Explain of sound structure.
     */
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
     * @return null: for this session there is no such function.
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
        note.write(message.correlationId(question.correlationId()), journal.nowNs());
        if (!publisher.reads(sessionId, 3)) {
            final ExplainedCallDecoder written =
                    new ExplainedCallDecoder().wrapAndApplyHeader(buffer, 0, header);
            // A rejection for lack of capacity never had a cause.
            message.cause(
                            written.reason() == RejectReason.NO_CAPACITY
                                    ? RejectReason.NONE
                                    : OlderValues.cause(written.cause()))
                    .reason(OlderValues.reason(written.reason()))
                    .startCause(OlderValues.cause(written.startCause()));
        }
        return message.limit();
    }
}
