package io.berth.proof.links;

import io.berth.bench.Target;
import io.berth.bench.latency.PairedRatio;
import io.berth.bench.latency.RoundRunner.Results;
import io.berth.errors.Failure;
import io.berth.proof.harness.Harness;
import io.berth.proof.rounds.BenchHarness;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;

/** One part of {@code berth bench links}. It owns a harness for each of its clusters. */
public abstract class LinksBench extends BenchHarness {
    /** The low rate of the parts, in calls a second. */
    public static final int LOW_RATE = 200;

    static final String TENANT = "default";

    /** Makes the row of a ratio of links to UDP, given its name. */
    interface Bound extends BiFunction<PairedRatio, String, Target> {
        Bound NONE = PairedRatio::unbounded;

        static Bound atMost(final double limit) {
            return (ratio, name) -> ratio.atMost(limit, name);
        }

        static Bound atLeast(final double limit) {
            return (ratio, name) -> ratio.atLeast(limit, name);
        }
    }

    private final List<Target> targets = new ArrayList<>();

    LinksBench(final Consumer<String> steps) {
        super(steps);
    }

    /**
     * Starts the clusters and returns the report's rows. Throws {@link Failure} if a call fails.
     */
    public final List<Target> run() throws IOException {
        measure();
        return List.copyOf(targets);
    }

    abstract void measure() throws IOException;

    /** Returns the harness of a cluster that has not started yet. */
    final Harness newHarness(final Transport transport) {
        return transport.applyTo(own(new Harness(line -> step(transport + ": " + line))));
    }

    /** Adds the median of a figure for each transport, and the ratio of links to UDP. */
    final <T> void compare(
            final String name,
            final Results<Transport, T> results,
            final ToDoubleFunction<T> figure,
            final Bound bound) {
        for (final Transport transport : Transport.BOTH) {
            add(results.median(transport, figure).unbounded(name + ", " + transport));
        }
        add(
                bound.apply(
                        results.ratio(Transport.LINKS, Transport.UDP, figure),
                        name + ", links to UDP"));
    }

    final void add(final Target target) {
        targets.add(target);
    }

    /** Adds a row without a bound. */
    final void add(final String name, final String measured) {
        add(new Target(name, "-", measured, true));
    }
}
