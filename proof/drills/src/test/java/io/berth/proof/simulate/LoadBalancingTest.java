package io.berth.proof.simulate;

import static io.berth.proof.simulate.TinyTraces.cores;
import static io.berth.simulation.model.VirtualTime.MS;
import static io.berth.simulation.model.VirtualTime.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.proof.trace.HotFunctions;
import io.berth.proof.trace.Trace;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the rules of load achieve in one simulated minute of hot functions. */
@Tag("long")
@Tag("concurrent")
class LoadBalancingTest {
    @ParameterizedTest
    @CsvSource({"0, 1", "4, 2"})
    void shouldLoseAQuarterOfTheTimeThatThePreviousRulesLoseWithoutMoreStarts(
            final int clients, final long seed) {
        final DaySettings settings = fleet(clients, seed);

        final DayResult now = run(settings, "hybrid");
        final DayResult previous = run(settings, "previous");

        // No slowdown is below 1, so the part above 1 is compared.
        assertAtMost((p99(previous) - 1) / 4, p99(now) - 1);
        assertAtMost(1.1 * previous.coldStarts(), now.coldStarts());
        assertAtMost(1.1 * previous.started(), now.started());
        assertEquals(0, now.rejected());
        assertEquals(clients > 0, now.bookedRate() > 0.7, "booked " + now.bookedRate());
        for (final LoadResult.Slowdown ofClient : now.load().byClient()) {
            assertAtMost(1.1 * p99(now), ofClient.p99());
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 2, 0, 3", "4, 2, 0, 4", "0, 0, 2, 5", "4, 0, 2, 6"})
    void shouldBeatLeastConnectionsWithTwoSlowWorkers(
            final int clients, final int crowded, final int slow, final long seed) {
        final DaySettings settings =
                fleet(clients, seed)
                        .with(s -> s.cpus = new CpuSettings(List.of(4), crowded, 75, slow, 50));

        assertAtMost(0.8 * p99(run(settings, "least-connections")), p99(run(settings, "hybrid")));
    }

    @Test
    void shouldStaySteadyWhenMoreClientsThanBookingsOverloadTheFleet() {
        final DaySettings settings =
                fleet(8, 1)
                        .with(
                                s -> {
                                    s.workers = 2;
                                    s.cpus = cores(1);
                                    s.callers = new CallerSettings(8, 64, false);
                                });
        final Trace computing = TinyTraces.trace(TinyTraces.function("f", 128, 5, 1, 1));

        final DayResult result =
                new DaySimulator(computing, settings, PolicyPair.of("hybrid", "fixed")).run();

        assertEquals(2 / 0.005, result.load().callsPerSecond(), 4);
        assertAtMost(16, result.started());
        assertAtMost(1.5 * 64 / 2, p99(result));
        assertEquals(0, result.rejected());
        for (final LoadResult.Slowdown ofClient : result.load().byClient()) {
            assertEquals(
                    1.0 / 8, (double) ofClient.calls() / result.load().slowdown().calls(), 0.01);
        }
    }

    /** The defaults of {@code --hot-functions}. */
    private static DaySettings fleet(final int clients, final long seed) {
        return TinyTraces.settings(1, 16, 32_768)
                .with(
                        s -> {
                            s.seed = seed;
                            s.zones = 3;
                            s.startUpNs = 120 * MS;
                            s.startCpuNs = 60 * MS;
                            s.warmUpNs = 20 * SECOND;
                            s.cpus = cores(4);
                            s.callers = new CallerSettings(clients, 0, true);
                        });
    }

    private static DayResult run(final DaySettings settings, final String policy) {
        final Trace hot = HotFunctions.trace(60, 1, settings.seed());
        final Trace trace = hot.scaled(0.6 / settings.cpuUseOf(hot), settings.seed());
        return new DaySimulator(trace, settings, PolicyPair.of(policy, "fixed")).run();
    }

    private static double p99(final DayResult result) {
        return result.load().slowdown().p99();
    }

    private static void assertAtMost(final double bound, final double value) {
        assertTrue(value <= bound, value + " is above " + bound);
    }
}
