package io.berth.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.BerthClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A {@link BerthClient} sends, receives and runs callbacks on one thread. */
@Tag("long")
@Tag("waiting")
@Timeout(180)
class BerthClientThreadTest {
    private static final Duration DEADLINE = Duration.ofSeconds(20);

    /** Streams that say nothing for 5 s are taken for dead. */
    private static final Duration TOO_LONG = Duration.ofSeconds(7);

    @Test
    void shouldServeCallsAfterACallbackThatTookTooLongOrInterruptedItsThread() throws Exception {
        try (Fleet fleet = Fleet.start(1)) {
            fleet.createFunction("brief", Duration.ofSeconds(5));
            call(fleet).get(1, TimeUnit.MINUTES);

            call(fleet).thenRun(BerthClientThreadTest::holdUp).get(1, TimeUnit.MINUTES);
            assertTrue(call(fleet).get(1, TimeUnit.MINUTES));

            call(fleet).thenRun(() -> Thread.currentThread().interrupt()).get(1, TimeUnit.MINUTES);
            assertTrue(call(fleet).get(1, TimeUnit.MINUTES));
            fleet.assertSound();
        }
    }

    @Test
    void shouldLeaveNothingInTheCellWhenAClientCloses() throws Exception {
        try (Fleet fleet = Fleet.start(1)) {
            fleet.createFunction("brief", Duration.ofSeconds(5));
            call(fleet).get(1, TimeUnit.MINUTES);
            final int clients = fleet.status().clients();
            try (BerthClient other = BerthClient.connect(fleet.cluster.ingress())) {
                other.invoke(Fleet.TENANT + "/brief", new byte[] {'1'}).get(1, TimeUnit.MINUTES);
                assertEquals(clients + 1, fleet.status().clients());
            }
            // Without its goodbye the cell would know it for 20 s.
            Fleet.await(
                    Duration.ofSeconds(5),
                    "the client to be forgotten",
                    () -> fleet.status().clients() == clients);
        }
    }

    private static CompletableFuture<Boolean> call(final Fleet fleet) {
        return fleet.invoke("brief", Duration.ofMillis(10), DEADLINE)
                .thenApply(result -> result.isOk());
    }

    private static void holdUp() {
        final long startNs = System.nanoTime();
        Fleet.await(
                TOO_LONG.multipliedBy(2),
                "the end of a long callback",
                () -> System.nanoTime() - startNs > TOO_LONG.toNanos());
    }
}
