package io.berth.simulation.reference;

import io.berth.schemas.protocol.PlacementPolicy;
import io.berth.schemas.protocol.SandboxState;
import io.berth.simulation.reference.NaiveRecords.Box;
import io.berth.simulation.reference.NaiveRecords.Function;
import io.berth.simulation.reference.NaiveRecords.Invocation;
import io.berth.simulation.reference.NaiveRecords.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Computes the sandboxes and workers among which rules 56 and 71 let the state machine choose. */
final class Choices {
    private static final int ANY_ZONE = 255;

    private final NaiveCluster cell;
    private final NaiveLoad load;

    Choices(final NaiveCluster cell) {
        this.cell = cell;
        load = cell.load;
    }

    /**
     * Returns the worker in the process of the call's client, or null if there is none to prefer.
     */
    Worker ownWorker(final Invocation call) {
        return call.zone != ANY_ZONE || call.client == null
                ? null
                : cell.workers.get(call.client.ownWorkerId);
    }

    // ---- warm sandboxes

    /**
     * Returns the warm sandboxes to compare: only those in the requested zone, if it has one of the
     * preferred kind (partly occupied before idle).
     */
    private List<Box> candidates(final Function function, final int zone, final Box chosen) {
        final List<Box> warm =
                cell.warm(function).stream().filter(b -> b == chosen || cell.wasPooled(b)).toList();
        final boolean hasShared = warm.stream().anyMatch(Box::hasRoom);
        final boolean isInZone =
                warm.stream().anyMatch(b -> b.hasRoom() == hasShared && b.worker.zone == zone);
        return warm.stream().filter(b -> !isInZone || b.worker.zone == zone).toList();
    }

    /** Orders sandboxes by preference without load: fullest first, then most recently used. */
    private static int compare(final Box one, final Box other) {
        return one.hasRoom() || other.hasRoom()
                ? Integer.compare(other.held.size(), one.held.size())
                : Long.compare(other.sinceNs, one.sinceNs);
    }

    /** Returns why the sandbox may not serve the call, or null if it may. */
    String objection(final Box chosen, final Invocation call) {
        final Worker own = ownWorker(call);
        final List<Box> warm = candidates(chosen.function, ANY_ZONE, chosen);
        final boolean hasShared = warm.stream().anyMatch(Box::hasRoom);
        if (warm.stream().noneMatch(b -> b.worker == own && b.hasRoom() == hasShared)) {
            return objection(chosen, call.zone);
        }
        if (load.isKnown() && !load.isClear) {
            return null;
        }
        if (load.hasFreeCore(own)) {
            return chosen.worker == own ? null : "the sandbox is not on the client's own worker";
        }
        return warm.stream()
                                .anyMatch(
                                        b ->
                                                LoadRules.isClearlyLower(
                                                        load.slowdown(b.worker),
                                                        load.slowdown(chosen.worker)))
                        && !load.hasFreeCore(chosen.worker)
                ? "the sandbox is not the least loaded warm one"
                : null;
    }

    /** Returns why the sandbox may not serve a call for this zone, or null if it may. */
    private String objection(final Box chosen, final int zone) {
        final Function function = chosen.function;
        if (NaiveState.count(function.boxes, SandboxState.IDLE) > NaiveState.FEW
                || function.boxes.stream().filter(Box::hasRoom).count() > NaiveState.FEW) {
            return null;
        }
        final List<Box> candidates = candidates(function, zone, chosen);
        if (!candidates.contains(chosen)) {
            return "the sandbox is not in the requested zone";
        }
        if (load.isKnown()
                && (!load.isClear
                        || cell.stoppedIdle.stream().anyMatch(box -> box.function == function))) {
            return null; // The state machine may have compared a sandbox that it then stopped.
        }
        final long slowdown = load.slowdown(chosen.worker);
        final List<Box> before = candidates.stream().filter(b -> compare(b, chosen) < 0).toList();
        final boolean isDisplaced =
                before.stream().allMatch(b -> slowdown < load.slowdown(b.worker))
                        && before.stream()
                                .filter(
                                        b ->
                                                before.stream()
                                                        .noneMatch(other -> compare(other, b) < 0))
                                .anyMatch(
                                        b ->
                                                !load.hasFreeCore(b.worker)
                                                        && LoadRules.isClearlyLower(
                                                                slowdown, load.slowdown(b.worker)));
        if (!before.isEmpty() && !isDisplaced) {
            return before.stream().anyMatch(Box::hasRoom)
                    ? "the sandbox is not the fullest with a free slot"
                    : "the sandbox is not the most recently used";
        }
        return !load.hasFreeCore(chosen.worker)
                        && candidates.stream()
                                .anyMatch(
                                        b ->
                                                LoadRules.isClearlyLower(
                                                        load.slowdown(b.worker), slowdown))
                ? "the sandbox is not the least loaded warm one"
                : null;
    }

