package io.berth.simulation.check;

import io.berth.simulation.model.Call;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.model.RequestKey;
import io.berth.simulation.view.LiveSandbox;
import io.berth.simulation.view.LiveTenant;
import io.berth.simulation.view.OpenInvocation;
import io.berth.simulation.view.StateView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks that a tenant's last free slot goes to the function with the oldest call of the highest
 * priority. The reference model checks the order within a function.
 */
public final class OrderChecker {
    /** The arrival order and priority of an invocation. */
    private record Arrival(long number, long functionId, int priority) {
        private boolean isBefore(final Arrival other) {
            return priority != other.priority ? priority < other.priority : number < other.number;
        }
    }

    private final KnownLimits limits;
    private final Map<Long, Arrival> arrivals = new HashMap<>();

    /** The arrival numbers of invocations that were placed and then requeued. */
    private final Set<Long> placedBefore = new HashSet<>();

    /** Tokens of recalled bookings. Their slots go first to the call that caused the recall. */
    private final Set<Long> recalled = new HashSet<>();

    private long number;

    public OrderChecker(final KnownLimits limits) {
        this.limits = limits;
    }

    public void onStep(final Step step) {
        if (step.is("invoke")) {
            onInvoke(step);
        }
        final List<OpenInvocation> granted = granted(step);
        for (final OpenInvocation one : granted) {
            final Arrival arrival = arrivals.get(one.invocationId());
            if (arrival != null && !isRecalledFree(step)) {
                checkWithinTenant(one, arrival, step);
            }
        }
        step.said("recallBooking").forEach(recall -> recalled.add(recall.number("token")));
        noteReturns(step);
        arrivals.keySet().retainAll(step.after().open().keySet());
    }

    private boolean isRecalledFree(final Step step) {
        for (final Call event : step.entry()) {
            if (event.name().equals("workerEvent") && recalled.contains(event.number("token"))) {
                return true;
            }
        }
        return false;
    }

    private void onInvoke(final Step step) {
        final RequestKey request = RequestKey.of(step.command());
        for (final OpenInvocation one : step.after().open().values()) {
            final boolean isNew = !step.before().open().containsKey(one.invocationId());
            if (isNew && one.clientId() != 0 && one.request().equals(request)) {
                arrivals.put(
                        one.invocationId(),
                        new Arrival(
                                ++number,
                                one.functionId(),
                                (int) step.command().number("priority")));
            }
        }
    }

    private static List<OpenInvocation> granted(final Step step) {
        final List<OpenInvocation> granted = new ArrayList<>();
        for (final OpenInvocation one : step.after().open().values()) {
            if (one.isQueued()) {
                continue;
            }
            final OpenInvocation before = step.before().open().get(one.invocationId());
            if (before == null || before.isQueued()) {
                granted.add(one);
            }
        }
        return granted;
    }

    /** Returns the invocations that are queued both before and after the entry. */
    private List<Arrival> passedOver(final Step step) {
        final List<Arrival> waiting = new ArrayList<>();
        for (final OpenInvocation one : step.after().open().values()) {
            final OpenInvocation before = step.before().open().get(one.invocationId());
            final Arrival arrival = arrivals.get(one.invocationId());
            if (arrival != null && one.isQueued() && before != null && before.isQueued()) {
                waiting.add(arrival);
            }
        }
        return waiting;
    }

    /** Returns whether a requeued call ahead of {@code waiting} gives its function a later turn. */
    private boolean isBehindReturned(final Arrival waiting, final Arrival place, final Step step) {
        return passedOver(step).stream()
                .filter(
                        one ->
                                one.functionId == waiting.functionId
                                        && one.priority == waiting.priority)
                .anyMatch(one -> wasPlaced(one) && !one.isBefore(place));
    }

    /** Returns whether the invocation was requeued, which puts it first within its priority. */
    private boolean wasPlaced(final Arrival arrival) {
        return placedBefore.contains(arrival.number);
    }

