package io.berth.cluster;

import io.berth.schemas.protocol.ForgetWorkerDecoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.PeerVersionDecoder;
import io.berth.schemas.protocol.QueryStatusDecoder;
import io.berth.schemas.protocol.SessionUseEncoder;
import io.berth.wire.StructureCheck;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Tracks each session's host and purpose for the status query. The purpose is inferred from the
 * session's messages. No replicated decision depends on this. Runs on the service's thread.
 */
final class SessionRoster {
    private static final int MAX_HOSTS = 12;
    private static final Pattern HOST =
            Pattern.compile("[?|]endpoint=([0-9A-Za-z.:%\\[\\]_-]{1,64}):\\d+(\\||$)");

    /** A session's purpose, derived from the template ids of its messages. */
    private enum Use {
        UNKNOWN,
        CALLS,
        WORK,
        OPERATION;

        static Use of(final int templateId) {
            if (templateId == PeerVersionDecoder.TEMPLATE_ID) {
                return UNKNOWN; // every kind of peer sends this message
            }
            if (templateId < 20) {
                return CALLS;
            }
            if (templateId == ForgetWorkerDecoder.TEMPLATE_ID) {
                return OPERATION;
            }
            if (templateId > 40 && templateId < 60) {
                return WORK;
            }
            return templateId > 70 && templateId < 100 ? OPERATION : UNKNOWN;
        }
    }

    private static final class Session {
        private final String host;
        private Use use = Use.UNKNOWN;

        Session(final String host) {
            this.host = host;
        }
    }

    private final SessionLimits limits;
    private final EgressSessions egress;
    private final LongPredicate isOperator;
    private final Long2ObjectHashMap<Session> sessions = new Long2ObjectHashMap<>();
    private final StructureCheck structure = StructureCheck.protocol();
    private final MessageHeaderDecoder received = new MessageHeaderDecoder();
    private final QueryStatusDecoder query = new QueryStatusDecoder();
    private long newest;
    private long term;

    SessionRoster(
            final SessionLimits limits,
            final EgressSessions egress,
            final LongPredicate isOperator) {
        this.isOperator = isOperator;
        this.limits = limits;
        this.egress = egress;
    }

    void onNewTerm(final long newTerm) {
        term = newTerm;
    }

    void onSessionOpen(final long sessionId, final String responseChannel, final int streamId) {
        limits.targets().put(sessionId, ResponseTarget.of(responseChannel, streamId));
        final Matcher endpoint = HOST.matcher(responseChannel);
        sessions.put(sessionId, new Session(endpoint.find() ? endpoint.group(1) : "?"));
        newest = Math.max(newest, sessionId);
        limits.set(sessions.size(), newest);
    }

    /** Returns the host at which the session's peer receives responses. */
    String hostOf(final long sessionId) {
        final Session session = sessions.get(sessionId);
        return session == null ? "?" : session.host;
    }

    void onSessionClose(final long sessionId) {
        limits.targets().remove(sessionId);
        final Session closed = sessions.remove(sessionId);
        if (closed != null) {
            countAs(closed, Use.UNKNOWN);
        }
        limits.set(sessions.size(), newest);
    }

    void onMessage(
            final long sessionId, final DirectBuffer message, final int offset, final int length) {
        final Session session = sessions.get(sessionId);
        if (session == null || length < MessageHeaderDecoder.ENCODED_LENGTH) {
            return;
        }
        final int templateId = received.wrap(message, offset).templateId();
        final Use use = Use.of(templateId);
        if (use != Use.UNKNOWN && use != session.use) {
            countAs(session, use);
        }
        if (templateId == QueryStatusDecoder.TEMPLATE_ID
                && isOperator.test(sessionId)
                && egress.isLeader()
                && egress.isOpen(sessionId)
                && structure.check(message, offset, length) == StructureCheck.OK) {
            query.wrapAndApplyHeader(message, offset, received);
            tell(sessionId, query.correlationId());
        }
    }

    private void countAs(final Session session, final Use use) {
        final int workers = (use == Use.WORK ? 1 : 0) - (session.use == Use.WORK ? 1 : 0);
        final int known = (use == Use.UNKNOWN ? 0 : 1) - (session.use == Use.UNKNOWN ? 0 : 1);
        limits.setUses(limits.workers() + workers, limits.clients() + known - workers);
        session.use = use;
    }

    /** Sends the session counts by host. This must precede the StatusReply. */
    private void tell(final long sessionId, final long correlationId) {
        final Map<String, int[]> usesOfHosts = new TreeMap<>();
        for (final Session session : sessions.values()) {
            usesOfHosts
                    .computeIfAbsent(session.host, host -> new int[Use.values().length])[
                    session.use.ordinal()]++;
        }
        final List<Map.Entry<String, int[]>> hosts =
                usesOfHosts.entrySet().stream()
                        .sorted(Comparator.comparingInt(host -> -sum(host.getValue())))
                        .limit(MAX_HOSTS)
                        .toList();
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[Outbox.MAX_MESSAGE_LENGTH]);
        final SessionUseEncoder message =
                new SessionUseEncoder()
                        .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                        .term(term)
                        .correlationId(correlationId)
                        .open(sessions.size())
                        .mostForCallers(limits.forCallers())
                        .most(limits.most());
        final SessionUseEncoder.HostsEncoder to = message.hostsCount(hosts.size());
        for (final Map.Entry<String, int[]> host : hosts) {
            final int[] uses = host.getValue();
            to.next()
                    .callers(uses[Use.CALLS.ordinal()])
                    .workers(uses[Use.WORK.ordinal()])
                    .operators(uses[Use.OPERATION.ordinal()])
                    .unknown(uses[Use.UNKNOWN.ordinal()])
                    .host(host.getKey());
        }
        egress.offer(
                sessionId,
                buffer,
                0,
                MessageHeaderEncoder.ENCODED_LENGTH + message.encodedLength());
    }

    private static int sum(final int[] uses) {
        int sum = 0;
        for (final int sessions : uses) {
            sum += sessions;
        }
        return sum;
    }
}
