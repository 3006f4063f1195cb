package io.berth.worker.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** What a worker counts and tells of runs under bookings (rules 46 and 50). */
class UseSenderTest {
    private final WorkerFixture worker = WorkerFixture.registered().sandbox(1);

    private WorkerFixture.Use told() {
        return worker.uses.get(worker.uses.size() - 1).get(0);
    }

    private List<Long> counts() {
        final WorkerCounts counts = worker.protocol.counts();
        return List.of(counts.bookingsHeld, counts.bookingsRunning, counts.bookedRuns);
    }

    @Test
    void shouldTellHeldFromRunning() {
        worker.timeoutNs = 10_000 * WorkerFixture.MS;
        worker.run(1, 10, 1);
        worker.after(400).ended(1, 10);
        worker.after(600).ackAll();
        assertFalse(told().running());
        assertEquals(List.of(1L, 0L, 1L), counts());

        worker.run(1, 10, 2);
        worker.after(1_000);
        assertEquals(new WorkerFixture.Use(10, 0, 2, true, 0), told());
        assertEquals(List.of(1L, 1L, 1L), counts());

        worker.commandRevoke(1, 10);
        worker.ended(1, 10);
        assertEquals(List.of(0L, 0L, 2L), counts());
    }

    @Test
    void shouldCountARunThatTimedOutAsFailedAndTellANewLeaderAgain() {
        worker.run(1, 10, 1);
        worker.ended(1, 10);
        worker.run(1, 10, 2);
        worker.after(1_001).ended(1, 10);
        worker.after(1_000);
        assertEquals(List.of(1L, 1L, 1L), worker.sums);

        worker.sums = null;
        worker.protocol.onNewLeader(worker.nowNs, ++worker.term);
        worker.poll();
        assertEquals(List.of(1L, 1L, 1L), worker.sums);
    }

    @Test
    void shouldTellAtOnceWhenItLeaves() {
        worker.run(1, 10, 1);
        worker.ended(1, 10);
        worker.protocol.drain(worker.nowNs);
        worker.after(1);
        assertEquals(List.of(0L, 1L, 0L), worker.sums);
    }

    @Test
    void shouldGoByTheLastSecondAndNotByTheMoment() {
        worker.timeoutNs = 10_000 * WorkerFixture.MS;
        worker.run(1, 10, 1);
        worker.after(990).ended(1, 10);
        worker.after(10).ackAll();
        assertTrue(told().running(), "between two runs");

        worker.after(900).run(1, 10, 2);
        worker.after(100).ackAll();
        assertFalse(told().running(), "a run has only just begun");
        worker.after(1_000);
        assertTrue(told().running(), "it goes on");
    }
}
