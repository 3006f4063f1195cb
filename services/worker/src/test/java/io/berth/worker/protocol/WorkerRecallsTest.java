package io.berth.worker.protocol;

import static io.berth.worker.protocol.WorkerFixture.MS;
import static io.berth.worker.protocol.WorkerFixture.over;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.schemas.payload.RefuseReason;
import io.berth.schemas.protocol.WorkerEventKind;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How a worker gives bookings back (rule 47), and what it tells of their use. */
class WorkerRecallsTest extends BookedSlot {
    // ---- recalls

    @Test
    void shouldEndAtOnceWhenItsTurnIsOver() {
        runs(1, 2);
        worker.after(TURN_MS);
        worker.commandRecall(SANDBOX, TOKEN, TURN_MS);
        assertEquals(List.of(endedAfter(2)), words());
        worker.commandRecall(SANDBOX, TOKEN, TURN_MS);
        worker.commandKeep(SANDBOX, TOKEN);
        run(3);
        assertEquals(over(TOKEN, 3, RefuseReason.REVOKED, 2), worker.lastReply());
        assertEquals(List.of(endedAfter(2)), words());
    }

    @Test
    void shouldGoOnUntilItsTurnIsOver() {
        runs(1, 1);
        worker.commandRecall(SANDBOX, TOKEN, TURN_MS);
        worker.after(TURN_MS - 1);
        runs(2, 3);
        assertTrue(worker.protocol.untilDueNs(worker.nowNs, 100 * MS) <= MS);
        assertEquals(List.of(endedAfter(3)), words());
    }

    @Test
    void shouldGiveABookingItsTurnAlsoWhenItIsRecalledBeforeItsFirstRun() {
        worker.commandRecall(SANDBOX, TOKEN, TURN_MS);
        worker.after(50);
        runs(1, 1);
        worker.after(TURN_MS - 1);
        runs(2, 2);
        assertEquals(List.of(endedAfter(2)), words());
    }

    @Test
    void shouldRevokeARecalledBookingWhoseFirstRunDoesNotCome() {
        worker.commandRecall(SANDBOX, TOKEN, TURN_MS);
        pass(999);
        assertEquals(List.of(WorkerEventKind.STARTED), worker.kinds());
        assertEquals(List.of(REVOKED), words());
        run(1);
        assertEquals(over(TOKEN, 1, RefuseReason.REVOKED, 0), worker.lastReply());
        assertEquals(0, begun());
    }

    @Test
    void shouldForgetARecallThatIsWithdrawnBeforeTheFirstRun() {
        worker.commandRecall(SANDBOX, TOKEN, TURN_MS);
        worker.commandKeep(SANDBOX, TOKEN);
        pass(2_000);
        runs(1, 1);
        pass(500);
        runs(2, 2);
        assertEquals(2, begun());
        assertEquals(List.of(), words());
    }

    @Test
    void shouldForgetTheRecallOfATokenThatANewerOneFollows() {
        worker.commandRecall(SANDBOX, TOKEN, TURN_MS);
        worker.run(SANDBOX, NEWER);
        pass(990);
        worker.ended(SANDBOX, NEWER);
        pass(100);
        assertEquals(1, words().size());
        assertTrue(words().get(0).startsWith(WorkerEventKind.COMPLETED + " " + NEWER));
    }

    @Test
    void shouldEndWithTheRunThatGoesOnAndSayThatItTakesLong() {
        run(1);
        worker.after(TURN_MS);
        worker.commandRecall(SANDBOX, TOKEN, TURN_MS);
        worker.after(4);
        assertEquals(List.of(WorkerEventKind.STARTED), worker.kinds());
        worker.after(1);
        assertEquals(List.of(STILL_RUNS), words());
        pass(100);
        ended();
        assertEquals(List.of(STILL_RUNS, endedAfter(1)), words());
    }

