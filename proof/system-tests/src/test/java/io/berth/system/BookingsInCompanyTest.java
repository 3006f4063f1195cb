package io.berth.system;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.BerthClient;
import io.berth.client.InvokeClientContext;
import io.berth.client.InvokeOptions;
import io.berth.ops.local.Signal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Bookings on a real cell, beside another client and without a leader. */
@Tag("long")
@Timeout(180)
class BookingsInCompanyTest {
    private static final Duration DEADLINE = Duration.ofSeconds(20);
    private static final byte[] NO_TIME = "0".getBytes(StandardCharsets.US_ASCII);

    private final AtomicBoolean isOver = new AtomicBoolean();

    @Test
    void shouldTakeTurnsForTheOnlySlot() throws Exception {
        try (Fleet fleet = Fleet.start(1);
                BerthClient one = booker(fleet);
                BerthClient other = booker(fleet)) {
            fleet.createFunction("single", Duration.ofSeconds(5), 1);
            final AtomicLong ofOne = new AtomicLong();
            final AtomicLong ofOther = new AtomicLong();
            final CompletableFuture<Void> first = call(one, "single", ofOne);
            Fleet.await(DEADLINE, "calls of the first client", () -> ofOne.get() > 100);
            final CompletableFuture<Void> second = call(other, "single", ofOther);

            for (int turn = 0; turn < 10; turn++) {
                final long before = ofOne.get();
                final long otherBefore = ofOther.get();
                Fleet.await(
                        DEADLINE,
                        "calls of both clients",
                        () -> ofOne.get() > before && ofOther.get() > otherBefore);
            }
            isOver.set(true);
            first.get(1, TimeUnit.MINUTES);
            second.get(1, TimeUnit.MINUTES);
            fleet.awaitNothingHeld(DEADLINE);
            fleet.assertSound();
        }
    }

    @Test
    void shouldGoOnWhileThereIsNoLeader() throws Exception {
        try (Fleet fleet = Fleet.start(1);
                BerthClient client = booker(fleet)) {
            fleet.createFunction("hot", Duration.ofSeconds(5));
            final AtomicLong results = new AtomicLong();
            final CompletableFuture<Void> calls = call(client, "hot", results);
            Fleet.await(DEADLINE, "calls", () -> results.get() > 1_000);

            final int leader = fleet.cluster.awaitLeader(DEADLINE);
            fleet.cluster.node(leader).signal(Signal.KILL);
            final long before = results.get();
            fleet.awaitLeaderOtherThan(leader);
            final long meanwhile = results.get() - before;

            isOver.set(true);
            calls.get(1, TimeUnit.MINUTES);
            assertTrue(meanwhile > 100, () -> meanwhile + " calls without a leader");
            fleet.restartNode(leader);
            fleet.awaitNothingHeld(DEADLINE);
            fleet.assertSound();
        }
    }

    private static BerthClient booker(final Fleet fleet) {
        return BerthClient.connect(
                new InvokeClientContext().ingressEndpoints(fleet.cluster.ingress()).bookings(true));
    }

    /** One call after the other until it is over. */
    private CompletableFuture<Void> call(
            final BerthClient client, final String function, final AtomicLong results) {
        return client.invoke(
                        Fleet.TENANT + "/" + function,
                        NO_TIME,
                        InvokeOptions.defaults().withDeadline(DEADLINE))
                .thenCompose(
                        result -> {
                            assertTrue(result.isOk(), result::message);
                            results.incrementAndGet();
                            return isOver.get()
                                    ? CompletableFuture.completedFuture(null)
                                    : call(client, function, results);
                        });
    }
}
