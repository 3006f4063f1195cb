package io.berth.simulation;

import static io.berth.simulation.model.VirtualTime.MS;

import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.WorkerPulseDecoder;
import io.berth.simulation.check.KnownLimits;
import io.berth.simulation.check.Step;
import io.berth.simulation.model.Call;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.model.LoadEvent;
import io.berth.simulation.model.ReportedLoad;
import io.berth.simulation.reference.LoadRules;
import io.berth.simulation.view.LiveLoad;
import io.berth.simulation.view.LiveSandbox;
import io.berth.simulation.view.LiveWorker;
import io.berth.simulation.view.StateView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.agrona.DirectBuffer;

/**
 * Checks the load guarantees that hold for any reported values, even without the reference model:
 * reports are rate-limited, faulty workers are avoided, a wait for CPU ends when the function
 * stalls, and errors in the load estimate do not persist.
 */
public final class LoadChecker {
    private record Report(long workerId, long registrationEpoch, long sentNs) {}

    /** Upper bounds of a function's average durations, and the time of its last progress. */
    private static final class Progress {
        private long longestRunNs;
        private long longestStartNs;
        private long lastNs;
    }

    private final World world;
    private final KnownLimits limits;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final WorkerPulseDecoder pulse = new WorkerPulseDecoder();
    private final Map<SimulatedWorker, Report> reports = new HashMap<>();
    private final Map<Long, Progress> progress = new HashMap<>();
    private final Set<Long> faulty = new HashSet<>();
    private int level;

    LoadChecker(final World world, final KnownLimits limits) {
        this.world = world;
        this.limits = limits;
    }

    /** Returns null for anything but a pulse with load. */
    public static ReportedLoad loadOf(final Call command) {
        return command.has("load") ? command.argument("load") : null;
    }

    /** Checks the feature level and the rate of the load reports that a worker sends. */
    void onSent(final SimulatedWorker worker, final DirectBuffer message) {
        if (header.wrap(message, 0).templateId() != WorkerPulseDecoder.TEMPLATE_ID
                || header.version() < WorkerPulseDecoder.coresSinceVersion()) {
            return;
        }
        if (level < LoadRules.LEVEL || pulse.wrapAndApplyHeader(message, 0, header).cores() == 0) {
            throw new CheckFailure(
                    worker.name()
                            + " sends a version 3 pulse that has no load report, or at"
                            + " feature level "
                            + level);
        }
        final Report report =
                new Report(pulse.workerId(), pulse.registrationEpoch(), worker.localNowNs());
        final Report before = reports.put(worker, report);
        if (before != null
                && before.workerId == report.workerId
                && before.registrationEpoch == report.registrationEpoch
                && report.sentNs - before.sentNs < LoadRules.REPORT_INTERVAL_NS) {
            throw new CheckFailure(
                    worker.name()
                            + " reports its load again after "
                            + (report.sentNs - before.sentNs) / MS
                            + " ms");
        }
    }

    /** Tracks the feature level. Called for every entry, even after a restore. */
    void onEntry(final Call command) {
        if (command.name().equals("newTerm") && command.number("featureLevel") > level) {
            if (level > 0) {
                world.coverage.add(LoadEvent.LEVEL_RAISES);
            }
            level = (int) command.number("featureLevel");
        }
    }

    void onStep(final Step step) {
        final Set<Long> faultyBefore = Set.copyOf(faulty);
        final ReportedLoad load = loadOf(step.command());
        if (load != null && !step.said("workerAck").isEmpty()) {
            world.coverage.add(LoadEvent.REPORTS);
            faulty.remove(step.command().number("workerId"));
            if (load.isFaulty()) {
                faulty.add(step.command().number("workerId"));
            }
        }
        if (!faultyBefore.isEmpty()) {
            checkStarts(step, faultyBefore);
        }
        noteProgress(step);
        step.after().load().waits().forEach((id, wait) -> checkWait(id, wait, step));
    }

