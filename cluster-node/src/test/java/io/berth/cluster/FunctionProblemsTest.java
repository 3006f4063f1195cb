package io.berth.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.placement.Messages;
import io.berth.placement.message.ClientMessages.Placed;
import io.berth.placement.message.ClientMessages.Rejected;
import io.berth.placement.message.EgressMessage;
import io.berth.placement.message.WorkerMessages.StartSandbox;
import io.berth.schemas.protocol.FunctionProblemDecoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.RejectedDecoder;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.StartSandboxDecoder;
import io.berth.wire.KeyFile;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What peers of this version are told of functions, and released ones are not. */
class FunctionProblemsTest {
    private static final long NEW_PEER = 5;
    private static final long RELEASED_PEER = 6;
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

    @BeforeEach
    void meet() {
        publisher.onPeerVersion(NEW_PEER, 2);
    }

    private static String text(final DirectBuffer buffer, final int offset) {
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, offset);
        return switch (header.templateId()) {
            case FunctionProblemDecoder.TEMPLATE_ID ->
                    new FunctionProblemDecoder().wrapAndApplyHeader(buffer, offset, header).text();
            case StartSandboxDecoder.TEMPLATE_ID -> {
                final StartSandboxDecoder start =
                        new StartSandboxDecoder().wrapAndApplyHeader(buffer, offset, header);
                start.name();
                yield start.code();
            }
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
        assertEquals(List.of("rejected"), reject(NEW_PEER));
        publisher.startProblem(FUNCTION, 1, "w: no such jar");
        assertEquals(List.of("w: no such jar", "rejected"), reject(NEW_PEER));
        assertEquals(List.of("rejected"), reject(RELEASED_PEER));
        say(
                Placed.class,
                NEW_PEER,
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
        assertEquals(List.of("rejected"), reject(NEW_PEER));
    }

    @Test
    void shouldCallCodeWithoutItsContentToAReleasedWorker() {
        start(NEW_PEER);
        start(RELEASED_PEER);
        assertEquals(List.of("/f.jar#t.F@0123456789abcdef", "/f.jar#t.F"), sent);
    }

    private void start(final long session) {
        say(
                StartSandbox.class,
                session,
                1,
                2,
                3,
                4,
                FUNCTION,
                1,
                5,
                6,
                128,
                1,
                SandboxKind.HANDLER,
                "f",
                "/f.jar#t.F@0123456789abcdef");
    }
}
