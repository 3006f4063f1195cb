package io.berth.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.placement.RecordingOutput.Said;
import io.berth.placement.state.FeatureLevel;
import io.berth.schemas.protocol.RejectReason;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** Rule 60. */
class FairSharesTest {
    private TenantCluster cluster;
    private long small;
    private long burst;

    private void begin(final int memoryMb) {
        begin(FeatureLevel.NEWEST, memoryMb);
    }

    private void begin(final int level, final int memoryMb) {
        cluster = new TenantCluster(level);
        cluster.robots.add("w1", 0, memoryMb);
        small = cluster.function("quiet", "small", 128);
        burst = cluster.function("loud", "burst", 128);
    }

    private void assertRejectedForCapacity() {
        assertTrue(
                Arrays.asList(cluster.cell.out.last("rejected").args())
                        .contains(RejectReason.NO_CAPACITY));
    }

    @Test
    void shouldServeEveryCallOfATenantWithinItsShareDuringABurst() {
        begin(512);
        cluster.warm(small, 1);
        cluster.call(burst, 10);
        cluster.robots.restart();

        for (int i = 0; i < 60; i++) {
            // Overlapping calls make the tenant wait for room, which used to cost it its turns.
            cluster.call(small, 1);
            final Said first = cluster.lastPlaced();
            cluster.call(small, 1);
            assertEquals(1, cluster.running(small), "round " + i);
            cluster.robots.complete(first);
            assertEquals(0, cluster.waiting(small), "round " + i);
            cluster.robots.complete(cluster.lastPlaced());
            cluster.robots.pass(250);
        }

        assertEquals(3, cluster.running(burst));
        assertFalse(cluster.cell.out.has("rejected"));
    }

    @Test
    void shouldDecideAsBeforeAtLevel2() {
        begin(2, 512);
        cluster.warm(small, 1);
        cluster.call(burst, 5);
        cluster.call(small, 1);

        assertEquals(4, cluster.running(burst));
        assertRejectedForCapacity();
    }

    @Test
    void shouldGiveUpSpareSandboxesAfterSecondsAndTheLastAfterAMinute() {
        begin(512);
        cluster.warm(small, 2);
        cluster.call(burst, 5);

        cluster.robots.pass(4_500);
        assertEquals(2, cluster.idle(small));
        cluster.robots.pass(1_500);
        assertEquals(1, cluster.idle(small));
        cluster.robots.pass(53_500);
        assertEquals(1, cluster.idle(small));
        cluster.robots.pass(1_500);
        assertEquals(4, cluster.running(burst));
    }

    @Test
    void shouldTakeWhatATenantHasAboveItsShareByWeight() {
        begin(1_024);
        cluster.weigh("loud", 3);
        cluster.warm(small, 7);

        cluster.call(burst, 10);

        assertEquals(2, cluster.idle(small));
        assertEquals(6, cluster.running(burst));
    }

    @Test
    void shouldLetAColdCallWaitForTheNextRoom() {
        begin(512);
        cluster.call(burst, 4);
        final Said running = cluster.lastPlaced();
        cluster.call(burst, 4);

        cluster.call(small, 1);
        assertEquals(1, cluster.waiting(small));
        cluster.robots.complete(running);
        for (int i = 0; i < 4 && cluster.running(small) == 0; i++) {
            cluster.robots.complete(cluster.lastPlaced());
        }

        assertEquals(1, cluster.running(small));
        assertFalse(cluster.cell.out.has("rejected"));
    }

    @Test
    void shouldRejectAColdCallOfATenantAboveItsShare() {
        begin(512);
        cluster.call(small, 1);
        cluster.call(burst, 3);

        cluster.call(cluster.function("loud", "cold", 128), 1);

        assertRejectedForCapacity();
    }

    @Test
    void shouldRejectACallThatNoWorkerCanHold() {
        begin(512);
        cluster.call(burst, 1);

        cluster.call(cluster.function("quiet", "huge", 1_024), 1);

        assertRejectedForCapacity();
    }

    @Test
    void shouldLeaveALoneTenantAllMemoryAndRejectAsBefore() {
        begin(512);
        cluster.warm(cluster.function("loud", "warm", 128), 1);
        cluster.call(burst, 4);
        assertEquals(4, cluster.running(burst));

        cluster.call(cluster.function("loud", "cold", 128), 1);

        assertRejectedForCapacity();
    }

    @Test
    void shouldNotStarveAFunctionThatFitsOnlyInPlaceOfKeptSandboxes() {
        begin(512);
        final long large = cluster.function("loud", "large", 512);
        cluster.call(small, 1);
        cluster.call(large, 1);
        cluster.robots.restart();

        cluster.robots.complete(cluster.lastPlaced());

        assertEquals(1, cluster.running(large));
    }

    @Test
    void shouldLetANewcomerInWhenMoreTenantsAreActiveThanFit() {
        begin(256);
        cluster.warm(small, 1);
        cluster.warm(burst, 1);
        final long third = cluster.function("third", "third", 128);

        cluster.call(third, 1);

        assertEquals(1, cluster.running(third));
    }

    @Test
    void shouldFindAnIdleSandboxBehindManyThatAreKept() {
        cluster = new TenantCluster(FeatureLevel.NEWEST);
        cluster.robots.add("w1", 0, 10_240);
        small = cluster.function("quiet", "small", 128);
        final long former = cluster.function("loud", "former", 5_120);
        cluster.warm(small, 40);
        for (int i = 0; i < 100; i++) {
            cluster.warm(former, 1);
        }
        burst = cluster.function("loud", "burst", 128);

        cluster.callWaiting(burst);

        assertEquals(1, cluster.running(burst));
        assertEquals(40, cluster.idle(small));
    }
}