    private void checkStarts(final Step step, final Set<Long> faultyBefore) {
        for (final Call start : step.said("startSandbox")) {
            final long target = start.number("workerId");
            if (start.argument("kind") != SandboxKind.PROCESS
                    || step.before().sandboxes().containsKey(start.number("sandboxId"))
                    || !faulty.contains(target)
                    || !faultyBefore.contains(target)) {
                continue;
            }
            for (final LiveWorker other : step.after().workers().values()) {
                final LiveWorker before = step.before().workers().get(other.workerId());
                if (other.isActive()
                        && before != null
                        && before.isActive()
                        && !step.is("workerHello")
                        && !faulty.contains(other.workerId())
                        && !faultyBefore.contains(other.workerId())) {
                    throw new CheckFailure(
                            "a sandbox starts on a faulty worker instead of on "
                                    + other.name()
                                    + ": "
                                    + start);
                }
            }
        }
    }

    private void noteProgress(final Step step) {
        for (final Call one : step.entry()) {
            final LiveSandbox sandbox =
                    one.has("sandboxId")
                            ? step.before().sandboxes().get(one.number("sandboxId"))
                            : null;
            if (sandbox == null) {
                continue;
            }
            final Progress known =
                    progress.computeIfAbsent(sandbox.functionId(), id -> new Progress());
            final String kind = one.has("kind") ? one.argument("kind").toString() : one.name();
            if (kind.equals("STARTED")) {
                known.longestStartNs = Math.max(known.longestStartNs, one.number("durationNs"));
            } else if (kind.equals("COMPLETED") || kind.equals("FAILED")) {
                known.longestRunNs = Math.max(known.longestRunNs, one.number("durationNs"));
            } else if (kind.equals("bookingRuns") && one.number("runs") > 0) {
                known.longestRunNs =
                        Math.max(known.longestRunNs, one.number("busyNs") / one.number("runs"));
            } else {
                continue;
            }
            known.lastNs = step.nowNs();
        }
    }

    /** Checks that a stalled function stops waiting for CPU, using maxima in place of averages. */
    private void checkWait(final long id, final LiveLoad.Wait wait, final Step step) {
        final LiveLoad.Wait before = step.before().load().waits().get(id);
        if (before == null || before.sinceNs() != wait.sinceNs()) {
            world.coverage.add(LoadEvent.HOLDS);
        }
        final KnownLimits.Function function = limits.knows(id) ? limits.function(id) : null;
        if (function == null || !wait.isHeld() || !step.after().isAtRest()) {
            return;
        }
        final Progress known = progress.computeIfAbsent(id, key -> new Progress());
        known.longestStartNs =
                Math.max(known.longestStartNs, function.settings().expectedStartUpNs());
        final long boundNs =
                LoadRules.RETRY_NS
                        + LoadRules.stallNs(known.longestRunNs, known.longestStartNs, true);
        final long stalledNs = step.nowNs() - Math.max(known.lastNs, wait.sinceNs());
        final String tenant = function.settings().tenant();
        if (stalledNs > boundNs
                && limits.inFlight(tenant, step.after())
                        < limits.tenant(tenant).concurrencyLimit()) {
            throw new CheckFailure(
                    function.settings().name()
                            + " waits for CPU although no call has ended for "
                            + stalledNs / MS
                            + " ms");
        }
    }

    /** Describes a wrong load estimate, or returns null. Assumes idle workers and sound meters. */
    String lastingError(final StateView state) {
        for (final LiveWorker known : state.workers().values()) {
            final LiveLoad.Cpu cpu = state.load().workers().get(known.workerId());
            if (known.isActive()
                    && (cpu.calls() + cpu.bookings() + cpu.starts() != 0
                            || !isAsMetered(known, cpu))) {
                return known.name() + " is idle, but its estimated load is " + cpu;
            }
        }
        return null;
    }

    private boolean isAsMetered(final LiveWorker known, final LiveLoad.Cpu cpu) {
        for (final SimulatedWorker worker : world.workers) {
            if (level >= LoadRules.LEVEL
                    && worker.isRunning()
                    && worker.incarnation() == known.incarnation()
                    && worker.meter() != null) {
                return !cpu.isFaulty()
                        && cpu.available() > 0
                        && Math.abs(cpu.available() - worker.cpu().available())
                                < LoadRules.reportStep(worker.cpu().cores);
            }
        }
        return true;
    }
}
