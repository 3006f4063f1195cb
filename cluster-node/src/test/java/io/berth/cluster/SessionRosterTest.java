package io.berth.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.schemas.protocol.InvokeEncoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.QueryStatusEncoder;
import io.berth.schemas.protocol.SessionUseDecoder;
import io.berth.schemas.protocol.WorkerHelloEncoder;
import io.berth.wire.StructureCheck;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class SessionRosterTest {
    private final SessionLimits limits = new SessionLimits(4);
    private final List<String> said = new ArrayList<>();
    private final SessionRoster roster = new SessionRoster(limits, new Sessions(), session -> true);

    @Test
    void shouldTellOperatorsWhoHoldsTheSessions() {
        roster.onNewTerm(3);
        roster.onSessionOpen(1, "aeron:udp?endpoint=10.0.0.1:4000|term-length=64k", 0);
        roster.onSessionOpen(2, "aeron:udp?term-length=64k|endpoint=10.0.0.2:4000", 0);
        roster.onSessionOpen(3, "aeron:udp?endpoint=10.0.0.2:4001", 0);
        roster.onSessionOpen(4, "aeron:udp?endpoint=[::1]:4001", 0);
        roster.onSessionOpen(5, "\u001b[2J", 0);
        send(1, WorkerHelloEncoder.TEMPLATE_ID);
        send(2, InvokeEncoder.TEMPLATE_ID);
        send(3, InvokeEncoder.TEMPLATE_ID);
        send(5, WorkerHelloEncoder.TEMPLATE_ID);
        assertEquals(List.of(5, 2, 2), List.of(limits.open(), limits.workers(), limits.clients()));
        roster.onSessionClose(5);
        assertEquals(List.of(4, 1, 2), List.of(limits.open(), limits.workers(), limits.clients()));
        assertEquals(5, limits.newest());

        final UnsafeBuffer question = new UnsafeBuffer(new byte[64]);
        final QueryStatusEncoder query =
                new QueryStatusEncoder()
                        .wrapAndApplyHeader(question, 0, new MessageHeaderEncoder())
                        .correlationId(7);
        roster.onMessage(
                4, question, 0, MessageHeaderEncoder.ENCODED_LENGTH + query.encodedLength());

        assertEquals(
                List.of(
                        "4: term 3, question 7, 4 open, 4 for callers, 8 in all",
                        "10.0.0.2 2 0 0 0",
                        "10.0.0.1 0 1 0 0",
                        "[::1] 0 0 1 0"),
                said);
    }

    private void send(final long sessionId, final int templateId) {
        final UnsafeBuffer message = new UnsafeBuffer(new byte[64]);
        new MessageHeaderEncoder().wrap(message, 8).templateId(templateId);
        roster.onMessage(sessionId, message, 8, 56);
    }

    private final class Sessions implements OpenSessions {

        @Override
        public int offer(
                final long sessionId,
                final DirectBuffer buffer,
                final int offset,
                final int length) {
            assertEquals(
                    StructureCheck.OK, StructureCheck.protocol().check(buffer, offset, length));
            final SessionUseDecoder use =
                    new SessionUseDecoder()
                            .wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
            said.add(
                    sessionId
                            + ": term "
                            + use.term()
                            + ", question "
                            + use.correlationId()
                            + ", "
                            + use.open()
                            + " open, "
                            + use.mostForCallers()
                            + " for callers, "
                            + use.most()
                            + " in all");
            for (final SessionUseDecoder.HostsDecoder host : use.hosts()) {
                final String counts =
                        host.callers()
                                + " "
                                + host.workers()
                                + " "
                                + host.operators()
                                + " "
                                + host.unknown();
                said.add(host.host() + " " + counts);
            }
            return Outbox.SENT;
        }
    }
}
