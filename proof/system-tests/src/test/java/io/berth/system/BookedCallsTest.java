package io.berth.system;

import static io.berth.system.TestCluster.TENANT;
import static io.berth.system.TestCluster.threeNodes;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.BerthClient;
import io.berth.client.CellStatus;
import io.berth.client.InvocationFuture;
import io.berth.client.InvokeOptions;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client with bookings on a real cluster. */
@Tag("long")
@Timeout(180)
class BookedCallsTest {
    private static final int CALLS = 1_000;
    private static final int CALLERS = 8;

    /** Of a first call, and a few for each caller. */
    private static final long MAX_PLACEMENTS = 5 * CALLERS;

    private static final byte[] NO_TIME = "0".getBytes(StandardCharsets.US_ASCII);

    @Test
    void shouldMakeThousandsOfCallsWithAFewPlacements() throws Exception {
        try (TestCluster cluster = TestCluster.of(threeNodes());
                BerthClient client = cluster.newBookingClient()) {
            cluster.createFunction("brief", Duration.ofSeconds(5));
            final CellStatus before = cluster.status();

            call(client, CALLS).get(1, TimeUnit.MINUTES);
            final List<CompletableFuture<Void>> callers = new ArrayList<>();
            for (int i = 0; i < CALLERS; i++) {
                callers.add(call(client, CALLS / CALLERS));
            }
            for (final CompletableFuture<Void> caller : callers) {
                caller.get(1, TimeUnit.MINUTES);
            }

            final CellStatus after = cluster.status();
            final long placements = placements(after) - placements(before);
            assertTrue(
                    placements <= MAX_PLACEMENTS,
                    () -> placements + " placements for " + 2 * CALLS + " calls: " + after);
            cluster.awaitNothingHeld();
            cluster.assertSound();
        }
    }

    /** So many calls, one after the other. */
    private static CompletableFuture<Void> call(final BerthClient client, final int calls) {
        final InvocationFuture call =
                client.invoke(
                        TENANT + "/brief",
                        NO_TIME,
                        InvokeOptions.defaults().withDeadline(Duration.ofSeconds(20)));
        return call.thenCompose(
                result -> {
                    assertTrue(result.isOk(), result::message);
                    return calls == 1
                            ? CompletableFuture.completedFuture(null)
                            : call(client, calls - 1);
                });
    }

    private static long placements(final CellStatus status) {
        return status.warmPlacements()
                + status.coldPlacements()
                + status.queuedPlacements()
                - status.bookings().laterRuns();
    }
}
