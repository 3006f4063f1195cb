package io.berth.client.protocol;

import static io.berth.client.protocol.ClientWorld.FUNCTION;
import static io.berth.client.protocol.ClientWorld.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.schemas.payload.RunEnd;
import io.berth.schemas.protocol.RejectReason;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * How a client uses the load of workers, and how it holds calls that wait for CPU (rules 56 and
 * 57).
 */
class BookingLoadTest {
    private final ClientWorld world = ClientWorld.booking(16);

    /**
     * Books so many slots from request slot 1 on, with tokens from 100, on workers 0 and 1 in turn.
     */
    private void bookOnTwoWorkers(final int bookings) {
        world.ask("a");
        for (int i = 1; i < bookings; i++) {
            world.invoke("b");
        }
        for (int i = 0; i < bookings; i++) {
            world.workerId = i % 2;
            world.booked(1 + i, 1, 100 + i);
        }
    }

    private void result(final int booking, final int available, final int demand) {
        world.peers.cpuShare = 1_000;
        world.peers.availableCpu = available;
        world.peers.cpuDemand = demand;
        world.result(1 + booking, 1, 100 + booking, RunEnd.COMPLETED, "");
        world.out.take();
    }

    private int bookingOfNextCall() {
        world.invoke("c");
        return Integer.parseInt(world.out.take().get(0).split("[ /]")[1]) - 1;
    }

    private void callWithoutMayWait() {
        world.request
                .reset()
                .functionId(FUNCTION)
                .payloadLength(1)
                .mayWait(false)
                .deadlineNs(10_000 * MS);
        world.protocol.invoke(world.now, world.request, "x");
    }

    @Test
    void shouldKeepToTheLastUsedBookingWhileItsWorkerHasAFreeCore() {
        bookOnTwoWorkers(2);
        result(0, 8_000, 0);
        result(1, 2_000, 1_000);

        assertEquals(1, bookingOfNextCall());
    }

    @Test
    void shouldAvoidTheBookingOnAnOverloadedWorker() {
        bookOnTwoWorkers(2);
        result(0, 1_000, 0);
        result(1, 300, 0);

        assertEquals(0, bookingOfNextCall());
    }

    @Test
    void shouldCountItsOwnRunsSoThatABurstSpreads() {
        bookOnTwoWorkers(4);
        for (final int booking : new int[] {0, 2, 1, 3}) {
            result(booking, 1_000, 0);
        }

        assertEquals(List.of(3, 2), List.of(bookingOfNextCall(), bookingOfNextCall()));
    }

    @Test
    void shouldKeepOneRequestForEachWaitingCallHoweverManyCallsPass() {
        world.book();
        world.peers.featureLevel = 3;
        world.invoke("b");
        world.invoke("c"); // Its placement names the raised level.

        world.booked(2, 1, 101);
        world.out.take();

        for (int i = 0; i < 3; i++) {
            callWithoutMayWait();
        }
        assertEquals(
                List.of("invoke 3/1 flags=40", "invoke 4/1 flags=40", "invoke 5/1 flags=40"),
                world.said());
        for (int run = 2; run < 100; run++) {
            world.now += 25 * MS;
            world.result(1, run, 100, RunEnd.COMPLETED, "");
            callWithoutMayWait();
            assertEquals(0, world.invokes());
        }

        callWithoutMayWait();
        assertEquals(1, world.invokes(), "a fourth call must be counted against the limits");
    }

    @Test
    void shouldCancelCoveringRequestsSoonAfterTheBurst() {
        world.peers.featureLevel = 3;
        world.connect().welcome(16);
        world.invoke("cold");
        world.invoke("hot");
        world.booked(1, 1, 100);
        callWithoutMayWait();
        world.waiting(2, 1);
        world.result(1, 1, 100, RunEnd.COMPLETED, "");
        world.out.take();

        world.protocol.poll(world.now + 2 * BookedRuns.COVER_NS);

        assertEquals(
                1, world.out.take().stream().filter(line -> line.startsWith("cancel 2/1")).count());
    }

    @Test
    void shouldGiveAHeldCallARequestOfItsOwnWhenItsCoverIsRejected() {
        world.peers.featureLevel = 3;
        world.connect().welcome(16);
        world.invoke("cold");
        world.invoke("hot");
        world.booked(1, 1, 100);
        callWithoutMayWait();
        world.result(1, 1, 100, RunEnd.COMPLETED, "");
        world.out.take();
        callWithoutMayWait();
        assertEquals(0, world.invokes());

        world.rejected(2, 1, 50 * MS, RejectReason.FUNCTION_CONCURRENCY);

        assertEquals(1, world.invokes());
    }

    @Test
    void shouldAskForEachCallWithoutMayWaitBelowLevel3() {
        world.book();
        world.invoke("runs");
        callWithoutMayWait();
        world.result(1, 2, 100, RunEnd.COMPLETED, "");
        world.out.take();

        callWithoutMayWait();

        assertEquals(List.of("invoke 3/1 flags=8"), world.said());
    }
}
