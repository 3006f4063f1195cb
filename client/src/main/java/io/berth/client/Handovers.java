package io.berth.client;

import io.berth.schemas.protocol.BookingMode;
import io.berth.schemas.protocol.HandoverStep;
import io.berth.wire.Qualifier;
import io.berth.wire.Route;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Starts the sandboxes that a change needs before booked traffic moves to them (rule 64). It waits
 * at most 10 s.
 */
public final class Handovers {
    private static final long LONGEST_WAIT_NS = 10_000_000_000L;
    private static final long POLL_NS = 50_000_000L;

    /** Starts are spread over this many steps, so that they do not take all CPU from the calls. */
    private static final int STEPS = 4;

    private static final long SHORTEST_STEP_NS = 150_000_000L;

    /** A step waits this long for the starts of the previous one. */
    private static final long LONGEST_STEP_NS = 1_000_000_000L;

    /** Calls get this long to take the bookings that a long timeout allows only in a handover. */
    private static final long BOOKING_NS = 200_000_000L;

    private static final int MAX_SANDBOXES = 0xFFFE;

    private final Session session;
    private boolean hasFailed;

    /** Runs one request at a time, so that others can use a shared client during the wait. */
    public interface Session {
        <T> T ask(Function<AdminClient, T> request);
    }

    private record Target(String tenant, String name, int sandboxes, boolean isUnbooked) {
        Target(final String tenant, final String name, final int sandboxes) {
            this(tenant, name, sandboxes, false);
        }
    }

    public Handovers(final Session session) {
        this.session = session;
    }

    /**
     * Runs a deployment or rollback; a new function is null. When this returns, new calls run the
     * new code.
     */
    public <T> T ofFunction(final FunctionInfo function, final Supplier<T> change) {
        return around(function == null ? List.of() : List.of(function), change);
    }

    /** Runs a command that drains workers. */
    public <T> T ofAllFunctions(final Supplier<T> drain) {
        return around(session.ask(AdminClient::listFunctions), drain);
    }

    /** Starts sandboxes for the versions that gain traffic if an alias takes this route. */
    public void beforeAlias(final FunctionVersions read, final String alias, final Route route) {
        final Qualifier current = read.find(alias);
        if (current == null || current.route().equals(route)) {
            return;
        }
        final int sandboxes = needed(read, current.route());
        prepare(
                supported(
                        versionsOf(route)
                                .mapToObj(
                                        version ->
                                                new Target(
                                                        read.tenant(),
                                                        read.nameOf(version),
                                                        route.share(version, sandboxes)))));
    }

    /** Starts sandboxes for the version to which an alias would roll back. */
    public void beforeRollback(final FunctionVersions read, final Qualifier alias) {
        final String name = read.name() + ':' + alias.name();
        prepare(supported(Stream.of(new Target(read.tenant(), name, needed(read, alias.route())))));
    }

    private int needed(final FunctionVersions read, final Route route) {
        return versionsOf(route)
                .mapToObj(read::nameOf)
                .map(name -> session.ask(admin -> admin.describeFunction(read.tenant(), name)))
                .mapToInt(Handovers::needed)
                .sum();
    }

    private static IntStream versionsOf(final Route route) {
        return route.secondVersion() == 0
                ? IntStream.of(route.version())
                : IntStream.of(route.version(), route.secondVersion());
    }

    /** Returns the sandboxes that the calls use, leaving out most of those that mostly idle. */
    private static int needed(final FunctionInfo function) {
        if (function == null || function.bookings() == null) {
            return 0;
        }
        if (!function.bookings().allowed()) {
            return Math.min(function.idle() + function.busy(), 2 * function.busy() + 4);
        }
        return Math.min(
                Math.min(function.busy(), function.bookings().held()),
                2 * function.bookings().running() + 4);
    }

    private List<Target> supported(final Stream<Target> targets) {
        return targets.filter(target -> target.sandboxes > 0).toList();
    }

    private <T> T around(final List<FunctionInfo> functions, final Supplier<T> change) {
        final List<Target> targets =
                supported(functions.stream().filter(Handovers::mayBook).map(Handovers::targetOf));
        targets.forEach(target -> step(target, HandoverStep.BEGIN));
        try {
            final List<Target> booked = awaitBookings(targets);
            final T result = change.get();
            prepare(booked);
            return result;
        } finally {
            targets.forEach(target -> step(target, HandoverStep.END));
        }
    }

    private static boolean mayBook(final FunctionInfo function) {
        return function.bookings() != null && function.bookings().mode() != BookingMode.OFF;
    }

    private static Target targetOf(final FunctionInfo function) {
        return new Target(
                function.settings().tenant(),
                function.settings().name(),
                needed(function),
                !function.bookings().allowed());
    }

    /** Lets the functions that had no bookings take some, and drops those without traffic. */
    private List<Target> awaitBookings(final List<Target> targets) {
        final long endNs = System.nanoTime() + BOOKING_NS;
        while (targets.stream().anyMatch(Target::isUnbooked) && endNs - System.nanoTime() > 0) {
            LockSupport.parkNanos(POLL_NS);
        }
        return targets.stream()
                .map(target -> target.isUnbooked ? recount(target) : target)
                .filter(target -> target.sandboxes > 0)
                .toList();
    }

    private Target recount(final Target target) {
        final FunctionInfo function =
                session.ask(admin -> admin.describeFunction(target.tenant, target.name));
        // After the handover, calls hold their slots for longer than these bookings show.
        return new Target(
                target.tenant,
                target.name,
                function == null || function.bookings().held() == 0
                        ? 0
                        : Math.max(target.sandboxes, function.busy()));
    }

    private void prepare(final List<Target> targets) {
        final long startNs = System.nanoTime();
        final List<Target> pending = new ArrayList<>(targets);
        int steps = 1;
        long steppedNs = startNs;
        while (true) {
            final boolean areReady = prepare(pending, steps);
            if (steps < STEPS
                    && System.nanoTime() - steppedNs
                            >= (areReady ? SHORTEST_STEP_NS : LONGEST_STEP_NS)) {
                steps++;
                steppedNs = System.nanoTime();
            }
            if (pending.isEmpty()
                    || System.nanoTime() - startNs > LONGEST_WAIT_NS
                    || Thread.currentThread().isInterrupted()) {
                return;
            }
            LockSupport.parkNanos(POLL_NS);
        }
    }

    /** Returns whether the sandboxes of these steps are ready, and removes complete targets. */
    private boolean prepare(final List<Target> pending, final int steps) {
        boolean areReady = true;
        for (final Iterator<Target> all = pending.iterator(); all.hasNext(); ) {
            final Target target = all.next();
            final int part = (target.sandboxes * steps + STEPS - 1) / STEPS;
            if (step(new Target(target.tenant, target.name, part), HandoverStep.PREPARE) > 0) {
                areReady = false;
            } else if (hasFailed || part == target.sandboxes) {
                all.remove();
            }
        }
        return areReady;
    }

    /** Returns the sandboxes that are not ready. A failed step must not fail a committed change. */
    private int step(final Target target, final HandoverStep step) {
        try {
            return hasFailed
                    ? 0
                    : session.ask(
                            admin ->
                                    admin.versions()
                                            .handover(
                                                    target.tenant,
                                                    target.name,
                                                    step,
                                                    Math.min(MAX_SANDBOXES, target.sandboxes)));
        } catch (final RuntimeException unreachable) {
            // The cluster ends the handovers by itself.
            hasFailed = true;
            return 0;
        }
    }
}