    /**
     * Fails if the grant took the tenant's last slot although a function with an earlier turn had
     * an idle sandbox and was within all other limits.
     */
    private void checkWithinTenant(
            final OpenInvocation granted, final Arrival arrival, final Step step) {
        final KnownLimits.Function function = limits.function(granted.functionId());
        final String tenant = function.settings().tenant();
        if (wasPlaced(arrival)
                || limits.inFlight(tenant, step.after())
                        != limits.tenant(tenant).concurrencyLimit()) {
            return;
        }
        final Arrival place = placeOf(granted.functionId(), arrival, step);
        for (final Arrival other : passedOver(step)) {
            final KnownLimits.Function rival = limits.function(other.functionId);
            if (rival != function
                    && rival.settings().tenant().equals(tenant)
                    && other.isBefore(place)
                    && !isBehindReturned(other, place, step)
                    && couldHaveRun(rival, function, tenant, step)) {
                throw new CheckFailure(
                        "a call took the last slot of "
                                + tenant
                                + " before its turn: "
                                + granted
                                + " "
                                + place
                                + " before "
                                + other);
            }
        }
    }

    /**
     * Returns the function's oldest call of the highest priority among those that were queued
     * before the entry or requeued by it.
     */
    private Arrival placeOf(final long functionId, final Arrival granted, final Step step) {
        Arrival place = granted;
        for (final OpenInvocation one : step.before().open().values()) {
            final Arrival arrival = arrivals.get(one.invocationId());
            final OpenInvocation after = step.after().open().get(one.invocationId());
            final boolean hasWaited = one.isQueued() || (after != null && after.isQueued());
            if (hasWaited
                    && one.functionId() == functionId
                    && arrival != null
                    && arrival.isBefore(place)) {
                place = arrival;
            }
        }
        return place;
    }

    /**
     * Returns whether the tenant has used up its round while some tenant waits for capacity. Its
     * idle sandboxes are then left to others, except for the first run in a newly started one.
     */
    static boolean leavesRoom(final String tenant, final StateView state) {
        final LiveTenant live = state.tenants().get(tenant);
        return live != null
                && live.deficitMb() <= 0
                && state.tenants().values().stream().anyMatch(LiveTenant::backlogged);
    }

    /** Returns whether the tenant used up its deficit in this entry and waits for capacity. */
    private static boolean hasUsedItsRound(final String tenant, final Step step) {
        final LiveTenant before = step.before().tenants().get(tenant);
        final LiveTenant after = step.after().tenants().get(tenant);
        return before != null
                && after != null
                && after.backlogged()
                && after.servedMb() - before.servedMb() >= Math.max(1, before.deficitMb());
    }

    /** Returns whether the tenant had no deficit until contention began a round in this entry. */
    private static boolean hasAwaitedRound(final String tenant, final Step step) {
        final LiveTenant before = step.before().tenants().get(tenant);
        final LiveTenant after = step.after().tenants().get(tenant);
        return before != null
                && after != null
                && before.deficitMb() <= 0
                && after.round() > before.round()
                && after.servedMb() == before.servedMb();
    }

    private boolean couldHaveRun(
            final KnownLimits.Function rival,
            final KnownLimits.Function served,
            final String tenant,
            final Step step) {
        if (rival.isDeleted()
                || step.after().load().waits().containsKey(rival.id)
                || !hasIdleThroughout(rival, step)
                || leavesRoom(tenant, step.before())
                || leavesRoom(tenant, step.after())
                || hasUsedItsRound(tenant, step)
                || hasAwaitedRound(tenant, step)) {
            return false;
        }
        if (rival.isReserved()) {
            return limits.inFlight(rival, step.after()) < rival.settings().reservedConcurrency();
        }
        final long unreserved = limits.unreservedInFlight(tenant, step.after());
        return unreserved < limits.unreserved(tenant) || !served.isReserved();
    }

    private static boolean hasIdleThroughout(final KnownLimits.Function function, final Step step) {
        for (final LiveSandbox sandbox : step.after().sandboxes().values()) {
            final LiveSandbox before = step.before().sandboxes().get(sandbox.sandboxId());
            if (sandbox.functionId() == function.id
                    && sandbox.functionVersion() == function.version()
                    && sandbox.pooled()
                    && before != null
                    && before.pooled()) {
                return true;
            }
        }
        return false;
    }

    private void noteReturns(final Step step) {
        for (final OpenInvocation one : step.after().open().values()) {
            final OpenInvocation before = step.before().open().get(one.invocationId());
            if (one.isQueued()
                    && before != null
                    && !before.isQueued()
                    && arrivals.containsKey(one.invocationId())) {
                placedBefore.add(arrivals.get(one.invocationId()).number);
            }
        }
    }
}
