package io.berth.proof.drill;

import io.berth.client.InvocationInfo;
import io.berth.client.WorkerInfo;
import io.berth.ops.local.LocalProcess;
import io.berth.proof.harness.DrillContext;
import io.berth.proof.harness.DrillLoad;
import io.berth.proof.harness.Harness;
import io.berth.proof.load.LoadCall;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.WorkerState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Observes workers that a drill kills or pauses, as the cluster and the callers see them. */
final class StruckWorkers {
    private static final long MAX_UNTIL_NOTHING_NEW_MS = 3_000;
    private static final long MAX_UNTIL_TOLD_MS = 6_000;
    private static final int MAX_LOADS = 5;

    private final DrillContext ctx;
    private final Set<String> names;
    private final Set<Long> formerIds;
    private final Set<Long> formerIncarnations;
    private final long termBefore;

    /** The workers must be registered at this point. */
    StruckWorkers(final DrillContext ctx, final List<LocalProcess> processes) {
        this.ctx = ctx;
        names = processes.stream().map(LocalProcess::name).collect(Collectors.toSet());
        formerIds = infos().stream().map(WorkerInfo::workerId).collect(Collectors.toSet());
        formerIncarnations =
                infos().stream().map(WorkerInfo::incarnation).collect(Collectors.toSet());
        termBefore = ctx.cluster().newestTerm();
    }

    private List<WorkerInfo> infos() {
        return ctx.operator().listWorkers().stream()
                .filter(info -> names.contains(info.name()))
                .toList();
    }

    // ---- the cluster's view

    /**
     * Counts a function's busy slots on these workers ({@code isHere}) or on the others. The count
     * is capped per sandbox, because the paged list may show two successive calls in one slot.
     */
    private long placed(final String function, final boolean isHere) {
        return ctx.operator().listInvocations().stream()
                .filter(invocation -> invocation.function().equals(function))
                .filter(invocation -> invocation.state() == InvocationState.PLACED)
                .filter(invocation -> names.contains(invocation.worker()) == isHere)
                .collect(Collectors.groupingBy(InvocationInfo::sandboxId))
                .values()
                .stream()
                .mapToLong(held -> Math.min(held.size(), ctx.settings().perSandbox()))
                .sum();
    }

    /** Waits until all of a function's slots are busy, some of them on these workers. */
    void awaitRunning(final String function, final int slots) {
        ctx.await(
                function + " to be at its limit, with runs on " + names,
                () ->
                        placed(function, true) >= names.size()
                                && ctx.operator()
                                                .describeFunction(DrillContext.TENANT, function)
                                                .inFlight()
                                        >= slots);
    }

    /** Waits for this many busy slots, counting only other workers if {@code elsewhere}. */
    void awaitHeld(final String function, final int slots, final boolean elsewhere) {
        ctx.await(
                function + " to hold " + slots + " slots" + (elsewhere ? " elsewhere" : ""),
                () -> placed(function, false) + (elsewhere ? 0 : placed(function, true)) >= slots);
    }

    /**
     * Checks that a lost worker's slots still count against the function's limit, because their
     * calls may still be running (rule 26).
     */
    void checkStillCounted(final String function, final int slots) {
        final int lost = ctx.operator().status().sandboxesLost();
        final long elsewhere = placed(function, false);
        ctx.measured("slotsCounted", lost);
        ctx.check(
                lost > 0 && elsewhere < slots,
                "slots of a lost worker stay counted while it could be running them",
                "%d are counted, and %d of %d are held on other workers"
                        .formatted(lost, elsewhere, slots));
    }

    /** Waits until all these workers are disconnected, and then until they are dead or removed. */
    void awaitGone(final long strikeNs) {
        ctx.await("the workers to be disconnected", () -> noneIs(WorkerState.ACTIVE));
        ctx.measured("disconnectedMs", Harness.msSince(strikeNs));
        ctx.await(
                "the workers to be declared dead",
                () -> noneIs(WorkerState.ACTIVE) && noneIs(WorkerState.DISCONNECTED));
        ctx.measured("deadMs", Harness.msSince(strikeNs));
    }

    private boolean noneIs(final WorkerState state) {
        return infos().stream().noneMatch(info -> info.state() == state);
    }

    /** Waits until all these workers are active, in any incarnation. */
    void awaitActive() {
        ctx.await("the workers to be active", () -> areActive(info -> true));
    }

