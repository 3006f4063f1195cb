package io.berth.client.protocol;

import static io.berth.client.protocol.ClientWorld.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.schemas.payload.RunEnd;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.RejectReason;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a client books, which call gets a booking, and what becomes of one that no call needs. */
class BookingPoolTest {
    private static final String TO = " to=10.0.0.1:9000 payload=";

    private final ClientWorld world = ClientWorld.booking(4);
    private final RecordingOutput out = world.out;

    // ---- when it books

    @Test
    void shouldAskForABookingOnlyWhereTheFunctionIsCalledOften() {
        world.invoke("a");
        world.now += 101 * MS;
        world.invoke("b");
        world.now += 100 * MS;
        world.invoke("c");
        assertEquals(
                List.of("invoke 0/1 flags=1", "invoke 1/1 flags=1", "invoke 2/1 flags=9"),
                world.said());
    }

    @Test
    void shouldAskForNoBookingWhereCellCallOrClientDoesNotKnowOrWantThem() {
        final ClientWorld old = ClientWorld.booking(2);
        old.peers.featureLevel = 1;
        old.protocol.onSessionLost(old.now);
        old.connect().welcome(2);
        final ClientWorld unwilling =
                new ClientWorld(ClientSettings.defaults().withBookings(false));
        unwilling.peers.featureLevel = 2;
        unwilling.connect().welcome(2);
        for (final ClientWorld any : List.of(old, unwilling)) {
            any.invoke("a");
            any.invoke("b");
            assertEquals(List.of("invoke 0/1 flags=1", "invoke 1/1 flags=1"), any.said());
        }
        for (int i = 0; i < 2; i++) {
            world.request.reset().functionId(ClientWorld.FUNCTION).mayBook(false);
            world.protocol.invoke(world.now, world.request, "a");
        }
        assertEquals(List.of("invoke 0/1 flags=1", "invoke 1/1 flags=1"), world.said());
    }

    @Test
    void shouldTakeAPlacementThatIsNoBookingAsEver() {
        world.ask("a");
        world.placed(1, 1, 100);
        assertEquals(List.of("run 1/1 token=100" + TO + "a"), out.take());
        world.result(1, 1, 100, RunEnd.COMPLETED, "done");
        assertEquals(List.of("ack token=100"), out.take());
        world.invoke("b");
        assertEquals(List.of("invoke 2/1 flags=9"), world.said());
    }

    @Test
    void shouldUseTheBookingUsedLast() {
        world.ask("a");
        world.invoke("b");
        world.booked(1, 1, 100);
        world.booked(2, 1, 101);
        world.result(2, 1, 101, RunEnd.COMPLETED, "");
        world.result(1, 1, 100, RunEnd.COMPLETED, "");
        out.take();
        for (int run = 2; run < 5; run++) {
            world.invoke("c");
            assertEquals(List.of("run 1/" + run + " token=100" + TO + "c"), out.take());
            world.result(1, run, 100, RunEnd.COMPLETED, "");
        }
    }

    @Test
    void shouldAskTheBalancerWhetherALongerPayloadMayRun() {
        world.book();
        world.invoke("longer than any before");
        assertEquals(List.of("invoke 2/1 flags=1"), world.said(), "it may recall the idle one");
        world.invoke("b");
        world.result(1, 2, 100, RunEnd.COMPLETED, "");
        assertEquals(
                List.of("run 1/2 token=100" + TO + "b"), out.take(), "it is not for the first");
        world.rejected(2, 1, 0, RejectReason.PAYLOAD_TOO_LARGE);
        assertEquals(EndReason.PAYLOAD_TOO_LARGE, out.ends.get(1).reason());
    }

    @Test
    void shouldUseBookingsForCallsThatPreferTheSameZone() {
        world.book();
        for (int i = 0; i < 2; i++) {
            world.request.reset().functionId(ClientWorld.FUNCTION).zone(3);
            world.protocol.invoke(world.now, world.request, "z");
        }
        assertEquals(List.of("invoke 2/1 flags=1", "invoke 3/1 flags=1"), world.said());
    }

