package io.berth.front.lookup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.berth.client.protocol.LeaderContact;
import io.berth.front.http.LambdaError;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LookupsTest {
    private static final long MS = 1_000_000;
    private static final String WAITS = "waits";
    private static final String REFUSED = "refused";

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private long nowMs;
    private long heardMs;
    private long generation = 1;
    private long outageMs = 300_000;
    private boolean hasLeader = true;
    private Supplier<String> stored = () -> "old";
    private int reads;
    private final LeaderWatch leader =
            new LeaderWatch(
                    () -> new LeaderContact(heardMs * MS, generation, outageMs * MS),
                    () -> nowMs * MS);
    private final Lookups<String, String> lookups =
            new Lookups<>(
                    "hosts",
                    key -> "shop",
                    this::read,
                    leader,
                    any -> tasks::add,
                    any -> tasks::add);

    private String read(final String key) {
        reads++;
        return hasLeader ? stored.get() : refuse();
    }

    private static String refuse() {
        throw LambdaError.service(REFUSED);
    }

    private void pass(final long durationMs) {
        for (long i = 0; i < durationMs; i += 250) {
            nowMs += 250;
            heardMs = hasLeader ? nowMs : heardMs;
            lookups.refresh();
        }
    }

    private void change(final Supplier<String> value) {
        stored = value;
        generation++;
    }

    private String atOnce() {
        return lookups.find("web").getNow(WAITS);
    }

    private String afterLookup(final String key) {
        final CompletableFuture<String> answer = lookups.find(key);
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
        return answer.exceptionally(Throwable::getMessage).getNow(WAITS);
    }

    @BeforeEach
    void callOnce() {
        afterLookup("web");
    }

    @Test
    void shouldNeitherWaitNorReadWhileNothingChanges() {
        pass(600_000);

        assertEquals("old", atOnce());
        assertEquals(1, reads + tasks.size());
    }

    @Test
    void shouldFollowAChangeWithoutACallAndServeItUntilThePolicyEnds() {
        change(() -> "new");
        pass(60_000);
        hasLeader = false;

        pass(outageMs - 250);
        assertEquals("new", atOnce());
        assertEquals(2, reads + tasks.size());
        pass(1_000);
        assertEquals(REFUSED, afterLookup("web"));
    }

    @Test
    void shouldServeAnOutdatedValueForLessThanASecondEvenInAnOutage() {
        pass(60_000);
        change(() -> null);
        hasLeader = false;

        assertEquals("old", atOnce());
        pass(750);
        assertEquals(REFUSED, afterLookup("web"));
    }

    @Test
    void shouldNotReviveWhatItHasSeenDeleted() {
        change(() -> null);
        pass(250);
        hasLeader = false;
        pass(60_000);

        assertNull(atOnce());
    }

    @Test
    void shouldNotServeWhatItHasChangedItselfIfTheLeaderNeverReportsThat() {
        lookups.forget(key -> true);
        hasLeader = false;

        assertEquals(REFUSED, afterLookup("web"));
    }

    @Test
    void shouldReadAgainIfAChangeOvertakesALookup() {
        change(
                () -> {
                    change(() -> "newest");
                    return "new";
                });
        pass(500);

        assertEquals("newest", atOnce());
    }

    @Test
    void shouldBackOffWhileARefreshFails() {
        change(LookupsTest::refuse);
        pass(60_000);
        assertEquals(1 + 8, reads);

        stored = () -> "new";
        pass(5_000);
        assertEquals("new", atOnce());
    }

    @Test
    void shouldGiveTheCauseForAnyNumberOfUnknownKeysInAnOutage() {
        hasLeader = false;
        pass(5_000);

        for (int i = 0; i < 2 * MissBudget.BURST; i++) {
            assertEquals(REFUSED, afterLookup("other" + i));
        }
    }

    @Test
    void shouldWaitForTheClusterIfThePolicyIsOff() {
        outageMs = 0;
        hasLeader = false;
        pass(10_000);

        assertEquals(1, reads);
        assertEquals(WAITS, atOnce());
        assertFalse(leader.isAway());
    }
}
