package io.berth.cluster;

import io.berth.migration.LevelRule;
import io.berth.placement.view.HomeList;
import io.berth.schemas.protocol.HomesEncoder;
import io.berth.schemas.protocol.ListHomesDecoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.QueryWorkerDecoder;
import io.berth.schemas.protocol.WorkerSilentEncoder;
import io.berth.wire.StructureCheck;
import java.util.function.LongPredicate;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Responds to ListHomes and QueryWorker on the leader (rules 73 and 75). This does not affect the
 * replicated state.
 */
public final class QueryAdapter {
    /** So many sandboxes fit in a response of 1 KiB. */
    private static final int PER_PART = 48;

    private final HomeList homes;
    private final LongPredicate isSilent;
    private final EgressSessions sessions;
    private final DemandAdapter.Access access;
    private final StructureCheck structure = StructureCheck.protocol();
    private final MessageHeaderDecoder received = new MessageHeaderDecoder();
    private final ListHomesDecoder question = new ListHomesDecoder();
    private final QueryWorkerDecoder query = new QueryWorkerDecoder();
    private final WorkerSilentEncoder silent = new WorkerSilentEncoder();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final HomesEncoder part = new HomesEncoder();
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[1_024]);

    public QueryAdapter(
            final HomeList homes,
            final LongPredicate isSilent,
            final EgressSessions sessions,
            final DemandAdapter.Access access) {
        this.homes = homes;
        this.isSilent = isSilent;
        this.sessions = sessions;
        this.access = access;
    }

    /** Returns whether the message is a well-formed query that this feature level allows. */
    public boolean accepts(
            final DirectBuffer message,
            final int offset,
            final int length,
            final int featureLevel) {
        return LevelRule.STICKY_KEYS.appliesAt(featureLevel)
                && length >= MessageHeaderDecoder.ENCODED_LENGTH
                && (received.wrap(message, offset).templateId() == ListHomesDecoder.TEMPLATE_ID
                        || received.templateId() == QueryWorkerDecoder.TEMPLATE_ID)
                && structure.check(message, offset, length, featureLevel) == StructureCheck.OK;
    }

    /** Responds to a message that it {@link #accepts}, and returns its template ID. */
    public int onQuery(final long sessionId, final DirectBuffer message, final int offset) {
        final int templateId = received.wrap(message, offset).templateId();
        if (sessions.isLeader() && sessions.isOpen(sessionId)) {
            if (templateId == ListHomesDecoder.TEMPLATE_ID) {
                listHomes(
                        sessionId,
                        question.wrapAndApplyHeader(message, offset, received).functionId());
            } else {
                tellIfSilent(
                        sessionId, query.wrapAndApplyHeader(message, offset, received).workerId());
            }
        }
        return templateId;
    }

    private void tellIfSilent(final long sessionId, final long workerId) {
        if (isSilent.test(workerId)) {
            silent.wrapAndApplyHeader(buffer, 0, header).workerId(workerId);
            sessions.offer(sessionId, buffer, 0, silent.limit());
        }
    }

    private void listHomes(final long sessionId, final long functionId) {
        final int total = access.mayCall(sessionId, functionId) ? homes.collect(functionId) : 0;
        for (int first = 0; first == 0 || first < total; first += PER_PART) {
            final int end = Math.min(total, first + PER_PART);
            final HomesEncoder.SandboxesEncoder entries =
                    part.wrapAndApplyHeader(buffer, 0, header)
                            .functionId(functionId)
                            .correlationId(question.correlationId())
                            .first(first)
                            .total(total)
                            .sandboxesCount(end - first);
            for (int i = first; i < end; i++) {
                entries.next()
                        .sandboxId(homes.sandboxId(i))
                        .home(homes.home(i))
                        .slots(homes.slots(i));
            }
            // A failed offer is ignored, because the client asks again.
            sessions.offer(sessionId, buffer, 0, part.limit());
        }
    }
}
