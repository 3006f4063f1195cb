package io.berth.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.placement.PlacementCommands;
import io.berth.placement.PlacementStateMachine;
import io.berth.placement.message.OperatorRequests;
import io.berth.placement.state.ClusterSettings;
import io.berth.schemas.protocol.AdminResultDecoder;
import io.berth.schemas.protocol.ExplainEncoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.SandboxKind;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

class ExplainerTest implements OpenSessions {
    private static final long OPERATOR = 1;
    private static final long STRANGER = 2;

    private final List<RejectReason> answers = new ArrayList<>();
    private final EgressPublisher publisher = EgressPublisher.over(this, null, null);
    private final PlacementStateMachine machine = new PlacementStateMachine(publisher);
    private final Explainer explainer =
            new Explainer(
                    machine.keepJournal(),
                    publisher,
                    (session, tenant) -> session == OPERATOR,
                    session -> session == OPERATOR);

    @Test
    void shouldHideFunctionsOfOthersAndAnswerNoFasterThanItMay() {
        machine.newTerm(1, 1, 0, 2);
        machine.receive(
                1,
                new OperatorRequests.InitialiseCell(
                        OPERATOR, 1, ClusterSettings.defaults(42, 1, 2)));
        machine.receive(
                1,
                new OperatorRequests.CreateFunction(
                        OPERATOR,
                        2,
                        new PlacementCommands.FunctionSettings(
                                "acme",
                                "f",
                                SandboxKind.SYNTHETIC,
                                "",
                                3_000_000_000L,
                                60_000_000_000L,
                                50_000_000L,
                                128,
                                PlacementCommands.FunctionSettings.NONE_RESERVED,
                                100)));
        answers.clear();
        ask(OPERATOR);
        ask(OPERATOR);
        machine.timerFired(1 + Explainer.PAUSE_NS, 0);
        ask(STRANGER);
        assertEquals(List.of(RejectReason.NONE, RejectReason.UNKNOWN_FUNCTION), answers);

        answers.clear();
        ask(STRANGER);
        ask(OPERATOR);
        assertEquals(List.of(RejectReason.NONE), answers, "operators wait for no caller");
    }

    private void ask(final long session) {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        new ExplainEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .tenant("acme")
                .name("f");
        explainer.onExplain(session, buffer, 0);
    }

    @Override
    public int offer(
            final long sessionId, final DirectBuffer buffer, final int offset, final int length) {
        answers.add(
                new AdminResultDecoder()
                        .wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder())
                        .reason());
        return Outbox.SENT;
    }
}
