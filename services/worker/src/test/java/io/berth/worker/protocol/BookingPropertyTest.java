package io.berth.worker.protocol;

import static io.berth.worker.protocol.WorkerFixture.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.schemas.payload.RefuseReason;
import io.berth.schemas.protocol.WorkerEventKind;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Whatever comes in whatever order: a run under a booking begins at most once and never after it
 * was refused, and each booking has one last word, which is true and never comes during a run.
 */
class BookingPropertyTest {
    private static final int STEPS = 3_000;
    private static final int SLOTS = 3;

    private record Run(long token, long number) {}

    private final WorkerFixture worker =
            WorkerFixture.registered(
                    WorkerSettings.defaults("w", "127.0.0.1:4000", 1, 1_024, 10)
                            .with(s -> s.batchWindowNs = 0));
    private final long[] sandboxes = new long[SLOTS];
    private final long[] tokens = new long[SLOTS];
    private final long[] tokensBefore = new long[SLOTS];

    private final Map<Long, Long> lastBegun = new HashMap<>();
    private final Map<Long, Long> running = new HashMap<>();
    private final Map<Long, WorkerEventKind> lastWords = new HashMap<>();
    private final Set<Run> refusedForGood = new HashSet<>();
    private long ids;
    private int begunSeen;
    private int eventsSeen;
    private int repliesSeen;
    private long lastEvent;

    /** 50 seeds, or the one in -Dberth.seed. */
    static LongStream seeds() {
        final Long given = Long.getLong("berth.seed");
        return given == null ? LongStream.rangeClosed(1, 50) : LongStream.of(given);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldKeepThePromisesOfBookings(final long seed) {
        final Random random = new Random(seed);
        for (int i = 0; i < STEPS; i++) {
            final int slot = random.nextInt(SLOTS);
            if (sandboxes[slot] == 0) {
                sandboxes[slot] = ++ids;
                worker.sandbox(ids);
            }
            if (tokens[slot] == 0 || lastWords.containsKey(tokens[slot])) {
                tokensBefore[slot] = tokens[slot];
                tokens[slot] = ++ids;
            }
            step(random, slot);
            worker.poll();
            look();
            worker.ackAll();
            look();
        }
        assertTrue(lastBegun.size() > 50, "the walk must go somewhere: " + lastBegun.size());
        settle();
    }

    private void step(final Random random, final int slot) {
        final long sandboxId = sandboxes[slot];
        final long token = tokens[slot];
        final long last = lastBegun.getOrDefault(token, 0L);
        switch (random.nextInt(40)) {
            case 0 -> worker.run(sandboxId, token, last);
            case 1 -> worker.run(sandboxId, token, last + 1 + random.nextInt(4));
            case 2 -> worker.run(sandboxId, token, Math.max(1, last - random.nextInt(3)));
            case 3 -> worker.run(sandboxId, tokensBefore[slot], 1 + random.nextInt(20));
            case 4, 5 -> worker.commandRecall(sandboxId, token, random.nextInt(10));
            case 6, 7 -> worker.commandKeep(sandboxId, token);
            case 8 -> rarely(random, () -> worker.commandRevoke(sandboxId, token));
            case 9 -> rarely(random, () -> worker.commandCancel(sandboxId, token));
            case 10 -> stopped(slot);
            case 11 ->
                    rarely(
                            random,
                            () -> {
                                worker.nowNs += WorkerFixture.LEASE_NS;
                                worker.run(sandboxId, token, last + 1);
                            });
            case 12, 13, 14, 15 -> worker.nowNs += random.nextInt(400) * MS;
            case 16, 17, 18, 19, 20, 21, 22 -> worker.run(sandboxId, token, last + 1);
            case 23, 24, 25, 26 -> worker.nowNs += random.nextInt(4) * MS;
            default -> end(random.nextBoolean(), sandboxId);
        }
    }

    private static void rarely(final Random random, final Runnable action) {
        if (random.nextInt(5) == 0) {
            action.run();
        }
    }

    private void end(final boolean returned, final long sandboxId) {
        final Long token = running.remove(sandboxId);
        if (token != null) {
            worker.protocol.onRunEnded(worker.nowNs, sandboxId, 0, token, returned, null);
        }
    }

    private void stopped(final int slot) {
        running.remove(sandboxes[slot]);
        worker.protocol.onSandboxStopped(worker.nowNs, sandboxes[slot]);
        sandboxes[slot] = 0;
        tokens[slot] = 0;
    }

    /** What runs ends, no other comes, and a leader answers: nothing may stay held. */
    private void settle() {
        for (final long sandboxId : sandboxes) {
            end(true, sandboxId);
        }
        for (int i = 0; i < 30; i++) {
            worker.after(100);
            worker.ackAll();
        }
        look();
        lastBegun.keySet().forEach(token -> assertTrue(lastWords.containsKey(token), "held"));
    }

    private void look() {
        for (; begunSeen < worker.begun.size(); begunSeen++) {
            onBegun(worker.begun.get(begunSeen));
        }
        for (; repliesSeen < worker.replies.size(); repliesSeen++) {
            final WorkerFixture.Reply reply = worker.replies.get(repliesSeen);
            if (reply.detail() instanceof WorkerFixture.Refusal refusal) {
                onRefused(reply.token(), refusal);
            }
        }
        for (; eventsSeen < worker.events.size(); eventsSeen++) {
            onEvent(worker.events.get(eventsSeen));
        }
    }

    private void onBegun(final WorkerFixture.Begun run) {
        final long token = run.token();
        assertNull(running.put(run.sandboxId(), token), "two runs in a slot");
        final Long before = lastBegun.put(token, run.number());
        assertTrue(before == null || before < run.number(), () -> run + " after " + before);
        assertFalse(refusedForGood.contains(new Run(token, run.number())), () -> run + " refused");
        assertNull(lastWords.get(token), () -> run + " after the last word");
    }

    private void onRefused(final long token, final WorkerFixture.Refusal refusal) {
        final long last = lastBegun.getOrDefault(token, 0L);
        assertEquals(last, refusal.lastRun(), refusal::toString);
        assertTrue(refusal.run() > last, refusal::toString);
        assertFalse(refusal.reason() == RefuseReason.NONE, refusal::toString);
        refusedForGood.add(new Run(token, refusal.run()));
    }

    private void onEvent(final WorkerFixture.Event event) {
        if (event.number() <= lastEvent) {
            return; // sent again
        }
        lastEvent = event.number();
        final long last = lastBegun.getOrDefault(event.token(), 0L);
        switch (event.kind()) {
            case BOOKING_ENDED, BOOKING_TIMED_OUT -> {
                assertTrue(last > 0, event::toString);
                assertEquals(last, event.durationNs(), event::toString);
                assertFalse(running.containsValue(event.token()), event::toString);
                assertNull(lastWords.put(event.token(), event.kind()), event::toString);
            }
            case REFUSED, REVOKED -> {
                assertEquals(0, last, event::toString);
                assertNull(lastWords.put(event.token(), event.kind()), event::toString);
            }
            case BOOKING_RUNS, STUCK -> assertTrue(last > 0, event::toString);
            case STARTED, STOPPED -> assertEquals(0, event.token());
            default -> throw new AssertionError("no word of a booking: " + event);
        }
    }
}