    /** Returns whether another sandbox would have been chosen if load were ignored. */
    boolean isByLoad(final Box chosen, final int zone) {
        return load.isKnown()
                && candidates(chosen.function, zone, chosen).stream()
                        .anyMatch(b -> compare(b, chosen) < 0);
    }

    /** Returns the warm sandboxes that may serve a call for this zone. */
    List<Box> warm(final Function function, final int zone) {
        return cell.warm(function).stream()
                .filter(box -> cell.wasPooled(box) && objection(box, zone) == null)
                .toList();
    }

    // ---- workers

    /** Returns 2 for a suspect worker, 1 if the function's last start failed there, else 0. */
    private int doubt(final Worker worker, final Function function) {
        return cell.isSuspect(worker, function) ? 2 : function.failures.last == worker ? 1 : 0;
    }

    private Stream<Worker> peers(
            final Worker chosen, final Function function, final boolean mayBeMove) {
        final boolean isAsked =
                mayBeMove
                                && cell.open.values().stream()
                                        .anyMatch(
                                                one ->
                                                        one.function == function
                                                                && one.zone == chosen.zone)
                        || function.queues.stream()
                                .flatMap(List::stream)
                                .anyMatch(one -> one.zone == chosen.zone);
        return cell.workers.values().stream()
                .filter(
                        w ->
                                cell.fits(w, function)
                                        && doubt(w, function) <= doubt(chosen, function))
                .filter(w -> !isAsked || w.zone == chosen.zone);
    }

    /**
     * Returns whether the worker has a free core or the lowest slowdown among equally suitable
     * workers. A move stays in the zone that the function's placed call requested.
     */
    boolean isBestForStart(final Worker chosen, final Function function, final boolean mayBeMove) {
        return load.hasFreeCore(chosen)
                || peers(chosen, function, mayBeMove)
                        .filter(w -> !mayStayHome(function, chosen, w))
                        .allMatch(w -> load.slowdown(w) >= load.slowdown(chosen));
    }

    /** Returns whether a client's own worker keeps brief calls from another worker of its host. */
    private boolean mayStayHome(final Function function, final Worker own, final Worker other) {
        return LoadRules.isBrief(function)
                && other.endpoint.startsWith(own.endpoint.replaceFirst("[0-9]+$", ""))
                && cell.clients.values().stream()
                        .anyMatch(client -> cell.workers.get(client.ownWorkerId) == own);
    }

    /** Returns whether LEAST_LOADED selects another worker, which has a free core and must win. */
    boolean overridesPolicy(final Worker chosen, final Function function) {
        if (cell.policy.placement() != PlacementPolicy.LEAST_LOADED
                || function.queues.stream()
                        .flatMap(List::stream)
                        .anyMatch(one -> one.zone != ANY_ZONE || ownWorker(one) != null)) {
            return false;
        }
        final int mostMb = peers(chosen, function, false).mapToInt(Worker::freeMb).max().orElse(0);
        return chosen.freeMb() < mostMb
                && peers(chosen, function, false)
                        .filter(w -> w.freeMb() == mostMb)
                        .allMatch(load::hasFreeCore);
    }

    /** Returns the best workers for a start, or the least loaded if no healthy one has capacity. */
    List<Worker> forStart(final Function function) {
        final List<Worker> best = new ArrayList<>();
        final List<Worker> serving =
                cell.workers.values().stream()
                        .filter(
                                w ->
                                        cell.mayServe(w, function)
                                                && !(cell.isSuspect(w, function)
                                                        && NaiveState.count(
                                                                        w.boxes.values(),
                                                                        SandboxState.STARTING)
                                                                > 0))
                        .toList();
        final boolean fitsOnHealthy = cell.healthy(function).anyMatch(w -> cell.fits(w, function));
        for (final Worker worker : serving) {
            final boolean isLeastLoaded =
                    serving.stream().allMatch(w -> load.slowdown(w) >= load.slowdown(worker));
            if (cell.fits(worker, function)
                            && isBestForStart(worker, function, false)
                            && !(fitsOnHealthy && cell.isSuspect(worker, function))
                    || !fitsOnHealthy && isLeastLoaded) {
                best.add(worker);
            }
        }
        return best;
    }
}
