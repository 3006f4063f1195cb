package io.berth.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.placement.PlacementStateMachine;
import io.berth.placement.message.OperatorRequests.CreateFunction;
import io.berth.placement.message.OperatorRequests.InitialiseCell;
import io.berth.placement.state.ClusterSettings;
import io.berth.schemas.protocol.CreateFunctionEncoder;
import io.berth.schemas.protocol.DescribeCellEpochEncoder;
import io.berth.schemas.protocol.KeyRole;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.ResolveFunctionEncoder;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import io.berth.wire.KeyFile;
import io.berth.wire.PublicKey;
import io.berth.wire.SessionCredentials;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccessControlTest implements OpenSessions {
    private static final long SECOND_NS = 1_000_000_000L;

    @Test
    void shouldCountWhatAKeyDoesNotAllow() {
        final EgressPublisher publisher = EgressPublisher.over(this, null, null);
        final PlacementStateMachine machine = new PlacementStateMachine(publisher);
        machine.newTerm(1, 1, 0, 2);
        final PublicKey key = Identity.generate().publicKey();
        final AccessView view = new AccessView(Identity::generate);
        view.list(AccessList.OPEN.add(Grant.of("ann", key, KeyRole.CALLER, "shop")));
        final AccessControl access =
                new AccessControl(
                        view, machine, publisher, new PlacementCertifier(KeyFile.of(List.of())));
        final byte[] ticketHash = new byte[SessionCredentials.HASH_LENGTH];
        access.onSessionOpen(1, new Principal(key, ticketHash, Principal.NO_NODE).encode());

        for (final String tenant : List.of("bank", "shop", "mill")) {
            final ResolveFunctionEncoder message = new ResolveFunctionEncoder();
            message.wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, new MessageHeaderEncoder());
            message.tenant(tenant).name("f");
            access.passes(1, 1, message.buffer(), 0, message.limit());
        }

        assertEquals(2, access.notAllowed());
    }

    @ParameterizedTest
    @CsvSource({
        "6, SYNTHETIC, a.jar#A, a.jar#A, false",
        "6, HANDLER,   a.jar#A, b.jar#A, false",
        "6, HANDLER,   a.jar#A, a.jar#A, true",
        "5, SYNTHETIC, '',      a.jar#A, true"
    })
    void shouldLetAnOwnerKeepAJarInTheWorkersJvmButNotPutOneThere(
            final int level,
            final SandboxKind kind,
            final String code,
            final String wanted,
            final boolean isAllowed) {
        final PlacementStateMachine machine =
                new PlacementStateMachine(EgressPublisher.over(this, null, null));
        machine.newTerm(1, 1, 0, level);
        machine.receive(2, new InitialiseCell(1, 1, ClusterSettings.defaults(1, 2, 3)));
        machine.receive(
                3,
                new CreateFunction(
                        1,
                        2,
                        new FunctionSettings(
                                "shop",
                                "f",
                                kind,
                                code,
                                SECOND_NS,
                                SECOND_NS,
                                0,
                                128,
                                FunctionSettings.NONE_RESERVED,
                                1,
                                0,
                                0,
                                "")));
        final CreateFunctionEncoder message = new CreateFunctionEncoder();
        message.wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, new MessageHeaderEncoder());
        message.kind(SandboxKind.HANDLER).tenant("shop").name("f").code(wanted).labels("");

        assertEquals(
                isAllowed,
                new Permissions(machine)
                        .wrap(message.buffer(), 0, message.limit())
                        .allows(
                                Grant.of(
                                        "bob",
                                        Identity.generate().publicKey(),
                                        KeyRole.OWNER,
                                        "shop")));
    }

    @ParameterizedTest
    @CsvSource({"6, OWNER, true", "6, CALLER, false", "5, OWNER, false"})
    void shouldTellAnOwnerTheEpochThatNumbersItsLayers(
            final int level, final KeyRole role, final boolean isAllowed) {
        final PlacementStateMachine machine =
                new PlacementStateMachine(EgressPublisher.over(this, null, null));
        machine.newTerm(1, 1, 0, level);
        final DescribeCellEpochEncoder message = new DescribeCellEpochEncoder();
        message.wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, new MessageHeaderEncoder());

        assertEquals(
                isAllowed,
                new Permissions(machine)
                        .wrap(message.buffer(), 0, message.limit())
                        .allows(Grant.of("bob", Identity.generate().publicKey(), role, "shop")));
    }

    @Override
    public int offer(
            final long sessionId, final DirectBuffer buffer, final int offset, final int length) {
        return Outbox.SENT;
    }
}