    /** Waits until all these workers are active as new incarnations. */
    void awaitBack() {
        ctx.await("the workers to be back", this::areBack);
    }

    boolean areBack() {
        return areActive(info -> !formerIncarnations.contains(info.incarnation()));
    }

    private boolean areActive(final Predicate<WorkerInfo> wanted) {
        return infos().stream()
                        .filter(info -> info.state() == WorkerState.ACTIVE && wanted.test(info))
                        .map(WorkerInfo::name)
                        .distinct()
                        .count()
                == names.size();
    }

    // ---- what the callers saw

    private boolean wasPlacedHere(final LoadCall call) {
        return formerIds.contains(call.workerId());
    }

    /** Returns the load's calls that were lost with one of these workers. */
    List<LoadCall> lost(final DrillLoad load) {
        return load.calls().where(call -> call.isLost() && wasPlacedHere(call));
    }

    /** Checks how soon placements on these workers stopped, and how soon callers received LOST. */
    void checkTold(final long strikeNs, final List<DrillLoad> loads) {
        final List<LoadCall> lost = loads.stream().flatMap(load -> lost(load).stream()).toList();
        final long placedMs =
                latestMs(
                        loads.stream()
                                .flatMap(load -> load.calls().where(this::wasPlacedHere).stream())
                                .filter(LoadCall::isPlaced)
                                .mapToLong(LoadCall::placedNs),
                        strikeNs);
        final long toldMs = latestMs(lost.stream().mapToLong(LoadCall::endNs), strikeNs);
        ctx.measured("lastPlacedThereMs", placedMs);
        ctx.measured("lostToldMs", toldMs);
        ctx.measured("lost", lost.size());
        // A leader change delays detection, because the election does not count toward timeouts.
        ctx.measured("newTerms", ctx.cluster().newestTerm() - termBefore);
        ctx.check(
                !lost.isEmpty(),
                "the fault causes lost runs",
                "no run was lost, so the drill proves nothing");
        ctx.checkTime(
                placedMs <= MAX_UNTIL_NOTHING_NEW_MS,
                "placements on the workers stop within 3 s",
                "the last one came after " + placedMs + " ms");
        ctx.checkTime(
                toldMs <= MAX_UNTIL_TOLD_MS,
                "callers get LOST within 6 s",
                "the last got it after " + toldMs + " ms");
    }

    private static long latestMs(final LongStream momentsNs, final long strikeNs) {
        return TimeUnit.NANOSECONDS.toMillis(
                momentsNs.map(ns -> ns - strikeNs).filter(ns -> ns > 0).max().orElse(0));
    }

    /** Checks that every call ran or was lost with one of these workers. */
    void checkRanOrLost(final List<DrillLoad> loads) {
        for (final DrillLoad load : loads) {
            ctx.checkNone(
                    load.calls()
                            .where(call -> !call.isOk() && !(call.isLost() && wasPlacedHere(call))),
                    "an at-most-once call either runs or is lost with its worker");
        }
    }

    /** Checks that the restarted workers run calls of a new function. */
    void checkServe() {
        final String function = ctx.name() + "-after";
        ctx.createFunction(function, Duration.ofSeconds(60));
        final List<Long> ids = infos().stream().map(WorkerInfo::workerId).toList();
        final List<DrillLoad> loads = new ArrayList<>();
        int served = 0;
        // A worker's first sandbox starts slowly, so other workers may book a whole load. Retry.
        while (served == 0 && loads.size() < MAX_LOADS) {
            // Without a zone, load could keep all calls on the other workers of a busy host.
            final DrillLoad load =
                    ctx.loadInZone(
                            ctx.shape(function)
                                    .withRate(40 * ctx.settings().perSandbox())
                                    .withRunTime(Duration.ofMillis(500)),
                            infos().get(0).zone());
            loads.add(load);
            load.awaitMoreEnds(60);
            ctx.await("their sandboxes to start", () -> areActive(info -> info.starting() == 0));
            served =
                    load.calls().where(call -> call.isOk() && ids.contains(call.workerId())).size();
        }
        loads.forEach(DrillLoad::stop);
        ctx.measured("servedByReturned", served);
        ctx.check(served > 0, "restarted workers run calls", "nothing ran there");
    }
}
