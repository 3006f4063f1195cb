package io.berth.worker.protocol;

import static io.berth.worker.protocol.WorkerFixture.MS;
import static io.berth.worker.protocol.WorkerFixture.over;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.schemas.payload.RefuseReason;
import io.berth.schemas.payload.RunDecoder;
import io.berth.schemas.payload.RunState;
import io.berth.wire.PayloadLimits;
import io.berth.worker.protocol.WorkerFixture.Reply;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Run 1 is active, and runs 2 and 3 wait in its sandbox with the tickets 1 and 2 (rule 65). */
class SuccessorsTest extends BookedSlot {
    @BeforeEach
    void sendTwoRunsAhead() {
        worker.takesRunsAhead = true;
        worker.request.version = RunDecoder.SCHEMA_VERSION;
        run(1);
        worker.request.isPipelined = true;
        run(2);
        run(3);
        assertEquals(List.of(2L, 3L), worker.sentAhead);
    }

    private void followedBy(final long ticket) {
        worker.protocol.onRunFollowed(SANDBOX, ticket);
        ended();
    }

    @Test
    void shouldReturnLateRunsOnlyAfterTheSandboxHasLeftThemOut() {
        worker.after(100);
        assertEquals(List.of(), worker.replies);
        worker.protocol.onRunLeftOut(SANDBOX, 1);
        worker.poll();
        assertEquals(List.of(new Reply("status", TOKEN, RunState.RETURNED)), worker.replies);
        ended();
        run(3);
        assertEquals(1, begun());
    }

    @Test
    void shouldEndARevokedBookingAfterTheRunsThatTheSandboxBegins() {
        worker.commandRevoke(SANDBOX, TOKEN);
        run(4);
        assertEquals(List.of(2L, 3L), worker.sentAhead);
        followedBy(1);
        assertEquals(List.of(), words());
        followedBy(2);
        ended();
        assertEquals(List.of(endedAfter(3)), words());
        assertEquals(over(TOKEN, 4, RefuseReason.REVOKED, 3), worker.lastReply());
    }

    @Test
    void shouldSendTheOtherRunsAheadAgainAfterARunWithoutAFollower() {
        ended();
        worker.poll();
        assertEquals(2, begun());
        assertEquals(List.of(2L, 3L, 3L), worker.sentAhead);
        worker.protocol.onRunLeftOut(SANDBOX, 2); // a former ticket
        followedBy(3);
        assertEquals(3, begun());
    }

    @Test
    void shouldStopTheSandboxOnlyAfterItsFollower() {
        worker.commandStop(SANDBOX);
        followedBy(1);
        assertEquals(2, worker.runtime.stream().filter(line -> line.startsWith("interr")).count());
        assertFalse(worker.runtime.contains("stop " + SANDBOX));
        ended();
        assertTrue(worker.runtime.contains("stop " + SANDBOX));
    }

    @Test
    void shouldKeepANewerTokenRevokedWhenARunFollows() {
        worker.commandRevoke(SANDBOX, NEWER);
        followedBy(1);
        ended();
        worker.poll();
        worker.request.isPipelined = false;
        worker.run(SANDBOX, NEWER, 1);
        assertEquals(over(NEWER, 1, RefuseReason.REVOKED, 0), worker.lastReply());
    }

    @Test
    void shouldCountTheTimeoutOfARunThatIsReportedLateFromItsDueTime() {
        worker.nowNs += 500 * MS;
        followedBy(1);
        worker.after(519);
        assertFalse(worker.runtime.contains("interrupt " + SANDBOX + " " + TOKEN));
        worker.after(2);
        assertTrue(worker.runtime.contains("interrupt " + SANDBOX + " " + TOKEN));
    }

    @Test
    void shouldLimitTheWaitingRunsAndTheKeptResults() {
        for (long number = 4; number < 40; number++) {
            run(number);
        }
        assertEquals(PayloadLimits.SUCCESSORS, worker.sentAhead.size());
        for (long ticket = 1; ticket < 100; ticket++) {
            followedBy(ticket);
            run(ticket + 1 + PayloadLimits.SUCCESSORS);
        }
        assertEquals(100, begun());
        assertEquals(0, worker.protocol.keptResults());
    }
}