    @Test
    void shouldGoOnWhenTheRecallIsWithdrawnDuringItsRun() {
        run(1);
        worker.after(TURN_MS);
        worker.commandRecall(SANDBOX, TOKEN, TURN_MS);
        worker.commandKeep(SANDBOX, TOKEN);
        pass(100);
        ended();
        runs(2, 2);
        assertEquals(2, begun());
        assertEquals(List.of(), words());

        run(3);
        worker.commandRecall(SANDBOX, TOKEN, TURN_MS);
        pass(100);
        worker.commandKeep(SANDBOX, TOKEN);
        worker.commandRecall(SANDBOX, TOKEN, TURN_MS);
        pass(100);
        ended();
        assertEquals(List.of(STILL_RUNS, STILL_RUNS, endedAfter(3)), words());
    }

    @Test
    void shouldGoOnWhenTheRecallIsWithdrawnDuringItsTurn() {
        runs(1, 1);
        worker.commandRecall(SANDBOX, TOKEN, TURN_MS);
        worker.commandKeep(SANDBOX, TOKEN);
        pass(100);
        runs(2, 2);
        assertEquals(2, begun());
        assertEquals(List.of(), words());
    }

    @Test
    void shouldNotReopenABookingThatHasRefusedARun() {
        run(1);
        worker.after(TURN_MS);
        worker.commandRecall(SANDBOX, TOKEN, TURN_MS);
        run(2);
        assertEquals(over(TOKEN, 2, RefuseReason.BUSY, 1), worker.lastReply());
        worker.commandKeep(SANDBOX, TOKEN);
        ended();
        run(2);
        assertEquals(over(TOKEN, 2, RefuseReason.REVOKED, 1), worker.lastReply());
        assertEquals(1, begun());
        assertEquals(List.of(endedAfter(1)), words());
    }

    @Test
    void shouldSayThatARunTakesLongAlsoAfterARefusal() {
        run(1);
        run(2);
        worker.commandRecall(SANDBOX, TOKEN, 0);
        pass(50);
        assertEquals(List.of(STILL_RUNS), words());
        ended();
        assertEquals(List.of(STILL_RUNS, endedAfter(1)), words());
    }

    @Test
    void shouldAnswerARecallForASandboxItDoesNotHold() {
        worker.commandRecall(9, TOKEN, TURN_MS);
        assertEquals(List.of(REVOKED), words());
        worker.commandKeep(9, TOKEN);
        assertEquals(List.of(REVOKED), words());
    }

    // ---- use

    @Test
    void shouldSayAfterEachWelcomeAndToEachLeaderThatItTakesBookings() {
        assertEquals(List.of(List.of()), worker.uses);
        worker.protocol.onNewLeader(worker.nowNs, ++worker.term);
        worker.poll();
        assertEquals(List.of(List.of(), List.of()), worker.uses);
        pass(5_000);
        assertEquals(2, worker.uses.size());
    }

    @Test
    void shouldTellOnceASecondWhatRan() {
        pass(1_000);
        worker.uses.clear();
        run(1);
        worker.poll();
        assertEquals(List.of(List.of(new WorkerFixture.Use(TOKEN, 0, 1, true, 0))), worker.uses);
        worker.nowNs += 3 * MS;
        ended();
        run(2);
        worker.nowNs += 4 * MS;
        worker.protocol.onRunEnded(worker.nowNs, SANDBOX, 0, TOKEN, false, null);
        pass(900);
        assertEquals(1, worker.uses.size());
        pass(100);
        assertEquals(2, worker.uses.size());
        assertEquals(
                List.of(new WorkerFixture.Use(TOKEN, 2, 2, false, 7 * MS)), worker.uses.get(1));
        pass(3_000);
        assertEquals(2, worker.uses.size(), "nothing has run since");
    }

    @Test
    void shouldTellANewLeaderOfEveryOpenBooking() {
        for (long sandboxId = 2; sandboxId <= 26; sandboxId++) {
            worker.sandbox(sandboxId);
            worker.timeoutNs = 10_000 * MS;
            worker.run(sandboxId, 100 + sandboxId, 1);
        }
        pass(1_100);
        worker.uses.clear();
        worker.balancerTakes = false;
        worker.protocol.onNewLeader(worker.nowNs, ++worker.term);
        worker.poll();
        worker.balancerTakes = true;
        worker.poll();
        assertEquals(List.of(24, 1), worker.uses.stream().map(List::size).toList());
        assertEquals(
                25, worker.uses.stream().flatMap(List::stream).distinct().count(), "each once");
    }
}
