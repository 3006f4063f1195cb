package io.berth.placement.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.berth.placement.Messages;
import io.berth.placement.message.OperatorMessages.PolicyReply;
import io.berth.placement.message.OperatorPages.InvocationDescription;
import io.berth.placement.message.OperatorPages.InvocationPage;
import io.berth.placement.message.OperatorPages.TenantDescription;
import io.berth.placement.message.OperatorPages.TenantPage;
import io.berth.placement.state.PolicySettings;
import io.berth.schemas.protocol.BooleanType;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.KeepAlivePolicy;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.PageOfInvocationsDecoder;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.schemas.protocol.PlacementPolicy;
import io.berth.schemas.protocol.PolicyReplyDecoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.TenantPageDecoder;
import io.berth.wire.StructureCheck;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

class OperatorMessagesTest {
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();

    private void encode(final Class<? extends EgressMessage> type, final Object... values) {
        final int length = Messages.message(type, values).encode(buffer);
        final int result = StructureCheck.protocol().check(buffer, 0, length);
        assertEquals(StructureCheck.OK, result, () -> StructureCheck.describe(result));
    }

    @Test
    void shouldEncodeEveryValueOfATenant() {
        final TenantDescription tenant =
                new TenantDescription("acme", 1, 2, 3, 4, 5, 6, 7, 0, 0, 0, false);
        encode(TenantPage.class, 0L, 9L, RejectReason.NONE, List.of(tenant, tenant), 11L);
        final TenantPageDecoder page =
                new TenantPageDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder());
        assertEquals(9, page.correlationId());
        assertEquals(11, page.nextCursor());
        final TenantPageDecoder.TenantsDecoder tenants = page.tenants();
        assertEquals(2, tenants.count());
        final TenantPageDecoder.TenantsDecoder one = tenants.next();
        assertEquals(
                tenant,
                new TenantDescription(
                        "acme",
                        (int) one.concurrencyLimit(),
                        (int) one.weight(),
                        (int) one.maxQueued(),
                        (int) one.inFlight(),
                        (int) one.queued(),
                        one.reserved(),
                        (int) one.unreservedInFlight(),
                        0,
                        0,
                        0,
                        false));
        assertEquals("acme", one.name());
    }

    @Test
    void shouldEncodeEveryValueOfAnInvocation() {
        final InvocationDescription sent =
                new InvocationDescription(
                        -1,
                        2,
                        "acme",
                        "resize",
                        3,
                        4,
                        5,
                        6,
                        "w1",
                        7,
                        8,
                        9,
                        10,
                        InvocationState.PLACED,
                        RejectReason.SCALE_UP_RATE,
                        2,
                        true,
                        PlacementKind.COLD);
        encode(InvocationPage.class, 0L, 9L, RejectReason.NONE, List.of(sent), 12L);
        final PageOfInvocationsDecoder page =
                new PageOfInvocationsDecoder()
                        .wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder());
        assertEquals(12, page.nextCursor());
        final PageOfInvocationsDecoder.InvocationsDecoder one = page.invocations().next();
        final String tenant = one.tenant();
        final String function = one.functionName();
        assertEquals(
                sent,
                new InvocationDescription(
                        one.invocationId(),
                        one.functionId(),
                        tenant,
                        function,
                        one.clientId(),
                        one.token(),
                        one.sandboxId(),
                        one.workerId(),
                        one.workerName(),
                        one.ageNs(),
                        one.remainingNs(),
                        one.placedNs(),
                        (int) one.position(),
                        one.state(),
                        one.cause(),
                        one.priority(),
                        one.cancelling() == BooleanType.TRUE,
                        one.kind()));
    }

    @Test
    void shouldEncodeThePolicyAndSomethingSoundWithoutOne() {
        final PolicySettings policy =
                new PolicySettings(
                        PlacementPolicy.LEAST_LOADED,
                        KeepAlivePolicy.HISTOGRAM,
                        1,
                        2,
                        3,
                        4,
                        5,
                        6,
                        7,
                        8,
                        9,
                        10,
                        11);
        encode(PolicyReply.class, 0L, 1L, RejectReason.NONE, policy, 5L);
        final PolicyReplyDecoder reply =
                new PolicyReplyDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder());
        assertEquals(5, reply.evacuatedZones());
        assertEquals(
                policy,
                new PolicySettings(
                        reply.placement(),
                        reply.keepAlive(),
                        reply.bestOf(),
                        reply.highLoadPermille(),
                        (int) reply.unreservedFloor(),
                        (int) reply.scaleUpSize(),
                        reply.scaleUpPeriodNs(),
                        (int) reply.provisionSize(),
                        reply.provisionPeriodNs(),
                        (int) reply.quantumMb(),
                        reply.standingQueueNs(),
                        reply.suspectFailures(),
                        reply.suspectNs()));
        encode(PolicyReply.class, 0L, 1L, RejectReason.NOT_INITIALISED, null, 0L);
        reply.wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder());
        assertEquals(RejectReason.NOT_INITIALISED, reply.reason());
        assertFalse(reply.bestOf() == 0, "what is shown has values in their ranges");
    }
}