    @Test
    void shouldBookForAnotherZoneWhenTheFormerIsNotAskedForAnyMore() {
        world.invoke("a");
        world.placed(0, 1, 99);
        world.result(0, 1, 99, RunEnd.COMPLETED, "");
        world.pass(1_100);
        out.take();

        for (int i = 0; i < 2; i++) {
            world.request.reset().functionId(ClientWorld.FUNCTION).zone(3);
            world.protocol.invoke(world.now, world.request, "z");
        }

        assertEquals(List.of("invoke 1/1 flags=1", "invoke 2/1 flags=9"), world.said());
    }

    @Test
    void shouldRunALongerPayloadUnderABookingOnceTheBalancerHasQueuedIt() {
        world.book();
        world.invoke("b");
        world.invoke("longer than any before");
        world.result(1, 2, 100, RunEnd.COMPLETED, "");
        out.take();

        world.waitingAtLimit(2);

        assertEquals(List.of("run 1/3 token=100" + TO + "longer than any before"), out.take());
    }

    // ---- who waits

    @Test
    void shouldSoonKeepOneRequestWhereTheBalancerSaysThatAllWaitForALimit() {
        world.book();
        world.invoke("runs");
        for (int slot = 2; slot <= 3; slot++) {
            world.invoke("b");
            world.waitingAtLimit(slot);
        }
        for (int run = 2; run <= 3; run++) {
            world.result(1, run, 100, RunEnd.COMPLETED, "");
            world.invoke("c");
        }
        out.take();

        world.pass(60);
        world.invoke("d");

        assertEquals(List.of("cancel 2/1"), out.take());
    }

    @Test
    void shouldStarveNoFunctionBehindACallThatMoreUrgentOnesOvertake() {
        final ClientWorld small = withItsOneSlotBooked();
        invoke(small, "patient", 2);
        small.request.reset().functionId(ClientWorld.FUNCTION + 1).payloadLength(1);
        small.protocol.invoke(small.now, small.request, "other");
        small.now += BookedRuns.OVERTAKEN_NS + 1;
        invoke(small, "urgent", 0);
        small.out.take();

        small.result(0, 1, 100, RunEnd.COMPLETED, "");

        assertEquals(1, small.invokes(), "request slots go first come, first served");
    }

    @Test
    void shouldStarveNoFunctionWhereBusyBookingsHaveAllRequestSlots() {
        final ClientWorld small = withItsOneSlotBooked();
        small.request.reset().functionId(ClientWorld.FUNCTION + 1).payloadLength(1);
        small.protocol.invoke(small.now, small.request, "other");
        small.invoke("c");
        small.now += BookedRuns.OVERTAKEN_NS + 1;
        small.invoke("d");
        small.out.take();

        small.result(0, 1, 100, RunEnd.COMPLETED, "");
        assertEquals(List.of("run 0/2 token=100" + TO + "c"), small.out.take());
        small.result(0, 2, 100, RunEnd.COMPLETED, "");
        assertEquals(List.of("invoke 0/3 flags=1"), small.said());
    }

    @Test
    void shouldServeWhoWaitsByPriorityThenFirstComeThoughTheBalancerHasTheirRequests() {
        world.book();
        world.invoke("runs");
        invoke("late", 1);
        invoke("later", 1);
        invoke("first", 0);
        out.take();
        final List<String> order = new ArrayList<>();
        for (int run = 2; run <= 5; run++) {
            world.result(1, run, 100, RunEnd.COMPLETED, "");
            out.take().stream()
                    .filter(line -> line.startsWith("run"))
                    .forEach(line -> order.add(line.substring(line.lastIndexOf('=') + 1)));
        }
        assertEquals(List.of("first", "late", "later"), order);
        assertEquals(4, out.ends.size());
    }

    @Test
    void shouldAskForACallThatIsMoreUrgentThanTheOpenRequest() {
        for (final int priority : new int[] {2, 0}) {
            final ClientWorld any = ClientWorld.booking(4);
            any.book();
            any.invoke("runs");
            invoke(any, "patient", 2);
            any.result(1, 2, 100, RunEnd.COMPLETED, "");
            any.out.take();
            invoke(any, "next", priority);
            final int invokes = priority == 0 ? 1 : 0;
            assertEquals(invokes, any.said().size(), "the open request has priority 2");
        }
    }

