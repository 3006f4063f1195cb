package io.berth.client.protocol;

import static io.berth.client.protocol.ClientWorld.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.schemas.payload.RunEnd;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.RejectReason;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests rule 75 with worker 3, which falls silent, and worker 4, which responds. */
class SilentWorkersTest {
    private final ClientWorld world = ClientWorld.booking(4);

    SilentWorkersTest() {
        world.out.pings = PingResult.SENT;
    }

    @Test
    void shouldSendARunAtOnceIfItsWorkerHasJustResponded() {
        world.book();
        world.pass(700);
        world.invoke("b");
        assertEquals(List.of("run 1/2 token=100 to=10.0.0.1:9000 payload=b"), sent("run|ping"));
    }

    @Test
    void shouldPingAQuietWorkerBeforeItSendsARun() {
        callAfterAPause();
        assertEquals(List.of("ping 3"), sent("run|ping"));

        world.peers.onPong(world.now, 4);
        world.peers.arriveOn((endpoint, name) -> endpoint.equals("10.0.0.2:9000"));
        world.peers.onPong(world.now, 3);
        world.peers.arriveOn((endpoint, name) -> endpoint.equals("10.0.0.1:9000"));
        world.protocol.poll(world.now);
        assertEquals(List.of(), sent("run"));

        world.peers.onPong(world.now, 3);
        world.protocol.poll(world.now);
        assertEquals(List.of("run 1/2 token=100 to=10.0.0.1:9000 payload=b"), sent("run"));
    }

    @Test
    void shouldNotPingAnOlderWorker() {
        world.out.pings = PingResult.UNSUPPORTED;
        callAfterAPause();
        assertEquals(1, sent("run").size());
    }

    @Test
    void shouldRunACallElsewhereIfThePingIsNotAnswered() {
        callAfterAPause();
        world.pass(490);
        assertEquals(List.of(), sent("run|cancel|invoke"));

        world.pass(10);
        assertEquals(List.of("invoke 2/1 flags=1"), sent("run|cancel|invoke"));
        world.workerId = 4;
        world.placed(2, 1, 101, "10.0.0.2:9000");
        world.result(2, 1, 101, RunEnd.COMPLETED, "done");
        world.assertEnd(ClientEnd.RAN, EndReason.NONE);
        assertEquals(1, world.onlyEnd().attempts());
    }

    @Test
    void shouldReturnToItsBookingIfTheWorkerRespondsBeforeTheLeader() {
        callAfterAPause();
        world.pass(900);
        assertEquals(List.of(), sent("run|cancel"));

        world.peers.onPong(world.now, 3);
        world.protocol.poll(world.now);

        assertEquals(List.of("run 1/2 token=100 to=10.0.0.1:9000 payload=b"), sent("run"));
        world.result(1, 2, 100, RunEnd.COMPLETED, "done");
        world.assertEnd(ClientEnd.RAN, EndReason.NONE);
        assertEquals(1, world.onlyEnd().attempts());
        world.invoke("c");
        assertEquals(List.of("run 1/3 token=100 to=10.0.0.1:9000 payload=c"), sent("run"));
    }

    @Test
    void shouldNotRunACallAgainIfItsFormerWorkerResponds() {
        callAfterAPause();
        world.pass(500);
        world.workerId = 4;
        world.placed(2, 1, 101, "10.0.0.2:9000");
        assertEquals(1, sent("run").size());

        world.peers.onPong(world.now, 3);
        world.protocol.poll(world.now);
        assertEquals(List.of(), sent("run"));

        world.invoke("c");
        assertEquals(List.of("run 1/2 token=100 to=10.0.0.1:9000 payload=c"), sent("run"));
    }

    @Test
    void shouldCancelABookingWhoseWorkerStaysSilentLongerThanAStall() {
        callAfterAPause();
        world.pass(6_240);
        assertFalse(sent("cancel").contains("cancel 1/1"));

        world.pass(10);
        assertEquals(List.of("cancel 1/1"), sent("cancel"));
    }

    @Test
    void shouldNotKeepASilentBookingInARequestSlotThatACallNeeds() {
        callAfterAPause();
        world.invoke("c");
        world.invoke("d");
        world.waiting(2, 1);
        world.waiting(3, 1);
        assertEquals(2, sent("invoke").size());

        world.pass(500);

        assertEquals(List.of("cancel 1/1"), sent("cancel"));
    }

    @Test
    void shouldGiveAConnectionTwoSecondsToOpen() {
        world.out.pings = PingResult.REFUSED;
        world.out.refusingRuns = true;
        world.invokePlaced("a");
        world.pass(1_990);
        assertEquals(List.of(), sent("cancel"));

        world.placed(0, 1, 100);
        world.pass(30);
        assertEquals(List.of("cancel 0/1"), sent("cancel"));
    }

