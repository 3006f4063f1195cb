package io.berth.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.worker.history.AnswerReason;
import io.berth.worker.history.CallEnd;
import io.berth.worker.history.LimitKind;
import io.berth.worker.history.LimitPhase;
import io.berth.worker.history.RunOutcome;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs under bookings: calls by token and number, slots and limits by token. */
class BookedRunsTest {
    private final Story story = new Story().begin();
    private final Booking booking = new Booking(0x900, 0);
    private final Booking other = new Booking(0x901, 1);

    /** A booking of the reserved function, in a slot of worker 1. */
    private final class Booking {
        private final long token;
        private final int slot;

        private Booking(final long token, final int slot) {
            this.token = token;
            this.slot = slot;
        }

        /** The payload of a new call leaves. @return the call. */
        private long leaves(final long run) {
            final long call = story.call().call;
            leaves(call, run);
            return call;
        }

        private void leaves(final long call, final long run) {
            story.client.placed(call, token, token, Story.B0, slot, 9, run);
        }

        private void begins(final long run) {
            story.worker1.beganBooked(token, run, token, 1, Story.B0, slot, Story.TIMEOUT_NS);
        }

        private void ends(final long run) {
            story.worker1.ended(token, run, RunOutcome.COMPLETED, Story.RESULT + run);
        }

        private void isTold(final long call, final long run) {
            story.client.answered(
                    call,
                    CallEnd.RAN,
                    AnswerReason.NONE,
                    RunOutcome.COMPLETED,
                    token,
                    token,
                    Story.RESULT + run,
                    Story.RESERVED,
                    run);
        }

        private void isNotRun(final long call, final long run) {
            story.client.answered(
                    call,
                    CallEnd.NOT_RUN,
                    AnswerReason.OTHER,
                    RunOutcome.NONE,
                    token,
                    token,
                    0,
                    0,
                    run);
        }

        private void runs(final long run) {
            final long call = leaves(run);
            begins(run);
            ends(run);
            isTold(call, run);
        }
    }

    private List<HistoryViolation> check() {
        return story.quiet().end().history.check(CheckerSettings.strict()).kept();
    }

    @Test
    void shouldFindNothingWhereRunsFollowEachOther() {
        booking.runs(1);
        final long refused = booking.leaves(2);
        other.runs(1);
        booking.isNotRun(refused, 2);
        final long first = booking.leaves(3);
        booking.begins(3);
        booking.ends(3);
        final long second = booking.leaves(4);
        booking.isTold(first, 3);
        booking.begins(4);
        booking.ends(4);
        booking.isTold(second, 4);

        assertEquals(List.of(), check());
    }

    @Test
    void shouldAskForTheLimitAtTheGrantOfABooking() {
        booking.runs(1);
        other.runs(1);
        limit(1);
        final long one = booking.leaves(2);
        final long two = other.leaves(2);
        booking.begins(2);
        other.begins(2);
        booking.ends(2);
        other.ends(2);
        booking.isTold(one, 2);
        other.isTold(two, 2);

        assertEquals(List.of(), check());
    }

    @Test
    void shouldAllowAStandingBookingThatWasUnusedSinceBeforeALimitWasLowered() {
        limit(1);
        story.history.pass(240 * Story.SECOND);
        final long one = booking.leaves(1);
        final long two = other.leaves(1);
        booking.begins(1);
        other.begins(1);
        booking.ends(1);
        other.ends(1);
        booking.isTold(one, 1);
        other.isTold(two, 1);

        assertEquals(List.of(), check());
    }

    @Test
    void shouldFindABookingThatWasGrantedOverALimit() {
        limit(1);
        new Booking(0x8ff, 1).runs(1);
        booking.runs(1);
        other.runs(1);
        final long one = booking.leaves(2);
        final long two = other.leaves(2);
        booking.begins(2);
        other.begins(2);
        booking.ends(2);
        other.ends(2);
        booking.isTold(one, 2);
        other.isTold(two, 2);

        assertEquals(
                List.of(Promise.FUNCTION_LIMIT),
                check().stream().map(HistoryViolation::promise).toList());
    }

    private void limit(final int most) {
        final long function = Story.RESERVED;
        story.drill.limit(LimitKind.FUNCTION, function, Story.TENANT, most, LimitPhase.ASKED);
        story.drill.limit(LimitKind.FUNCTION, function, Story.TENANT, most, LimitPhase.IN_FORCE);
    }

    private record Plant(Promise promise, String what, Consumer<BookedRunsTest> planted) {
        @Override
        public String toString() {
            return promise + ": " + what;
        }
    }

    static Stream<Plant> plants() {
        return Stream.concat(ofNumbers(), ofCalls());
    }

    private static Stream<Plant> ofNumbers() {
        return Stream.of(
                new Plant(
                        Promise.TOKEN_BEGINS_ONCE,
                        "a run begins again",
                        test -> {
                            test.booking.begins(2);
                            test.booking.ends(2);
                        }),
                new Plant(
                        Promise.TOKEN_BEGINS_ONCE,
                        "a run begins after one with a higher number",
                        test -> {
                            test.booking.begins(1);
                            test.booking.ends(1);
                        }),
                new Plant(
                        Promise.ONE_RUN_A_SLOT,
                        "a run begins before the one before has ended",
                        test -> {
                            final long one = test.booking.leaves(3);
                            final long two = test.booking.leaves(4);
                            test.booking.begins(3);
                            test.booking.begins(4);
                            test.booking.ends(3);
                            test.booking.ends(4);
                            test.booking.isTold(one, 3);
                            test.booking.isTold(two, 4);
                        }),
                new Plant(
                        Promise.PLACED_BEFORE_BEGUN,
                        "a number begins under which no payload left",
                        test -> {
                            test.booking.begins(3);
                            test.booking.ends(3);
                        }));
    }

    private static Stream<Plant> ofCalls() {
        return Stream.of(
                new Plant(
                        Promise.AT_MOST_ONCE,
                        "a call begins under two numbers",
                        test -> {
                            final long call = test.booking.leaves(3);
                            test.booking.begins(3);
                            test.booking.ends(3);
                            test.booking.leaves(call, 4);
                            test.booking.begins(4);
                            test.booking.ends(4);
                            test.booking.isTold(call, 4);
                        }),
                new Plant(
                        Promise.GRANTED_ONCE,
                        "two calls have one number",
                        test -> {
                            final long one = test.booking.leaves(3);
                            final long two = test.booking.leaves(3);
                            test.booking.isNotRun(one, 3);
                            test.booking.isNotRun(two, 3);
                        }),
                new Plant(
                        Promise.NOT_RUN_NEVER_BEGINS,
                        "a call that began is told NOT_RUN",
                        test -> {
                            final long call = test.booking.leaves(3);
                            test.booking.begins(3);
                            test.booking.ends(3);
                            test.booking.isNotRun(call, 3);
                        }),
                new Plant(
                        Promise.RAN_AS_TOLD,
                        "a call is told the result of the run before",
                        test -> {
                            final long call = test.booking.leaves(3);
                            test.booking.begins(3);
                            test.story.worker1.ended(
                                    test.booking.token, 3, RunOutcome.COMPLETED, Story.RESULT + 2);
                            test.booking.isTold(call, 3);
                        }));
    }

    @ParameterizedTest
    @MethodSource("plants")
    void shouldFindThePlantedViolation(final Plant plant) {
        booking.runs(1);
        booking.runs(2);
        plant.planted.accept(this);

        final List<HistoryViolation> found = check();
        assertEquals(plant.promise, found.get(0).promise(), found::toString);
    }
}