    @Test
    void shouldGiveThePlacementOfACallThatRunsElsewhereToWhoWaits() {
        world.book();
        world.invoke("runs");
        world.invoke("b");
        world.result(1, 2, 100, RunEnd.COMPLETED, "");
        out.take();
        world.invoke("c");
        assertEquals(List.of(), out.take(), "a request is open for it");
        world.booked(2, 1, 101);
        assertEquals(List.of("run 2/1 token=101" + TO + "c"), out.take());
        world.result(2, 1, 101, RunEnd.COMPLETED, "");
        world.result(1, 3, 100, RunEnd.COMPLETED, "");
        assertEquals(3, out.ends.size());
    }

    @Test
    void shouldAskForACallThatWaitsWhenTheRequestOnWhichItReliedIsRejected() {
        world.book();
        world.invoke("runs");
        world.invoke("b");
        world.result(1, 2, 100, RunEnd.COMPLETED, "");
        world.invoke("c");
        out.take();
        world.rejected(2, 1, 100 * MS, RejectReason.QUEUE_FULL);
        assertEquals(List.of("invoke 3/1 flags=9"), world.said());
        assertEquals(1, out.ends.size(), "nobody is told of it");
    }

    @Test
    void shouldSendACallThatMustNotWaitToTheBalancerAtOnce() {
        world.book();
        world.invoke("runs");
        world.invoke("b");
        world.result(1, 2, 100, RunEnd.COMPLETED, "");
        out.take();
        world.request.reset().functionId(ClientWorld.FUNCTION).mayWait(false);
        world.protocol.invoke(world.now, world.request, "c");
        assertEquals(List.of("invoke 3/1 flags=8"), world.said());
    }

    @Test
    void shouldAskForOneMoreAtATimeWhereMoreCallThanThereAreSlots() {
        final ClientWorld full = ClientWorld.booking(64);
        full.invoke("a cold one");
        full.placed(0, 1, 99);
        full.result(0, 1, 99, RunEnd.COMPLETED, "");
        for (int slot = 1; slot <= 16; slot++) {
            full.invoke("c");
            if (slot <= 8) {
                full.booked(slot, 1, 100 + slot);
            } else {
                full.waiting(slot, 1);
            }
        }
        full.out.take();
        full.out.ends.clear();
        final List<String> others = new ArrayList<>();
        int calls = 0;
        for (int run = 1; run < 500; run++) {
            for (int slot = 1; slot <= 8; slot++) {
                full.result(slot, run, 100 + slot, RunEnd.COMPLETED, "");
                full.invoke("c");
                calls++;
            }
            full.pass(10);
            for (final String line : full.said()) {
                if (line.startsWith("cancel")) {
                    full.ended(
                            Integer.parseInt(line.split("[ /]")[1]),
                            1,
                            0,
                            InvocationState.CANCELLED);
                }
                if (!line.startsWith("run") && !line.startsWith("resync")) {
                    others.add(line);
                }
            }
        }
        assertEquals(calls, full.out.ends.size());
        final List<String> tooMany = new ArrayList<>();
        for (int slot = 9; slot <= 15; slot++) {
            tooMany.add("cancel " + slot + "/1");
        }
        assertEquals(tooMany, others, "after a second; then there is nothing to be said");

        full.booked(16, 1, 200);
        assertEquals(1, full.invokes(), "another slot: one more is asked for");
        full.booked(17, 1, 201);
        assertEquals(6, full.invokes(), "at once: there may be room for all that wait");
    }

    @Test
    void shouldAskAgainWhereTheCallThatWasToAskForAllOthersIsGone() {
        world.book();
        world.invoke("runs");
        world.invoke("b");
        world.waiting(2, 1);
        world.result(1, 2, 100, RunEnd.COMPLETED, "");
        final long first = world.invoke("first");
        world.pass(1_100);
        world.invoke("second");
        world.peers.onHoldCalls(world.now, world.term, 2_000 * MS, RejectReason.DISK_LOW, 1);
        world.rejected(2, 1, 0, RejectReason.DEADLINE);
        out.take();
        world.protocol.cancel(world.now, first);
        world.pass(1_900);
        assertEquals(0, world.invokes());
        world.pass(200);
        assertEquals(1, world.invokes());
    }