    @Test
    void shouldLeaveOnePlacementASecondWhileTheLeaderStillChoosesTheWorker() {
        callAfterAPause();
        world.pass(500);
        world.ended(1, 1, 0, InvocationState.CANCELLED);
        world.placed(2, 1, 101);
        world.out.take();

        world.pass(990);
        assertEquals(List.of(), sent("run|cancel"));
        world.pass(10);
        assertEquals(List.of("cancel 2/1"), sent("run|cancel"));
    }

    @Test
    void shouldPreferABookingOnAWorkerThatResponds() {
        world.ask("a");
        world.invoke("b");
        world.booked(1, 1, 100);
        world.workerId = 4;
        world.booked(2, 1, 101);
        world.result(2, 1, 101, RunEnd.COMPLETED, "");
        world.result(1, 1, 100, RunEnd.COMPLETED, "");
        world.pass(800);
        world.invoke("c");
        world.pass(490);
        world.peers.onPong(world.now, 4);
        world.out.take();

        world.pass(10);

        assertEquals(List.of("run 2/2 token=101 to=10.0.0.1:9000 payload=c"), sent("run|invoke"));
    }

    @Test
    void shouldNotSpinWhileARunUnderANewerPlacementIsWithheld() {
        world.book();
        world.pass(800);
        world.workerId = 4;
        world.invoke("b");
        world.invoke("c");
        world.placed(2, 1, 101);
        world.workerId = 3;
        world.placed(2, 1, 102);

        world.pass(400);

        assertTrue(world.protocol.nextWakeNs() > world.now);
    }

    @Test
    void shouldNotRepeatARequestThatWillAlwaysBeRejected() {
        callAfterAPause();
        world.pass(500);

        world.rejected(2, 1, 0, RejectReason.FUNCTION_DISABLED);

        world.assertEnd(ClientEnd.NOT_RUN, EndReason.FUNCTION_DISABLED);
    }

    @Test
    void shouldLetAllCallsOutlastAStallIfTheSlotThatOneHasLeftFillsTheLimit() {
        callAfterAPause();
        world.pass(500);
        world.invoke("c");
        for (int ms = 0; ms < 5_000; ms += 10) {
            for (final String request : sent("invoke")) {
                final String[] id = request.split("[ /]");
                world.rejected(
                        Integer.parseInt(id[1]),
                        Long.parseLong(id[2]),
                        50 * MS,
                        RejectReason.FUNCTION_CONCURRENCY);
            }
            world.pass(10);
        }
        assertEquals(List.of(), world.out.ends);
    }

    @Test
    void shouldKeepItsBookingWhileThereIsNoLeader() {
        callAfterAPause();
        world.protocol.onSessionLost(world.now);
        world.pass(3_000);

        world.peers.onPong(world.now, 3);
        world.protocol.poll(world.now);

        assertEquals(List.of("run 1/2 token=100 to=10.0.0.1:9000 payload=b"), sent("run"));
    }

    @Test
    void shouldEndASentCallOnlyOnceTheLeaderMissesTheWorkerToo() {
        sendAndHearNothingFor(6_490);
        world.peers.onWorkerSilent(world.now, 3);
        world.protocol.poll(world.now);
        assertEquals(0, world.out.workerQueries);

        world.pass(20_000);
        assertTrue(world.out.workerQueries > 1);
        assertEquals(List.of(), world.out.ends);

        world.peers.onWorkerSilent(world.now, 3);
        world.protocol.poll(world.now);
        world.assertEnd(ClientEnd.UNKNOWN, EndReason.WORKER_LOST);
        assertEquals(List.of("cancel 0/1"), sent("cancel|invoke"));
    }

    @Test
    void shouldIgnoreAConfirmationThatTheWorkerHasOvertaken() {
        sendAndHearNothingFor(6_500);
        assertEquals(1, world.out.workerQueries);

        world.peers.onPong(world.now, 3);
        world.peers.onWorkerSilent(world.now, 3);
        world.pass(1_000);

        assertEquals(List.of(), world.out.ends);
    }

    @Test
    void shouldNotWaitForAResultThatALostWorkerHasKept() {
        sendAndHearNothingFor(6_500);
        world.ended(0, 1, 100, InvocationState.COMPLETED);

        world.peers.onWorkerSilent(world.now, 3);
        world.protocol.poll(world.now);

        world.assertEnd(ClientEnd.UNKNOWN, EndReason.RESULT_LOST);
    }

    private void callAfterAPause() {
        world.book();
        world.pass(800);
        world.invoke("b");
    }

    private void sendAndHearNothingFor(final long ms) {
        world.peers.featureLevel = 5;
        world.invokePlaced("a", 60_000);
        world.pass(ms);
    }

    private List<String> sent(final String kinds) {
        return world.said().stream().filter(line -> line.matches("(" + kinds + ") .*")).toList();
    }
}
