package io.berth.client.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.berth.schemas.payload.RunEnd;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.RejectReason;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RejectionTest {
    private static final long MS = 1_000_000L;

    private final ClientWorld world = new ClientWorld().connect().welcome(1);
    private long sequence;
    private final List<String> texts = new ArrayList<>();

    private void listen() {
        world.out.onOutcome =
                outcome ->
                        texts.add(
                                EndText.of(
                                        outcome.end(),
                                        outcome.reason(),
                                        "shop/cart",
                                        outcome.rejection()));
    }

    private void assertTold(
            final String expected, final RejectReason reason, final RejectReason cause) {
        assertTold(expected, reason, cause, 5);
    }

    private void assertTold(
            final String expected,
            final RejectReason reason,
            final RejectReason cause,
            final long allowed) {
        texts.clear();
        world.invoke("a");
        world.rejected(0, ++sequence, 0, reason, cause, 7, 3, allowed);
        assertEquals(List.of(expected), texts);
    }

    @Test
    void shouldTellWhetherAnyWorkerHasMemoryFree() {
        listen();
        assertTold(
                "NOT_RUN(NO_CAPACITY): asks for 3 MB, 2 MB are free on a worker",
                RejectReason.NO_CAPACITY,
                RejectReason.NONE,
                2);
        assertTold(
                "NOT_RUN(NO_CAPACITY): asks for 3 MB, and no worker with that much free could take it",
                RejectReason.NO_CAPACITY,
                RejectReason.NONE);
        assertTold(
                "NOT_RUN(NO_CAPACITY): asks for 3 MB, no worker has both the memory and a start slot free",
                RejectReason.NO_CAPACITY,
                RejectReason.NONE,
                0);
    }

    @Test
    void shouldTellWhyAFunctionDidNotStart() {
        listen();
        world.peers.onFunctionProblem(8, "w1: another function");
        assertTold(
                "NOT_RUN(START_FAILED): 3 starts in a row failed",
                RejectReason.START_FAILED,
                RejectReason.START_FAILED);
        world.peers.onFunctionProblem(7, "w1: no such jar");
        assertTold(
                "NOT_RUN(START_FAILED): 3 starts in a row failed, the last one on w1: no such jar",
                RejectReason.START_FAILED,
                RejectReason.START_FAILED);
    }

    @Test
    void shouldTellEveryLimitWithItsOwnerAndValuesInOneLine() {
        listen();
        final RejectReason none = RejectReason.NONE;
        assertTold(
                "NOT_RUN(TENANT_CONCURRENCY): tenant shop has 3 of 5 in flight",
                RejectReason.TENANT_CONCURRENCY,
                none);
        assertTold(
                "NOT_RUN(UNRESERVED_CONCURRENCY): tenant shop has 3 of 5 in flight without a"
                        + " reservation",
                RejectReason.UNRESERVED_CONCURRENCY,
                none);
        assertTold(
                "NOT_RUN(FUNCTION_CONCURRENCY): function shop/cart has 3 of 5 reserved in flight",
                RejectReason.FUNCTION_CONCURRENCY,
                none);
        assertTold(
                "NOT_RUN(FUNCTION_DISABLED): function shop/cart is disabled",
                RejectReason.FUNCTION_DISABLED,
                none);
        assertTold(
                "NOT_RUN(TENANT_QUEUE_FULL): tenant shop has 3 of 5 waiting",
                RejectReason.TENANT_QUEUE_FULL,
                none);
        assertTold(
                "NOT_RUN(SCALE_UP_RATE): function shop/cart has started 3 of 5 sandboxes that its"
                        + " rate allows",
                RejectReason.SCALE_UP_RATE,
                none);
        assertTold(
                "NOT_RUN(NO_LABELLED_WORKER): no connected worker has the runtime and any labels"
                        + " of function shop/cart",
                RejectReason.NO_LABELLED_WORKER,
                none);
        assertTold("NOT_RUN(INVALID_ARGUMENT)", RejectReason.INVALID_ARGUMENT, none);
    }

    @Test
    void shouldTellWhatItWaitedForAtTheDeadline() {
        listen();
        assertTold(
                "NOT_RUN(DEADLINE): waited for TENANT_CONCURRENCY, tenant shop has 3 of 5 in"
                        + " flight",
                RejectReason.DEADLINE,
                RejectReason.TENANT_CONCURRENCY);
        assertTold(
                "NOT_RUN(DEADLINE): waited for FAIR_SHARE, other tenants were served first for fairness",
                RejectReason.DEADLINE,
                RejectReason.FAIR_SHARE);
        assertTold(
                "NOT_RUN(DEADLINE): waited for CPU, all eligible workers were saturated",
                RejectReason.DEADLINE,
                RejectReason.NO_CPU);
        assertTold(
                "NOT_RUN(DEADLINE): waited for a start slot, the workers with capacity for it were busy starting other sandboxes",
                RejectReason.DEADLINE,
                RejectReason.NO_START_SLOT);
    }

    @Test
    void shouldSayWhenToComeBackWhereTheCallIsNotRetried() {
        listen();
        world.invoke("a", false, 40);
        world.rejected(
                0, 1, 50 * MS, RejectReason.TENANT_CONCURRENCY, RejectReason.NONE, 7, 1000, 1000);
        assertEquals(
                List.of(
                        "NOT_RUN(TENANT_CONCURRENCY): tenant shop has 1000 of 1000 in flight, retry"
                                + " after 50 ms"),
                texts);
    }

    @Test
    void shouldTellWhyTheLastRequestWasRejectedWhereTheDeadlinePassesBeforeTheRetry() {
        listen();
        world.invoke("a", false, 200);
        world.rejected(0, 1, 50 * MS, RejectReason.QUEUE_FULL, RejectReason.NONE, 7, 9, 9);
        assertEquals(List.of(), texts, "it is retried");
        world.pass(400);
        assertEquals(1, texts.size());
        assertEquals(
                "NOT_RUN(DEADLINE): its last request was rejected, QUEUE_FULL, function shop/cart"
                        + " has 9 of 9 waiting",
                texts.get(0));
    }

    @Test
    void shouldEndACallThatAnOperatorCancelledAndNotRepeatIt() {
        world.invoke("a", true, 10_000);
        world.waiting(0, 1);
        world.out.take();
        world.ended(0, 1, 0, InvocationState.CANCELLED);
        assertEquals(ClientEnd.NOT_RUN, world.out.ends.get(0).end());
        assertEquals(EndReason.CANCELLED, world.out.ends.get(0).reason());
        world.pass(500);
        assertFalse(world.out.take().stream().anyMatch(line -> line.startsWith("invoke")));
    }

    @Test
    void shouldTellARunThatAnOperatorCancelledByItsWorkersWord() {
        world.invoke("a");
        world.placed(0, 1, 100);
        world.result(0, 1, 100, RunEnd.CANCELLED, "");
        assertEquals(ClientEnd.RAN, world.out.ends.get(0).end());
        assertEquals(EndReason.CANCELLED, world.out.ends.get(0).reason());
    }

    @Test
    void shouldNameTheInvocationOnceForEachRequest() {
        world.invoke("a");
        world.waiting(0, 1);
        world.waiting(0, 1);
        world.placed(0, 1, 100);
        assertEquals(List.of(901L), world.out.known);
    }

    @Test
    void shouldGiveTheBalancerLessTimeSoThatItsWordComesFirst() {
        world.invoke("a", false, 400);
        assertEquals(
                List.of(
                        "invoke client=77 0/1 function=5 deadline=350000000 payload=1 flags=1"
                                + " priority=1 zone=255"),
                world.out.take());
    }

    @Test
    void shouldExplainALostRegistrationAndInviteNoRetryOfACallThatMayHaveRun() {
        assertEquals(
                "NOT_RUN(UNKNOWN_CLIENT): the client lost its registration with the cluster;"
                        + " send the call again",
                EndText.of(
                        ClientEnd.NOT_RUN, EndReason.UNKNOWN_CLIENT, "shop/cart", new Rejection()));
        assertEquals(
                "UNKNOWN(UNKNOWN_CLIENT)",
                EndText.of(
                        ClientEnd.UNKNOWN, EndReason.UNKNOWN_CLIENT, "shop/cart", new Rejection()));
    }
}
