package io.berth.simulation.check;

import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.placement.message.OperatorPages.FunctionDescription;
import io.berth.placement.message.OperatorPages.InvocationDescription;
import io.berth.placement.message.OperatorPages.TenantDescription;
import io.berth.placement.message.OperatorPages.WorkerDescription;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.SandboxState;
import io.berth.simulation.model.Call;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.view.LiveSandbox;
import io.berth.simulation.view.LiveWorker;
import io.berth.simulation.view.OpenInvocation;
import io.berth.simulation.view.StateView;
import io.berth.simulation.workload.Workload;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** Checks that responses to operator queries match the actual state. */
public final class DescriptionChecker {
    private final KnownLimits limits;
    private final KnownFleet fleet;
    private final ShownBookings bookings;

    public DescriptionChecker(final KnownLimits limits, final KnownFleet fleet) {
        this.limits = limits;
        this.fleet = fleet;
        bookings = new ShownBookings(limits);
    }

    public void onStep(final Step step) {
        bookings.onStep(step);
        for (final Call output : step.outputs()) {
            switch (output.name()) {
                case "functionPage" ->
                        output.<List<FunctionDescription>>argument("items")
                                .forEach(function -> onFunction(function, step));
                case "workerPage" ->
                        output.<List<WorkerDescription>>argument("items")
                                .forEach(worker -> onWorker(worker, step));
                case "tenantPage" -> {
                    final List<TenantDescription> tenants = output.argument("items");
                    tenants.forEach(tenant -> onTenant(tenant, step));
                }
                case "invocationPage" -> onInvocations(output, step);
                case "policyReply" -> onPolicy(output);
                default -> {}
            }
        }
    }

    private void onFunction(final FunctionDescription shown, final Step step) {
        final KnownLimits.Function function = limits.function(shown.functionId());
        check(isSame(function.settings(), shown.settings()), shown, function.settings());
        check(function.version() == shown.version(), shown, function.version());
        checkInFlight(
                shown.inFlight(),
                step,
                state -> state.inFlight(function.id),
                one -> one == function,
                shown);
        between(
                shown.queued(),
                step.before().queued(function.id),
                step.after().queued(function.id),
                shown);
        if (step.before().isAtRest() && step.after().isAtRest()) {
            checkProvisioned(shown, function, step);
        }
    }

    /** Checks the provisioned counts. Call only when no sweep, which changes them, is pending. */
    private void checkProvisioned(
            final FunctionDescription shown, final KnownLimits.Function function, final Step step) {
        final int n = function.provisioned();
        final long before = fleet.allocated(step.before(), function);
        final long after = fleet.allocated(step.after(), function);
        // In this entry, a deadline may remove sandboxes before the query, and starts replace them.
        final long starts =
                step.outputs().stream()
                        .filter(
                                output ->
                                        output.name().equals("startSandbox")
                                                && output.number("functionId") == function.id)
                        .count();
        between(
                shown.provisionedAllocated(),
                Math.min(n, Math.min(before, after - starts)),
                Math.min(n, Math.max(before, after)),
                shown);
        between(
                shown.provisionedAvailable(),
                Math.min(n, available(step.before(), function)),
                Math.min(n, available(step.after(), function)),
                shown);
    }

    /** Compares two settings, ignoring the order of their labels. */
    private static boolean isSame(final FunctionSettings one, final FunctionSettings other) {
        return KnownFleet.labels(one.labels()).equals(KnownFleet.labels(other.labels()))
                && Workload.with(one, one.provisionedConcurrency(), one.scaleUpSize(), "")
                        .equals(
                                Workload.with(
                                        other,
                                        other.provisionedConcurrency(),
                                        other.scaleUpSize(),
                                        ""));
    }

    private int available(final StateView state, final KnownLimits.Function function) {
        int started = 0;
        for (final LiveSandbox sandbox : state.sandboxes().values()) {
            if (sandbox.state() != SandboxState.STARTING
                    && fleet.isAllocated(sandbox, function, state)) {
                started++;
            }
        }
        return started;
    }

