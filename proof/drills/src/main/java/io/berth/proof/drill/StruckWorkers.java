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

/** Some workers that are struck and come back, as the cell and the callers see it. */
final class StruckWorkers {
    private static final long MAX_UNTIL_NOTHING_NEW_MS = 3_000;
    private static final long MAX_UNTIL_TOLD_MS = 6_000;
    private static final int MAX_LOADS = 5;

    private final DrillContext ctx;
    private final Set<String> names;
    private final Set<Long> formerIds;
    private final Set<Long> formerIncarnations;
    private final long termBefore;

    /** Of workers that are registered now. */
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

    // ---- what the cell says

    /**
     * Slots of a function that are held by invocations on them, or on none of them. The list comes
     * in pages: a slot may be in it twice, with one that has ended and the one after it.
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

    /** Waits until a function holds all its slots, some of them on every one of them. */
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

    /** Waits until a function holds this many slots, on others alone or wherever. */
    void awaitHeld(final String function, final int slots, final boolean elsewhere) {
        ctx.await(
                function + " to hold " + slots + " slots" + (elsewhere ? " elsewhere" : ""),
                () -> placed(function, false) + (elsewhere ? 0 : placed(function, true)) >= slots);
    }

    /**
     * Whoever ran there has been told LOST: the slots stay counted all the same, as it may still be
     * running there (rule 26), so others can't have all of them.
     */
    void checkStillCounted(final String function, final int slots) {
        final int lost = ctx.operator().status().sandboxesLost();
        final long elsewhere = placed(function, false);
        ctx.measured("slotsCounted", lost);
        ctx.check(
                lost > 0 && elsewhere < slots,
                "slots of a lost worker stay counted while it could be running them",
                "%d are, and %d of %d are held elsewhere".formatted(lost, elsewhere, slots));
    }

    /** Waits until all of them are disconnected, then until they are dead or forgotten. */
    void awaitGone(final long strikeNs) {
        ctx.await("the workers to be missed", () -> noneIs(WorkerState.ACTIVE));
        ctx.measured("disconnectedMs", Harness.msSince(strikeNs));
        ctx.await(
                "the workers to be given up",
                () -> noneIs(WorkerState.ACTIVE) && noneIs(WorkerState.DISCONNECTED));
        ctx.measured("deadMs", Harness.msSince(strikeNs));
    }

    private boolean noneIs(final WorkerState state) {
        return infos().stream().noneMatch(info -> info.state() == state);
    }

    /** Waits until every one of them is there, whether it was away or not. */
    void awaitActive() {
        ctx.await("the workers to be active", () -> areActive(info -> true));
    }

    /** Waits until every one of them is there again as a new incarnation. */
    void awaitBack() {
        ctx.await("the workers to be back", this::areBack);
    }

    /** Whether every one of them is there again as a new incarnation. */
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

    /** The calls of a load that were lost with one of them. */
    List<LoadCall> lost(final DrillLoad load) {
        return load.calls().where(call -> call.isLost() && wasPlacedHere(call));
    }

    /** When the last call was placed on one of them, and when the last owner of a run was told. */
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
        // A change of leaders meanwhile takes its time off the balancer's clock.
        ctx.measured("newTerms", ctx.cluster().newestTerm() - termBefore);
        ctx.check(!lost.isEmpty(), "runs are lost", "none was, so nothing was shown");
        ctx.checkTime(
                placedMs <= MAX_UNTIL_NOTHING_NEW_MS,
                "nothing new is placed there within 3 s",
                "the last one came after " + placedMs + " ms");
        ctx.checkTime(
                toldMs <= MAX_UNTIL_TOLD_MS,
                "LOST is told within 6 s",
                "the last one was told after " + toldMs + " ms");
    }

    private static long latestMs(final LongStream momentsNs, final long strikeNs) {
        return TimeUnit.NANOSECONDS.toMillis(
                momentsNs.map(ns -> ns - strikeNs).filter(ns -> ns > 0).max().orElse(0));
    }

    /** Every call ran, or was lost with one of them. */
    void checkRanOrLost(final List<DrillLoad> loads) {
        for (final DrillLoad load : loads) {
            ctx.checkNone(
                    load.calls()
                            .where(call -> !call.isOk() && !(call.isLost() && wasPlacedHere(call))),
                    "a call that may run once runs, or is lost with its worker");
        }
    }

    /** Those that are back run calls: of a new function, which needs sandboxes in every zone. */
    void checkServe() {
        final String function = ctx.name() + "-after";
        ctx.createFunction(function, Duration.ofSeconds(60));
        final List<Long> ids = infos().stream().map(WorkerInfo::workerId).toList();
        final List<DrillLoad> loads = new ArrayList<>();
        int served = 0;
        // A worker's first process starts late. By then others may hold a whole load under
        // bookings.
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
        ctx.check(served > 0, "who is back serves again", "nothing ran there");
    }
}
