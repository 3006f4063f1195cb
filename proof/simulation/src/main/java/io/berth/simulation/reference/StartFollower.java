package io.berth.simulation.reference;

import static io.berth.simulation.reference.Reconciler.check;

import io.berth.schemas.protocol.KeepAlivePolicy;
import io.berth.schemas.protocol.SandboxState;
import io.berth.simulation.model.Call;
import io.berth.simulation.model.LoadEvent;
import io.berth.simulation.reference.NaiveRecords.Box;
import io.berth.simulation.reference.NaiveRecords.Function;
import io.berth.simulation.reference.NaiveRecords.Worker;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** Checks the state machine's sandbox starts and applies them to the reference model. */
final class StartFollower {
    private final NaiveCluster cell;
    private final NaiveGate gate;
    private final MoveFollower moves;
    private final Choices choices;
    private final Map<Function, Integer> queuedBefore = new HashMap<>();
    private final Set<Function> started = new LinkedHashSet<>();

    StartFollower(final NaiveCluster cell, final NaiveGate gate, final MoveFollower moves) {
        this.cell = cell;
        this.gate = gate;
        this.moves = moves;
        choices = new Choices(cell);
    }

    /** Records the queue lengths. Call after the entry's command, before its grants and starts. */
    void begin() {
        started.clear();
        queuedBefore.clear();
        cell.functions.values().forEach(f -> queuedBefore.put(f, f.queued()));
    }

    /** Checks the number of starts in flight. Call after all starts of the entry. */
    void end() {
        started.forEach(function -> checkStarts(function, queuedBefore.get(function)));
    }

    /** Checks and applies a start; {@code isForArrival} if the entry's request is unanswered. */
    void follow(final Call start, final boolean isForArrival) {
        final Worker worker = cell.workers.get(start.number("workerId"));
        final Function function = cell.functions.get(start.number("functionId"));
        check(
                function != null && !function.deleted,
                "a sandbox starts for an unknown function",
                start);
        check(worker.isActive(), "a sandbox starts on a worker that is not ACTIVE", start);
        check(
                function.version == start.number("functionVersion"),
                "a sandbox starts with the wrong function version",
                start);
        check(
                function.perSandbox == start.number("sandboxSlots"),
                "a sandbox starts with the wrong number of slots",
                start);
        check(
                cell.carriesLabels(worker, function),
                "a sandbox starts on a worker without the required labels",
                start);
        check(
                cell.isPreferred(worker, function),
                "a sandbox starts away from its preferred labels",
                start);
        check(!cell.isBarred(worker, function), "a sandbox starts on a faulty worker", start);
        check(
                cell.hasRoom(worker, function) && cell.isBelowMostStarts(worker, function),
                "a sandbox starts where it does not fit",
                start);
        check(
                !cell.load.isClear || cell.fits(worker, function),
                "a sandbox starts while other starts occupy the CPUs",
                start);
        check(function.backoffUntilNs <= cell.nowNs, "a sandbox starts during the back-off", start);
        if (takeReplacement(function, worker)) {
            gate.look();
            payStart(function, start, true);
        } else {
            followUnrequested(function, worker, start, isForArrival);
        }
        cell.start(
                new Box(
                        start.number("sandboxId"),
                        function,
                        worker,
                        start.number("commandNumber"),
                        cell.nowNs));
    }

    /** Returns whether another worker asked for this start, and counts that request as served. */
    private boolean takeReplacement(final Function function, final Worker worker) {
        return cell.leaving.stream()
                .filter(box -> box.function == function && box.worker != worker)
                .findFirst()
                .map(cell.leaving::remove)
                .orElse(false);
    }

    private void followUnrequested(
            final Function function,
            final Worker worker,
            final Call start,
            final boolean isForArrival) {
        checkNotAvoided(worker, function, start);
        final String noMove = moves.objection(function, worker);
        checkCause(function, worker, noMove, isForArrival);
        if (cell.load.isClear) {
            checkChoice(function, worker, noMove == null);
        }
        if (noMove != null) {
            started.add(function);
        }
        gate.look();
        payStart(function, start, noMove == null);
    }

