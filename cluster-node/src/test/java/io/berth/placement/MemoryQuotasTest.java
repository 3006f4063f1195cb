package io.berth.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.placement.RecordingOutput.Said;
import io.berth.placement.message.OperatorRequests.SetTenant;
import io.berth.placement.state.ClusterIds;
import io.berth.placement.state.FeatureLevel;
import io.berth.placement.state.TenantTable;
import io.berth.schemas.protocol.RejectReason;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Rule 61. */
class MemoryQuotasTest {
    private final TenantCluster cluster = new TenantCluster(FeatureLevel.NEWEST);
    private long first;
    private long second;

    @BeforeEach
    void begin() {
        cluster.robots.add("w1", 0, 4_096);
        first = cluster.function("shop", "first", 128);
        second = cluster.function("shop", "second", 256);
    }

    private long usedMb() {
        return cluster.cell.machine.state().tenants.get(0, TenantTable.USED_MB);
    }

    private void assertRejected(final Object... values) {
        final Said rejected = cluster.cell.out.last("rejected");
        assertTrue(
                Collections.indexOfSubList(Arrays.asList(rejected.args()), List.of(values)) >= 0,
                rejected::toString);
    }

    @Test
    void shouldStartNoSandboxBeyondTheQuotaUntilItIsRaised() {
        cluster.quota("shop", 400);
        cluster.call(first, 6);
        cluster.robots.restart();
        assertEquals(3, cluster.running(first));

        cluster.quota("shop", 512);
        cluster.robots.settle();
        assertEquals(4, cluster.running(first));

        cluster.quota("shop", 0);
        cluster.robots.settle();
        assertEquals(6, cluster.running(first));
    }

    @Test
    void shouldRejectWithTheQuotaAndWhatWouldBeUsed() {
        cluster.quota("shop", 300);
        cluster.call(first, 1);

        cluster.call(second, 1);

        assertRejected(RejectReason.TENANT_MEMORY, 100 * Cell.MS, 0L, 384L, 300L);
    }

    @Test
    void shouldNameTheQuotaAsTheCauseAtTheDeadline() {
        cluster.quota("shop", 200);

        cluster.cell.client().invoke(0, 1, second, Cell.MAY_WAIT, 1_000);
        cluster.robots.pass(1_500);

        assertRejected(256L, 200L, RejectReason.TENANT_MEMORY);
    }

    @Test
    void shouldStopItsOwnIdleSandboxesAndWaitUntilTheyAreGone() {
        final long foreign = cluster.function("other", "foreign", 128);
        cluster.warm(foreign, 1);
        cluster.warm(first, 3);
        cluster.quota("shop", 384);
        cluster.robots.restart();

        cluster.cell.client().invoke(0, 1, second, 0);
        assertEquals(384, usedMb(), "memory counts until its worker has confirmed the stop");
        assertEquals(1, cluster.waiting(second));
        cluster.robots.settle();

        assertEquals(1, cluster.running(second));
        assertEquals(1, cluster.idle(first));
        assertEquals(1, cluster.idle(foreign));
    }

    @Test
    void shouldStopNothingForAStartThatWouldStillExceedTheQuota() {
        cluster.warm(first, 2);
        cluster.call(first, 1);
        cluster.quota("shop", 256);

        cluster.callWaiting(second);
        assertEquals(1, cluster.idle(first));

        cluster.robots.complete(cluster.lastPlaced());
        assertEquals(1, cluster.running(second));
    }

    @Test
    void shouldEvictNoOtherTenantForCallsBeyondTheQuota() {
        final long foreign = cluster.function("other", "foreign", 1_024);
        cluster.quota("shop", 128);
        cluster.call(first, 1);
        cluster.warm(foreign, 3);
        cluster.warm(cluster.function("other", "rest", 896), 1);
        cluster.robots.takeStops();

        cluster.call(first, 5);

        assertEquals(0, cluster.robots.takeStops());
    }

    @Test
    void shouldShrinkToALoweredQuotaWithoutEndingARun() {
        cluster.warm(first, 4);
        cluster.call(first, 2);

        cluster.quota("shop", 128);
        cluster.robots.pass(100);
        assertEquals(2, cluster.running(first));
        assertEquals(256, usedMb());

        cluster.robots.complete(cluster.lastPlaced());
        assertEquals(128, usedMb());
    }

    @Test
    void shouldProvisionOnlyWithinTheQuota() {
        cluster.quota("shop", 300);
        final long provisioned = cluster.function("shop", "provisioned", 128, 3, "");
        cluster.robots.pass(2_000);
        assertEquals(2, cluster.idle(provisioned));

        cluster.call(first, 1);
        assertEquals(2, cluster.idle(provisioned));
        assertEquals(0, cluster.waiting(first));

        cluster.quota("shop", 384);
        cluster.robots.pass(2_000);
        assertEquals(3, cluster.idle(provisioned));
    }

    @Test
    void shouldKeepQuotasThatAChangeDoesNotName() {
        cluster.cell.machine.receive(
                cluster.cell.nowNs, new SetTenant(Cell.ADMIN, 8, "shop", 10, 1, 10, 128, 7));

        cluster.cell.tenantLimit("shop", 20);
        cluster.robots.restart();

        assertEquals(7, cluster.cell.machine.keepJournal().directory().codeQuotaMb("shop"));
        assertFalse(cluster.cell.machine.core.quotas.admits(ClusterIds.index(second)));
    }
}
