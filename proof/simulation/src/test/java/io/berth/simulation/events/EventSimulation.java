package io.berth.simulation.events;

import io.berth.events.StoreLimits;
import io.berth.events.state.Command;
import io.berth.events.state.LogEntry;
import io.berth.events.state.StoredFormat;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.model.SimulationRandom;
import io.berth.simulation.model.VirtualTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** One seeded run of the event store: four minutes of faults, after which everything must end. */
public final class EventSimulation {
    static final long MINUTE_MS = 60_000;
    static final long EPOCH_MS = Instant.parse("2030-01-01T00:00:00Z").toEpochMilli();
    private static final long SET_UP_MS = 5_000;
    private static final long FAULTS_END_MS = 4 * MINUTE_MS;
    private static final long DEADLINE_MS = 30 * MINUTE_MS;
    private static final int FAULTS = 12;
    private static final int REQUESTS = 40;
    private static final int MAX_STEPS = 1_000_000;

    final SimulationRandom random;
    final Ledger ledger = new Ledger(this);
    final Group group = new Group(this);
    final Workers workers = new Workers(this);
    private final Callers callers;
    private final VirtualTime time = new VirtualTime();
    private final Map<String, Long> reached = new TreeMap<>();
    private int steps;

    private EventSimulation(final long seed) {
        random = SimulationRandom.of(seed, "events", 0);
        callers = new Callers(this);
    }

    /** Returns how often each path was reached, or throws {@link CheckFailure}. */
    public static Map<String, Long> run(final long seed) {
        final EventSimulation world = new EventSimulation(seed);
        world.injectFaults();
        world.settle();
        if (seed % 4 == 0) {
            // A crowded store forgets ended events after 15 minutes.
            world.callers.send(new Command.SetLimits(new StoreLimits(1 << 10, 1 << 10, 80, 1)));
            world.pass(16 * MINUTE_MS);
        }
        world.group.auditAll();
        return world.reached;
    }

    private void injectFaults() {
        group.elect();
        pass(SET_UP_MS);
        callers.setUp();
        pass(SET_UP_MS);
        final long spanMs = FAULTS_END_MS - nowMs();
        for (int i = 0; i < REQUESTS; i++) {
            final long delayMs = random.between(0, spanMs);
            after(delayMs, callers::act);
            if (i < FAULTS) {
                // Soon after a request, a fault finds entries and calls in flight.
                after(delayMs + latencyMs(), group::injectFault);
            }
        }
        pass(spanMs + MINUTE_MS);
    }

    private void settle() {
        do {
            check(nowMs() < DEADLINE_MS, "progress", "events or schedules remain", ledger.waiting);
            callers.liftRestrictions();
            pass(MINUTE_MS / 2);
        } while (!ledger.hasEnded());
    }

    private void pass(final long durationMs) {
        final long endMs = nowMs() + durationMs;
        after(durationMs, () -> {});
        while (nowMs() < endMs) {
            check(++steps < MAX_STEPS, "progress", "too many steps", MAX_STEPS);
            time.step();
        }
    }

    /** The feature level is raised in the middle of the faults. */
    int entryFormat() {
        return nowMs() < FAULTS_END_MS / 2
                ? LogEntry.formatOf(StoredFormat.FIRST_LEVEL)
                : LogEntry.FORMAT;
    }

    long nowMs() {
        return time.nowNs() / VirtualTime.MS;
    }

    void after(final long delayMs, final Runnable action) {
        time.after(delayMs * VirtualTime.MS, action);
    }

    /** Returns whether a fault with this probability strikes now. */
    boolean strikes(final int perMille) {
        return nowMs() > 2 * SET_UP_MS && nowMs() < FAULTS_END_MS && random.perMille(perMille);
    }

    long latencyMs() {
        return random.between(1, strikes(100) ? 3_000 : 60);
    }

    <T> T pick(final List<T> choices) {
        return choices.get(random.below(choices.size()));
    }

    void reach(final String path) {
        reached.merge(path, 1L, Long::sum);
    }

    /** The rule is the number of an invariant, or the name of another check. */
    void check(final boolean holds, final Object rule, final String problem, final Object subject) {
        if (!holds) {
            throw new CheckFailure(
                    "[%s] at %d ms, %s: %s".formatted(rule, nowMs(), problem, subject));
        }
    }
}