    /** Checks that a start that is not provisioned or prewarmed serves a queued call or a move. */
    private void checkCause(
            final Function function,
            final Worker worker,
            final String noMove,
            final boolean isForArrival) {
        if (isAhead(function)
                || cell.allocated(function) < function.settings.provisionedConcurrency()
                || !cell.load.isClear) {
            return;
        }
        if (function.queued() == 0) {
            check(noMove == null, "a start for which no call waits is not a valid move", noMove);
            moves.started(function);
        } else if (noMove != null && !isForArrival) {
            gate.checkStart(function, worker);
        }
    }

    private void checkChoice(
            final Function function, final Worker worker, final boolean mayBeMove) {
        check(
                choices.isBestForStart(worker, function, mayBeMove),
                "a sandbox starts on a loaded worker, though it fits on a better one",
                worker.name);
        check(
                mayBeMove || !choices.overridesPolicy(worker, function),
                "a start ignores the policy's worker, which has a free core",
                worker.name);
        if (!cell.load.hasFreeCore(worker)) {
            cell.count.accept(LoadEvent.STARTS_WITHOUT_FREE_CORE);
        }
    }

    private boolean isAhead(final Function function) {
        return cell.policy.keepAlive() == KeepAlivePolicy.HISTOGRAM
                && function.boxes.stream().noneMatch(Box::isOfUse);
    }

    /** Checks that suspect workers and the worker of the last failed start are tried last. */
    private void checkNotAvoided(final Worker worker, final Function function, final Call start) {
        if (cell.isSuspect(worker, function) || function.failures.last == worker) {
            check(
                    cell.workers.values().stream()
                            .noneMatch(
                                    w ->
                                            w != worker
                                                    && !cell.isSuspect(w, function)
                                                    && cell.fits(w, function)),
                    "a sandbox starts where others have failed, though it fits elsewhere",
                    start);
        }
        if (cell.isSuspect(worker, function)
                && cell.level >= LoadRules.LEVEL
                && cell.load.isClear) {
            check(
                    !cell.surelyAwaitsHealthy(function),
                    "a sandbox starts on a suspect worker, though a healthy one will have capacity",
                    start);
        }
    }

    private void payStart(final Function function, final Call start, final boolean mayBeMove) {
        final long allocated = cell.allocated(function);
        if (isAhead(function)) {
            function.scaleUp.perhapsTake(cell.nowNs);
            function.provision.perhapsTake(cell.nowNs);
        } else if (allocated >= function.settings.provisionedConcurrency()) {
            check(
                    function.scaleUp.canHaveOne(cell.nowNs),
                    "a sandbox start exceeds the scale-up rate",
                    start);
            function.scaleUp.take(cell.nowNs);
        } else if (function.queued() == 0 && !mayBeMove) {
            check(
                    function.provision.canHaveOne(cell.nowNs),
                    "a sandbox start exceeds the provisioning rate",
                    start);
            function.provision.take(cell.nowNs);
        } else {
            check(
                    function.scaleUp.canHaveOne(cell.nowNs)
                            || function.provision.canHaveOne(cell.nowNs),
                    "a sandbox start exceeds the scale-up and provisioning rates",
                    start);
            function.scaleUp.perhapsTake(cell.nowNs);
            function.provision.perhapsTake(cell.nowNs);
        }
    }

    private void checkStarts(final Function function, final int queuedBefore) {
        final long starting =
                function.boxes.stream()
                        .filter(b -> b.is(SandboxState.STARTING) && !b.isStale())
                        .filter(b -> !b.worker.isDraining())
                        .count();
        final int ahead = cell.policy.keepAlive() == KeepAlivePolicy.HISTOGRAM ? 1 : 0;
        check(
                starting
                        <= (queuedBefore + function.perSandbox - 1) / function.perSandbox
                                + ahead
                                + function.settings.provisionedConcurrency(),
                "more starts in flight than invocations waiting",
                function.id);
    }
}
