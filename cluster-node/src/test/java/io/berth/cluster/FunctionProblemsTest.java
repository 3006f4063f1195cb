package io.berth.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.placement.Messages;
import io.berth.placement.message.ClientMessages.Placed;
import io.berth.placement.message.ClientMessages.Rejected;
import io.berth.placement.message.EgressMessage;
import io.berth.schemas.protocol.FunctionProblemDecoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.RejectedDecoder;
import io.berth.wire.KeyFile;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;

/** What peers are told about functions that fail to start. */
class FunctionProblemsTest {
    private static final long PEER = 5;
    private static final long FUNCTION = 9;

    private final List<String> sent = new ArrayList<>();
    private final OpenSessions sessions =
            (sessionId, buffer, offset, length) -> {
                sent.add(text(buffer, offset));
                return Outbox.SENT;
            };
    private final EgressPublisher publisher =
            new EgressPublisher(
                    sessions,
                    new Outbox(4, 4, sessions, () -> {}),
                    new PlacementCertifier(KeyFile.of(List.of(KeyFile.Entry.random("w", 1)))),
                    null,
                    null);

    private static String text(final DirectBuffer buffer, final int offset) {
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, offset);
        return switch (header.templateId()) {
            case FunctionProblemDecoder.TEMPLATE_ID ->
                    new FunctionProblemDecoder().wrapAndApplyHeader(buffer, offset, header).text();

            case RejectedDecoder.TEMPLATE_ID -> "rejected";
            default -> "other";
        };
    }

    private void say(final Class<? extends EgressMessage> type, final Object... values) {
        publisher.send(Messages.message(type, values));
    }

    private List<String> reject(final long session) {
        sent.clear();
        say(
                Rejected.class,
                session,
                1,
                2,
                3,
                RejectReason.START_FAILED,
                0,
                FUNCTION,
                3,
                0,
                RejectReason.START_FAILED);
        return List.copyOf(sent);
    }

    @Test
    void shouldSayWhyAFunctionDoesNotStartBeforeARejectionForThat() {
        assertEquals(List.of("rejected"), reject(PEER));
        publisher.startProblem(FUNCTION, 1, "w: no such jar");
        assertEquals(List.of("w: no such jar", "rejected"), reject(PEER));

        say(
                Placed.class,
                PEER,
                1,
                2,
                3,
                4,
                5,
                6,
                0,
                7,
                8,
                FUNCTION,
                1,
                11,
                12,
                1,
                PlacementKind.COLD,
                "w",
                "127.0.0.1:4000");
        assertEquals(List.of("rejected"), reject(PEER));
    }
}
