package io.berth.simulation.check;

import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.view.LiveTenant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks fairness: while two tenants both wait for capacity, their service divided by weight
 * differs by at most the specified bound. Backlog and service come from the state machine; weights
 * and quantum come from operator commands.
 *
 * <p>Valid only if worker capacity is the sole bottleneck.
 */
public final class FairnessChecker {
    /** The number of incomplete scheduling rounds in an interval: one at each end. */
    private static final int ROUNDS = 2;

    /** The range of the service difference between two tenants while both are backlogged. */
    private static final class Span {
        private double least;
        private double most;
    }

    private final KnownLimits limits;
    private final Map<String, Span> spans = new HashMap<>();

    public FairnessChecker(final KnownLimits limits) {
        this.limits = limits;
    }

    public void onStep(final Step step) {
        final Map<String, LiveTenant> tenants = step.after().tenants();
        final Set<String> backlogged = new HashSet<>();
        for (final LiveTenant tenant : tenants.values()) {
            if (tenant.backlogged() && !hasPassed(step.before().tenants(), tenant)) {
                backlogged.add(tenant.name());
            }
        }
        spans.keySet().removeIf(pair -> !backlogged.containsAll(List.of(pair.split(" "))));
        for (final String one : backlogged) {
            for (final String other : backlogged) {
                if (one.compareTo(other) < 0) {
                    compare(tenants.get(one), tenants.get(other));
                }
            }
        }
    }

    /**
     * Returns whether the tenant forfeited credit, because no worker could free capacity for it or
     * it waited for something else. That ends the measured interval.
     */
    private boolean hasPassed(final Map<String, LiveTenant> before, final LiveTenant now) {
        final LiveTenant then = before.get(now.name());
        if (then == null) {
            return true;
        }
        final long quantumMb =
                (long) limits.tenant(now.name()).weight() * limits.policy().quantumMb();
        final long left =
                then.deficitMb()
                        + (now.round() - then.round()) * quantumMb
                        - (now.servedMb() - then.servedMb());
        return left > now.deficitMb();
    }

    private void compare(final LiveTenant one, final LiveTenant other) {
        final double ahead = share(one) - share(other);
        final Span span =
                spans.computeIfAbsent(
                        one.name() + " " + other.name(),
                        key -> {
                            final Span begun = new Span();
                            begun.least = ahead;
                            begun.most = ahead;
                            return begun;
                        });
        span.least = Math.min(span.least, ahead);
        span.most = Math.max(span.most, ahead);
        final double bound = bound(one.name(), other.name());
        if (span.most - span.least > bound) {
            throw new CheckFailure(
                    "unfair: "
                            + (span.most - span.least)
                            + " MB of weighted difference, above the limit of "
                            + bound
                            + ", between "
                            + one
                            + " and "
                            + other);
        }
    }

    private double share(final LiveTenant tenant) {
        return (double) tenant.servedMb() / limits.tenant(tenant.name()).weight();
    }

    /** Returns the allowed difference: per round, a quantum plus each tenant's largest cost. */
    private double bound(final String one, final String other) {
        double largest = 0;
        for (final KnownLimits.Function function : limits.functions()) {
            largest = Math.max(largest, function.settings().memoryMb());
        }
        return ROUNDS
                * (limits.policy().quantumMb()
                        + largest / limits.tenant(one).weight()
                        + largest / limits.tenant(other).weight());
    }
}
