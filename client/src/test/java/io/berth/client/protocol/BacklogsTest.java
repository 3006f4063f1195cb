package io.berth.client.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.schemas.payload.RunEnd;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.SlotAdviceEncoder;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BacklogsTest {
    private static final int MAX_PAYLOAD = 20;

    private ClientWorld world = worldWithQueue(8);

    private static ClientWorld worldWithQueue(final int calls) {
        return new ClientWorld(ClientSettings.defaults().withSlots(8, calls).withRetries(1, 0, 0));
    }

    /** Leaves one booking in request slot 1, under which a call runs. */
    @BeforeEach
    void book() {
        world.peers.featureLevel = 4;
        world.connect().welcome(8);
        world.invoke("first");
        world.placed(0, 1, 99);
        world.result(0, 1, 99, RunEnd.COMPLETED, "");
        world.invoke("runs");
        world.booked(1, 1, 100);
        world.out.take();
        world.out.ends.clear();
    }

    private void advise(final int slots, final int admitted) {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        new SlotAdviceEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .term(world.term)
                .functionId(ClientWorld.FUNCTION)
                .slots(slots)
                .admitted(admitted)
                .limitAllowed(admitted)
                .maxPayloadLength(MAX_PAYLOAD)
                .limitKind(RejectReason.FUNCTION_CONCURRENCY)
                .cause(RejectReason.NO_CPU);
        world.protocol.onBalancerMessage(world.now, buffer, 0);
    }

    private void invoke(final int calls, final boolean mayWait) {
        for (int i = 0; i < calls; i++) {
            world.protocol.invoke(
                    world.now,
                    world.request.reset().functionId(ClientWorld.FUNCTION).mayWait(mayWait),
                    "call " + i);
        }
    }

    private List<String> ends() {
        return world.out.ends.stream().map(end -> end.attachment() + " " + end.reason()).toList();
    }

    @Test
    void shouldOpenOneRequestWithoutAdviceAndThenAsManyAsAdvised() {
        invoke(6, true);
        assertEquals(1, world.invokes());
        advise(4, 100);
        assertEquals(2, world.invokes());
        advise(0, 0);
        assertEquals(3, world.invokes());
    }

    @Test
    void shouldRepeatItsReportAboutTenTimesASecondIfNoAdviceArrives() {
        invoke(6, true);
        world.pass(1_000);

        assertEquals(11, world.out.demands, 1);
    }

    @Test
    void shouldRejectOnlyTheNewestCallsThatMayNotWaitAboveTheLimit() {
        advise(1, 3);
        invoke(4, true);
        invoke(4, false);
        world.pass(1);

        assertEquals(List.of("call 3 FUNCTION_CONCURRENCY", "call 2 FUNCTION_CONCURRENCY"), ends());
        assertEquals(0, world.invokes());
    }

    /** Ends the running call while two others wait, and returns how many runs were pipelined. */
    private long pipelineOne() {
        world.out.workerVersion = 5;
        advise(1, 3);
        invoke(2, false);
        world.result(1, 1, 100, RunEnd.COMPLETED, "");
        world.out.ends.clear();
        return world.protocol.counters().pipelined();
    }

    @Test
    void shouldCountAPipelinedCallTowardsTheLimit() {
        assertEquals(1, pipelineOne());
        invoke(2, false);
        world.pass(1);
        assertEquals(List.of("call 1 FUNCTION_CONCURRENCY"), ends());
    }

    @Test
    void shouldPipelineNothingIfTheSettingIsOff() {
        world =
                new ClientWorld(
                        ClientSettings.defaults()
                                .withSlots(8, 8)
                                .with(draft -> draft.pipelining = false));
        book();
        assertEquals(0, pipelineOne());
    }

    @Test
    void shouldNotRejectCallsByAnOutdatedLimit() {
        advise(1, 1);
        world.pass(400);
        invoke(4, false);
        world.pass(1);

        assertEquals(List.of(), ends());
    }

    @Test
    void shouldAskForNewAdviceBeforeItExceedsAnOutdatedOne() {
        advise(1, 100);
        world.pass(3_100);
        world.out.take();
        invoke(3, true);
        assertEquals(0, world.invokes());

        advise(2, 100);
        assertEquals(1, world.invokes());
    }

    @Test
    void shouldNotRecurseIfARejectedCallerCallsAgain() {
        advise(1, 1);
        world.out.onEnd = () -> invoke(1, false);
        invoke(1, false);
        world.protocol.poll(world.now);

        assertEquals(1, ends().size());
    }

    @Test
    void shouldDropAnAbandonedCallAndThenServeTheNewestFirst() {
        world.pass(600);
        world.result(1, 1, 100, RunEnd.COMPLETED, "");
        world.out.ends.clear();
        world.invoke("runs as slowly");
        advise(1, 100);
        world.invoke("abandoned");
        invoke(3, true);
        world.pass(900);
        assertEquals(List.of(), ends());
        world.pass(300);
        assertEquals(
                List.of("abandoned NOT_RUN"),
                world.out.ends.stream().map(end -> end.attachment() + " " + end.end()).toList());
        world.out.take();
        world.result(1, 2, 100, RunEnd.COMPLETED, "");

        assertEquals(List.of("run 1/3 token=100 to=10.0.0.1:9000 payload=call 2"), world.said());
    }

    private void overload(final int lateCalls) {
        overload(lateCalls, 800);
    }

    /** Lets this many callers of a function that takes 600 ms leave, in three groups. */
    private void overload(final int lateCalls, final int groupIntervalMs) {
        world = worldWithQueue(1_000);
        book();
        world.pass(600);
        world.result(1, 1, 100, RunEnd.COMPLETED, "");
        world.invoke("runs as slowly");
        advise(1, 1_000);
        world.invoke("patient");
        for (int group = 0; group < 3; group++) {
            for (int i = group; i < lateCalls; i += 3) {
                world.invoke("abandoned");
            }
            world.pass(group < 2 ? groupIntervalMs : 1_200);
            advise(1, 1_000);
        }
        world.out.ends.clear();
    }

    @ParameterizedTest
    @CsvSource({"16, false, 140, 158", "15, false, 0, 0", "16, true, 0, 0"})
    void shouldRejectMostCallsEarlyWhileManyCallersTimeOut(
            final int lateCalls, final boolean mayWait, final int least, final int most) {
        overload(lateCalls);
        invoke(160, mayWait);
        world.pass(300);
        assertEquals(0, rejected());

        world.pass(300);
        assertTrue(rejected() >= least && rejected() <= most, rejected() + " calls");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 500, 1_500})
    void shouldRejectNoCallAfterCallersHaveLeftTogether(final int groupIntervalMs) {
        overload(64, groupIntervalMs);
        invoke(160, false);
        world.pass(900);

        assertEquals(0, rejected());
    }

    @Test
    void shouldRejectAtMost32CallsForEachLateOne() {
        overload(16);
        invoke(800, false);
        world.pass(900);

        assertEquals(16 * 32, rejected());
    }

    private long rejected() {
        return ends().stream().filter(end -> end.matches("call .* DEADLINE")).count();
    }

    @Test
    void shouldStopRejectingCallsWhenCallersNoLongerTimeOut() {
        overload(16);
        world.pass(2_800);
        advise(1, 1_000);
        invoke(160, false);
        world.pass(1_500);

        assertEquals(0, rejected());
    }

    @Test
    void shouldDropAnAbandonedCallSoonBehindALongBacklog() {
        overload(0);
        invoke(256, true);
        world.invoke("abandoned");
        world.pass(150);

        assertEquals(
                List.of("abandoned"),
                world.out.ends.stream().map(end -> end.attachment()).toList());
    }

    @Test
    void shouldNotScanALongBacklogForEveryTimer() {
        overload(0);
        invoke(300, true);
        for (int ms = 1; ms <= 100; ms++) {
            world.protocol.invoke(
                    world.now,
                    world.request
                            .reset()
                            .functionId(ClientWorld.FUNCTION)
                            .deadlineNs(ms * 1_000_000L),
                    "call with a deadline");
        }
        world.out.abandonChecks = 0;

        for (int ms = 0; ms < 125; ms++) {
            world.now += 1_000_000;
            world.protocol.poll(world.now);
        }

        assertEquals(100, ends().size());
        assertTrue(world.out.abandonChecks <= 5 * 401, world.out.abandonChecks + " checks");
    }

    @Test
    void shouldLeaveAnOversizedPayloadToTheCluster() {
        advise(1, 100);
        world.invoke("x".repeat(MAX_PAYLOAD + 1));

        assertEquals(1, world.invokes());
    }

    @Test
    void shouldHoldAsManyCallsAsItsSlotsAndQueueTogether() {
        advise(1, 100);
        invoke(16, true);

        assertEquals(List.of("call 15 CLIENT_QUEUE_FULL"), ends());
        assertEquals(0, world.invokes());
    }

    @Test
    void shouldKeepTheOrderOfArrivalIfTheBacklogIsShort() {
        advise(1, 100);
        world.invoke("hasty", false, 20);
        invoke(3, true);
        world.pass(30);
        world.out.take();
        world.result(1, 1, 100, RunEnd.COMPLETED, "");

        assertEquals(List.of("run 1/2 token=100 to=10.0.0.1:9000 payload=call 0"), world.said());
    }

    @Test
    void shouldSendOneRequestForCallsThatOutrankTheOpenOnes() {
        advise(2, 100);
        invoke(3, true);
        assertEquals(1, world.invokes());
        world.protocol.invoke(world.now, world.request.priority(0), "urgent");
        world.protocol.invoke(world.now, world.request, "as urgent");

        assertEquals(1, world.invokes());
    }

    @Test
    void shouldNotHideACallThatMayNotWaitBehindOnesThatMay() {
        world.result(1, 1, 100, RunEnd.COMPLETED, "");
        world.bookingOver(1, 1, 100, 1, InvocationState.COMPLETED);
        advise(1, 100);
        invoke(2, true);
        invoke(2, false);

        assertEquals(2, world.invokes());
    }
}
