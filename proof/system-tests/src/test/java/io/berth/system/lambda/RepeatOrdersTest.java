package io.berth.system.lambda;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.InvocationResult;
import io.berth.client.protocol.ClientEnd;
import io.berth.front.http.LambdaError;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Attempts at one request meet each other, and changes of the fleet, in every order. */
class RepeatOrdersTest {
    private final RepeatWorld world = new RepeatWorld(1);

    @Test
    void shouldLookForNoFirstAttemptAndNoneThatFollowsItsOwnRefusal() {
        world.throttledPercent = 100;
        assertEquals(429, finished(0, 1));
        world.throttledPercent = 0;
        assertEquals(200, finished(0, 2));
        assertEquals(List.of(1, 0), List.of(world.runs, world.looks));
    }

    @Test
    void shouldAttachToTheRunAtAnotherFrontEndAndGiveItsResultLater() {
        world.attempt(0, "id", 1);
        final CompletableFuture<InvocationResult> repeat = world.attempt(1, "id", 2);
        for (int i = 0; i < 200; i++) {
            world.step(0);
        }
        assertFalse(repeat.isDone());
        world.finish();
        assertEquals(200, status(repeat));
        assertEquals(3, repeat.join().version());
        assertEquals(200, finished(0, 3));
        assertEquals(1, world.runs);
    }

    @Test
    void shouldBarAFirstAttemptThatItsRepeatHasOvertaken() {
        assertEquals(200, finished(1, 2));
        assertEquals(409, finished(0, 1));
        assertEquals(1, world.runs);
    }

    @Test
    void shouldNotRunWhatALostWorkerMayHaveRunUntilThatIsLongAgo() {
        world.loseOldest();
        assertEquals(409, finished(1, 2));
        assertEquals(0, world.runs);
        world.nowNs += TimeUnit.SECONDS.toNanos(91);
        assertEquals(200, finished(1, 2));
    }

    @Test
    void shouldServeFirstAttemptsButNoRepeatsWhereNodesReachNoWorker() {
        world.silentPercent = 100;
        world.loseOldest();
        world.loseOldest();
        world.join();
        world.nowNs += TimeUnit.SECONDS.toNanos(6);
        assertEquals(200, finished(0, 1));
        assertEquals(409, finished(1, 2));
        assertEquals(1, world.runs);
    }

    @Test
    void shouldRunOnceAndInviteNoRepeatOfARunInAnyOrder() {
        final Set<Integer> seen = new HashSet<>();
        for (long seed = 0; seed < 5_000; seed++) {
            final RepeatWorld each = new RepeatWorld(seed);
            final int last = status(play(each));
            assertTrue(each.runs <= 1, "ran twice, seed " + seed);
            assertTrue(last == 409 || each.runs == (last == 200 ? 1 : 0), last + ", seed " + seed);
            seen.add(last);
        }
        assertEquals(Set.of(200, 409, 429, 500), seen);
    }

    /**
     * @return the last attempt, whose answer its SDK reads.
     */
    private static CompletableFuture<InvocationResult> play(final RepeatWorld each) {
        final SplittableRandom random = each.random;
        each.silentPercent = random.nextInt(2) * 20;
        each.throttledPercent = random.nextInt(2) * 30;
        CompletableFuture<InvocationResult> last = each.attempt(0, "id", 1);
        int number = 1;
        for (int i = 0; i < 40; i++) {
            final int choice = random.nextInt(24);
            if (choice < 4 && number < 3) {
                last = each.attempt(random.nextInt(2), "id", ++number);
            } else if (choice == 4 || choice == 5) {
                each.join();
            } else if (choice == 6 && !each.workers.isEmpty()) {
                each.loseOldest();
            } else if (choice == 7) {
                each.endRuns();
            } else if (!each.steps.isEmpty()) {
                // Mostly the newest, so that some lie for long.
                each.step(
                        random.nextInt(3) == 0
                                ? random.nextInt(each.steps.size())
                                : each.steps.size() - 1);
            }
        }
        each.finish();
        return last;
    }

    private int finished(final int frontEnd, final int number) {
        final CompletableFuture<InvocationResult> answer = world.attempt(frontEnd, "id", number);
        world.finish();
        return status(answer);
    }

    private static int status(final CompletableFuture<InvocationResult> answer) {
        assertTrue(answer.isDone());
        try {
            if (answer.join().end() == ClientEnd.NOT_RUN) {
                return 429;
            }
            assertArrayEquals(RepeatWorld.RESULT, answer.join().orThrow());
            return 200;
        } catch (final CompletionException refused) {
            return LambdaError.of(refused.getCause()).status();
        }
    }

    @Test
    void shouldLookFirstForAnAttemptWithoutANumber() {
        world.attempt(0, "id", 0);
        while (world.runs == 0) {
            world.step(0);
        }
        assertEquals(200, finished(1, 0));
        assertEquals(200, finished(0, 0));
        assertEquals(1, world.runs);
    }

    @Test
    void shouldRunAnAttemptWithoutANumberIfNoWorkerAnswersItsLook() {
        world.loseOldest();
        world.silentPercent = 100;
        assertEquals(200, finished(0, 0));
        assertEquals(List.of(1, 1), List.of(world.runs, world.looks));
    }

    @Test
    void shouldRunOnceForAnSdkThatCountsFromZeroAndWasThrottledFirst() {
        world.throttledPercent = 100;
        assertEquals(429, finished(0, 0));
        world.throttledPercent = 0;
        assertEquals(200, finished(0, 0));
        assertEquals(200, finished(0, 2));
        assertEquals(1, world.runs);
    }
}
