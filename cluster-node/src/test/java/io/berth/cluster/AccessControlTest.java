package io.berth.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.placement.PlacementStateMachine;
import io.berth.schemas.protocol.KeyRole;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.ResolveFunctionEncoder;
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

class AccessControlTest implements OpenSessions {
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

    @Override
    public int offer(
            final long sessionId, final DirectBuffer buffer, final int offset, final int length) {
        return Outbox.SENT;
    }
}