    private void onWorker(final WorkerDescription shown, final Step step) {
        final LiveWorker before = step.before().workers().get(shown.workerId());
        final LiveWorker after = step.after().workers().get(shown.workerId());
        if (before == null || after == null || before.state() != after.state()) {
            return;
        }
        check(
                KnownFleet.labels(shown.labels()).equals(fleet.labelsOf(after)),
                shown,
                fleet.labelsOf(after));
        between(shown.usedMb(), before.usedMb(), after.usedMb(), shown);
        between(shown.sandboxes(), before.sandboxes(), after.sandboxes(), shown);
        if (after.isActive()) {
            check(shown.drained() == fleet.isDrained(after), shown, fleet.isDrained(after));
        }
    }

    private void onTenant(final TenantDescription shown, final Step step) {
        final KnownLimits.Tenant tenant = limits.tenant(shown.name());
        check(shown.concurrencyLimit() == tenant.concurrencyLimit(), shown, tenant);
        check(shown.weight() == tenant.weight(), shown, tenant);
        check(shown.reserved() == limits.reserved(shown.name()), shown, "reserved");
        checkInFlight(
                shown.inFlight(),
                step,
                state -> limits.inFlight(shown.name(), state),
                one -> one.settings().tenant().equals(shown.name()),
                shown);
        between(
                shown.unreservedInFlight(),
                limits.unreservedInFlight(shown.name(), step.before()),
                limits.unreservedInFlight(shown.name(), step.after()),
                shown);
        between(
                shown.queued(),
                limits.queued(shown.name(), step.before()),
                limits.queued(shown.name(), step.after()),
                shown);
    }

    private void onInvocations(final Call page, final Step step) {
        final List<InvocationDescription> shown = page.argument("items");
        for (final InvocationDescription one : shown) {
            final OpenInvocation before = step.before().open().get(one.invocationId());
            final OpenInvocation after = step.after().open().get(one.invocationId());
            check(before != null || after != null, one, "no such open invocation");
            final boolean same =
                    (before != null && isSame(before, one))
                            || (after != null && isSame(after, one));
            check(same, one, after);
        }
        if (step.is("describeInvocation")) {
            final long id = step.command().number("invocationId");
            final boolean isOpen = step.after().open().containsKey(id);
            check(
                    !isOpen || page.argument("reason") == RejectReason.NONE && shown.size() == 1,
                    page,
                    "an open invocation");
        }
    }

    private boolean isSame(final OpenInvocation one, final InvocationDescription shown) {
        final KnownLimits.Function function = limits.function(one.functionId());
        return one.state() == shown.state()
                && one.functionId() == shown.functionId()
                && one.clientId() == shown.clientId()
                && (one.isQueued() || one.token() == shown.token())
                && function.settings().name().equals(shown.function())
                && function.settings().tenant().equals(shown.tenant())
                && (one.isQueued() || shown.cause() == RejectReason.NONE);
    }

    private void onPolicy(final Call reply) {
        if (reply.argument("reason") == RejectReason.NONE) {
            check(limits.policy().equals(reply.argument("policy")), reply, limits.policy());
            check(
                    fleet.evacuatedZones() == reply.number("evacuatedZones"),
                    reply,
                    fleet.evacuatedZones());
        }
    }

    private static void between(
            final long shown, final long one, final long other, final Object what) {
        check(
                shown >= Math.min(one, other) && shown <= Math.max(one, other),
                what,
                shown + " for " + one + " to " + other);
    }

    public static void check(final boolean right, final Object shown, final Object there) {
        if (!right) {
            throw new CheckFailure("a query returned wrong data: " + shown + ", expected " + there);
        }
    }

    /** Checks a number of calls in flight, which omits the standing slots that are idle. */
    private void checkInFlight(
            final long number,
            final Step step,
            final ToLongFunction<StateView> held,
            final Predicate<KnownLimits.Function> matches,
            final Object shown) {
        final long before = held.applyAsLong(step.before());
        final long after = held.applyAsLong(step.after());
        between(
                number,
                Math.min(
                        before - limits.standing(step.before(), matches),
                        after - limits.standing(step.after(), matches)),
                Math.max(before, after),
                shown);
    }
}
