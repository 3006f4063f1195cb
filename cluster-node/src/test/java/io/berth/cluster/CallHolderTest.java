package io.berth.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.schemas.protocol.CancelEncoder;
import io.berth.schemas.protocol.ClientHelloEncoder;
import io.berth.schemas.protocol.HoldCallsDecoder;
import io.berth.schemas.protocol.InvokeEncoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.wire.StructureCheck;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class CallHolderTest {
    private static final long SESSION = 9;

    private final NodeStorage disk = new NodeStorage();
    private final List<String> said = new ArrayList<>();
    private boolean leader = true;
    private final CallHolder holder = new CallHolder(disk, new Sessions());

    private void send(final int templateId) {
        final UnsafeBuffer message = new UnsafeBuffer(new byte[64]);
        new MessageHeaderEncoder().wrap(message, 8).templateId(templateId);
        holder.onMessage(SESSION, message, 8, 56);
    }

    @Test
    void shouldTellWhoCallsWhileTheLeadersDiskIsLow() {
        holder.onNewTerm(3);
        disk.set(100, NodeStorage.Level.SHORT, true);
        send(InvokeEncoder.TEMPLATE_ID);
        assertEquals(List.of(), said);

        disk.set(50, NodeStorage.Level.LOW, true);
        send(CancelEncoder.TEMPLATE_ID);
        assertEquals(List.of(), said, "what ends calls is welcome");
        send(InvokeEncoder.TEMPLATE_ID);
        assertEquals(List.of("9: term 3, 50 free, DISK_LOW, 5000000000"), said);

        send(ClientHelloEncoder.TEMPLATE_ID);
        assertEquals(2, said.size());

        leader = false;
        send(InvokeEncoder.TEMPLATE_ID);
        assertEquals(2, said.size());
    }

    @Test
    void shouldTakeAnyBytes() {
        disk.set(50, NodeStorage.Level.LOW, true);
        holder.onMessage(SESSION, new UnsafeBuffer(new byte[3]), 0, 3);
        assertEquals(List.of(), said);
    }

    private final class Sessions implements OpenSessions {
        @Override
        public boolean isLeader() {
            return leader;
        }

        @Override
        public int offer(
                final long sessionId,
                final DirectBuffer buffer,
                final int offset,
                final int length) {
            assertEquals(
                    StructureCheck.OK, StructureCheck.protocol().check(buffer, offset, length));
            final HoldCallsDecoder hold =
                    new HoldCallsDecoder()
                            .wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
            assertEquals(RejectReason.DISK_LOW, hold.reason());
            said.add(
                    sessionId
                            + ": term "
                            + hold.term()
                            + ", "
                            + hold.freeBytes()
                            + " free, "
                            + hold.reason()
                            + ", "
                            + hold.retryAfterNs());
            return Outbox.SENT;
        }
    }
}
