package io.berth.proof.simulate;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class SurgeSimulatorTest {
    private static SurgeSimulator.Result run(final Surge surge, final String policy) {
        return new SurgeSimulator(surge, PolicyPair.of(policy, "fixed"), 1).run();
    }

    @Test
    void shouldCollapseIfEachWaitingCallSendsARequest() {
        final SurgeSimulator.Result result = run(Surge.STALL, "per-call");

        assertTrue(
                result.slowSeconds() > 4
                        && result.sandboxes() > 50
                        && result.entriesPerSecond() > 500,
                result::toString);
    }

    @ParameterizedTest
    @EnumSource(names = {"STALL", "DEPLOYMENT", "COLD"})
    void shouldNotLetABacklogFeedItself(final Surge surge) {
        final SurgeSimulator.Result result = run(surge, "hybrid");

        assertTrue(
                result.slowSeconds() < 2
                        && result.sandboxes() <= 16
                        && result.entriesPerSecond() <= 100,
                result::toString);
    }

    @Test
    void shouldRejectAnOverloadWithoutLogEntriesOrLostThroughput() {
        final SurgeSimulator.Result result = run(Surge.OVERLOAD, "hybrid");

        assertTrue(
                result.rejected() > 0
                        && result.resultsPerSecond() > 6_000
                        && result.entriesPerSecond() <= 100,
                result::toString);
    }

    /** A cold function gets most of its starts only after its first result, which costs time. */
    @ParameterizedTest
    @CsvSource({"BLOCKING, 0.1", "WAITING, 0.5"})
    void shouldScaleAFunctionThatWaitsAtMostThisMuchLaterThanAtLevel3(
            final Surge surge, final double seconds) {
        final SurgeSimulator.Result result = run(surge, "hybrid");

        assertTrue(
                result.slowSeconds() < run(surge, "per-call").slowSeconds() + seconds,
                result::toString);
    }
}