    @Test
    void shouldGiveUpARequestThatNoCallNeeds() {
        world.book();
        world.invoke("runs");
        world.invoke("b");
        world.result(1, 2, 100, RunEnd.COMPLETED, "");
        world.result(1, 3, 100, RunEnd.COMPLETED, "");
        out.take();
        world.waiting(2, 1);
        world.pass(900);
        assertEquals(List.of(), out.take());
        world.pass(200);
        assertEquals(List.of("cancel 2/1"), out.take());
    }

    @Test
    void shouldSendNothingMoreToAWorkerThatDoesNotEndAnIdleBooking() {
        world.book();
        world.pass(1_000);
        world.booked(1, 1, 100);
        assertEquals(List.of(), out.take());
        world.pass(2_600);
        out.take();

        world.booked(1, 1, 100);
        world.invoke("b");

        assertEquals(List.of("cancel 1/1", "invoke 2/1 flags=1"), world.said());
    }

    @Test
    void shouldReturnABookingThatNoCallHasUsed() {
        world.book();
        world.invoke("runs");
        world.invoke("b");
        world.result(1, 2, 100, RunEnd.COMPLETED, "");
        world.result(1, 3, 100, RunEnd.COMPLETED, "");
        world.booked(2, 1, 101);
        out.take();
        world.pass(1_100);
        assertEquals(List.of("cancel 2/1"), out.take());
        assertEquals(2, out.ends.size());
    }

    @Test
    void shouldReleaseAPlacementForOneRunWhoseCallRanElsewhere() {
        world.book();
        world.invoke("runs");
        world.invoke("b");
        world.result(1, 2, 100, RunEnd.COMPLETED, "");
        world.invoke("c");
        out.take();
        world.placed(2, 1, 101);
        assertEquals(
                List.of("cancel 2/1", "invoke 3/1 flags=9", "release 2/1 token=101"),
                world.said().stream().sorted().toList());
    }

    @Test
    void shouldMakeRoomForAnotherFunctionWhereBookingsHaveAllRequestSlots() {
        final ClientWorld small = ClientWorld.booking(2);
        small.invoke("a");
        small.invoke("b");
        small.placed(0, 1, 99);
        small.booked(1, 1, 100);
        small.result(0, 1, 99, RunEnd.COMPLETED, "");
        small.invoke("c");
        small.booked(0, 2, 101);
        small.result(1, 1, 100, RunEnd.COMPLETED, "");
        small.now += MS;
        small.result(0, 1, 101, RunEnd.COMPLETED, "");
        small.out.take();
        small.request.reset().functionId(ClientWorld.FUNCTION + 1).payloadLength(1);
        small.protocol.invoke(small.now, small.request, "d");
        assertEquals(
                List.of("invoke 1/2 flags=1"),
                small.said(),
                "the one idle for longest; without previousEnded the balancer ends it");
        small.invoke("e");
        assertEquals(List.of("run 0/2 token=101" + TO + "e"), small.out.take());
    }

    @Test
    void shouldSendNextToNothingToTheBalancerWhereNothingGoesWrong() {
        final BookingCell cell = new BookingCell(1, 4, 16);
        cell.calmDown();
        for (int i = 0; i < 10_000; i++) {
            cell.call(5_000 * MS, false, true);
            cell.pass(MS);
        }
        cell.settle(5_000 * MS);
        cell.checkAtRest();
        assertTrue(cell.messages < 100, cell.messages + " messages for 10,000 calls");
    }

    private void invoke(final String payload, final int priority) {
        invoke(world, payload, priority);
    }

    private static void invoke(final ClientWorld world, final String payload, final int priority) {
        world.request.reset().functionId(ClientWorld.FUNCTION).priority(priority);
        world.protocol.invoke(world.now, world.request, payload);
    }

    private static ClientWorld withItsOneSlotBooked() {
        final ClientWorld small = ClientWorld.booking(1);
        small.invoke("a");
        small.invoke("b");
        small.placed(0, 1, 99);
        small.result(0, 1, 99, RunEnd.COMPLETED, "");
        small.booked(0, 2, 100);
        return small;
    }
}
