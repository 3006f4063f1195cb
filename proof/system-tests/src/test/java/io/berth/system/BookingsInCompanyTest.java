package io.berth.system;

import static io.berth.system.TestCluster.TENANT;
import static io.berth.system.TestCluster.eventually;
import static io.berth.system.TestCluster.productionNodes;
import static io.berth.system.TestCluster.threeNodes;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.BerthClient;
import io.berth.client.InvokeOptions;
import io.berth.ops.local.Signal;
import io.berth.testing.Eventually;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Bookings on a real cluster, beside another client and without a leader. */
@Tag("long")
@Timeout(180)
class BookingsInCompanyTest {
    private static final Duration DEADLINE = Duration.ofSeconds(20);
    private static final byte[] NO_TIME = "0".getBytes(StandardCharsets.US_ASCII);

    private final AtomicBoolean isOver = new AtomicBoolean();

    @Test
    void shouldTakeTurnsForTheOnlySlot() throws Exception {
        try (TestCluster cluster = TestCluster.of(threeNodes());
                BerthClient one = cluster.newBookingClient();
                BerthClient other = cluster.newBookingClient()) {
            cluster.createFunction("single", Duration.ofSeconds(5), 1);
            final AtomicLong ofOne = new AtomicLong();
            final AtomicLong ofOther = new AtomicLong();
            final CompletableFuture<Void> first = call(one, "single", ofOne);
            eventually("calls of the first client", () -> ofOne.get() > 100);
            final CompletableFuture<Void> second = call(other, "single", ofOther);

            for (int turn = 0; turn < 10; turn++) {
                final long before = ofOne.get();
                final long otherBefore = ofOther.get();
                Eventually.await(
                        DEADLINE,
                        () -> "calls of both clients",
                        () -> ofOne.get() > before && ofOther.get() > otherBefore);
            }
            isOver.set(true);
            first.get(1, TimeUnit.MINUTES);
            second.get(1, TimeUnit.MINUTES);
            cluster.awaitNothingHeld();
            cluster.assertSound();
        }
    }

    @Test
    void shouldGoOnWhileThereIsNoLeader() throws Exception {
        try (TestCluster cluster = TestCluster.of(productionNodes());
                BerthClient client = cluster.newBookingClient()) {
            cluster.createFunction("hot", Duration.ofSeconds(5));
            final AtomicLong results = new AtomicLong();
            final CompletableFuture<Void> calls = call(client, "hot", results);
            eventually("calls", () -> results.get() > 1_000);

            final int leader = cluster.local().awaitLeader(DEADLINE);
            cluster.node(leader).signal(Signal.KILL);
            final long before = results.get();
            cluster.awaitLeaderOtherThan(leader);
            final long meanwhile = results.get() - before;

            isOver.set(true);
            calls.get(1, TimeUnit.MINUTES);
            assertTrue(meanwhile > 100, () -> meanwhile + " calls without a leader");
            cluster.restartNode(leader);
            cluster.awaitNothingHeld();
            cluster.assertSound();
        }
    }

    /** One call after the other until it is over. */
    private CompletableFuture<Void> call(
            final BerthClient client, final String function, final AtomicLong results) {
        return client.invoke(
                        TENANT + "/" + function,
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
