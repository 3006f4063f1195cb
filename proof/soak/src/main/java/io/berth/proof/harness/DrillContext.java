package io.berth.proof.harness;

import io.berth.client.FunctionSettings;
import io.berth.client.protocol.InvokeRequest;
import io.berth.history.CheckerSettings;
import io.berth.history.HistoryChecker;
import io.berth.history.HistoryReport;
import io.berth.ops.local.CounterFile;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.NodeView;
import io.berth.proof.load.CallLog;
import io.berth.proof.load.ClientLoadTarget;
import io.berth.proof.load.LoadCall;
import io.berth.proof.load.LoadSchedule;
import io.berth.proof.load.LoadTally;
import io.berth.proof.load.OpenEndedRate;
import io.berth.proof.load.SlotProbe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** The harness of one drill, which also starts loads and collects checks and measurements. */
public final class DrillContext extends Harness {
    /** Tenant of the functions that drills make. */
    public static final String TENANT = "drill";

    private static final int TENANT_CONCURRENCY = 10_000;
    private static final int MAX_QUEUED = 100_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RUN_TIME = Duration.ofMillis(20);
    private static final Duration DEADLINE = Duration.ofSeconds(30);
    private static final Duration QUIET_LIMIT = Duration.ofSeconds(30);
    private static final Duration LONGEST_PROBE = Duration.ofSeconds(3);

    private final DrillSettings settings;
    private final String name;
    private final Map<String, Object> measured = new LinkedHashMap<>();
    private final List<String> violations = new ArrayList<>();
    private boolean leavesOutTimes;
    private final List<DrillLoad> loads = new ArrayList<>();
    private final Map<String, FunctionSettings> limited = new LinkedHashMap<>();
    private UnaryOperator<FunctionSettings> deployment = UnaryOperator.identity();
    private int checks;

    /**
     * @param shared a cluster that runs already and stays, for {@link #cluster()}; null: none.
     */
    DrillContext(
            final DrillSettings settings,
            final String name,
            final LocalCluster shared,
            final Consumer<String> steps) {
        super(steps, shared);
        this.settings = settings;
        this.name = name;
    }

    public DrillSettings settings() {
        return settings;
    }

    /** Returns the drill's name, which is also the name of its default function. */
    public String name() {
        return name;
    }

    /** Returns a cluster configuration from the settings, which the drill may extend. */
    @Override
    public LocalClusterContext newCluster() {
        return super.newCluster()
                .nodes(settings.nodes())
                .workers(settings.workers())
                .failoverProfile(settings.failoverProfile())
                .directory(settings.keep() == null ? null : settings.keep().resolve(name));
    }

    // ---- the load

    /** Creates a synthetic function of {@link #TENANT} without reserved concurrency. */
    public void createFunction(final String function, final Duration timeout) {
        createFunction(function, timeout, FunctionSettings.NONE_RESERVED);
    }

    /** Creates a synthetic function of {@link #TENANT}. */
    public void createFunction(final String function, final Duration timeout, final long reserved) {
        setTenant(TENANT, TENANT_CONCURRENCY);
        createFunction(synthetic(TENANT, function, timeout, reserved, MAX_QUEUED));
    }

    /** Sets a transformation that gives each later function different code with equal behaviour. */
    public void deployWith(final UnaryOperator<FunctionSettings> code) {
        deployment = code;
    }

    /** Creates the function. With reserved concurrency, its slots are probed after the drill. */
    @Override
    public void createFunction(final FunctionSettings function) {
        super.createFunction(deployment.apply(function));
        if (settings.perSandbox() > 1) {
            operator().setPerSandbox(function.tenant(), function.name(), settings.perSandbox());
        }
        if (function.reservedConcurrency() != FunctionSettings.NONE_RESERVED) {
            limited.put(function.name(), function);
        }
    }

    /** Returns the default load for a function: the configured rate, 20 ms runs, 30 s deadlines. */
    public LoadShape shape(final String function) {
        return new LoadShape(
                TENANT, function, settings.ratePerSecond(), RUN_TIME, DEADLINE, false, true);
    }

    /** Returns the default load for the function that is named after the drill. */
    public LoadShape shape() {
        return shape(name);
    }

    /** Starts a steady load, which stops at the end of the drill at the latest. */
    public DrillLoad load(final LoadShape shape) {
        return loadInZone(shape, InvokeRequest.ANY_ZONE);
    }

    /** Starts a steady load whose calls prefer a zone. */
    public DrillLoad loadInZone(final LoadShape shape, final int zone) {
        return load(
                shape,
                OpenEndedRate.steady(shape.ratePerSecond(), 1, shape.runTime().toNanos()),
                zone);
    }

    /** Starts a load that makes {@code count} calls together, {@code delay} after connecting. */
    public DrillLoad batch(final LoadShape shape, final int count, final Duration delay) {
        return load(
                shape,
                OpenEndedRate.batch(count, 1, shape.runTime().toNanos(), delay.toNanos()),
                InvokeRequest.ANY_ZONE);
    }

    private DrillLoad load(final LoadShape shape, final LoadSchedule schedule, final int zone) {
        final ClientLoadTarget target =
                connect(shape.deadline(), shape.tenant(), List.of(shape.function()));
        target.safeToRepeat(shape.safeToRepeat());
        target.preferZone(zone);
        if (settings.transfers()) {
            target.withTransfers();
        }
        if (!shape.mayBook()) {
            target.withoutBookings();
        }
        final DrillLoad load =
                own(new DrillLoad(schedule, target, shape.deadline(), new CallLog()));
        loads.add(load);
        return load;
    }

    /** Creates the drill's function, starts a load, and returns after about {@code seconds}. */
    public DrillLoad steadyLoad(final int seconds) {
        createFunction(name, TIMEOUT);
        final DrillLoad load = load(shape());
        load.awaitMoreEnds(seconds * settings.ratePerSecond());
        return load;
    }

    /** Starts a load without bookings on a separate function, so that every call needs a leader. */
    public DrillLoad loggedLoad(final LoadShape shape) {
        return loggedLoad(shape, FunctionSettings.NONE_RESERVED);
    }

    /** Like {@link #loggedLoad(LoadShape)}, for a function with reserved concurrency. */
    public DrillLoad loggedLoad(final LoadShape shape, final long reserved) {
        final String function = shape.function() + "-logged";
        createFunction(function, TIMEOUT, reserved);
        return load(shape.withFunction(function).withoutBookings());
    }

    // ---- checks and measurements

    /** Records a number or text for the report. The key includes the unit. */
    public void measured(final String key, final Object value) {
        measured.put(key, value);
        step("  " + key + " = " + value);
    }

    /**
     * Checks a guarantee. A violation does not stop the drill, but fails it at the end.
     *
     * @param promise the guarantee, in words.
     * @param seen the observation to report if the guarantee is violated.
     */
    public void check(final boolean holds, final String promise, final Object seen) {
        checks++;
        if (!holds) {
            violation(promise + ": " + seen);
        }
    }

    /** Checks a timing-dependent guarantee. With {@code --measure-only}, only logs a violation. */
    public void checkTime(final boolean holds, final String promise, final Object seen) {
        if (settings.judgesTimes() && !leavesOutTimes) {
            check(holds, promise, seen);
        } else if (!holds) {
            step("not enforced: " + promise + ": " + seen);
        }
    }

    /** From now on, {@link #checkTime} only reports a missed limit. */
    public void leaveOutTimes() {
        leavesOutTimes = true;
    }

    void violation(final String text) {
        violations.add(text);
        step("VIOLATION: " + text);
    }

    /** Checks that every call of a load ran. */
    public void checkAllRan(final DrillLoad load) {
        load.stop();
        measured("calls", load.sent());
        checkRan(load, load.sent(), "every call runs");
    }

    /** Checks that exactly {@code wanted} calls of a stopped load completed. */
    public void checkRan(final DrillLoad load, final int wanted, final String promise) {
        final LoadTally tally = load.tally();
        check(
                tally.completed() == wanted,
                promise,
                "%d of %d ran; %d unknown, %d with a function error, rejected %s"
                        .formatted(
                                tally.completed(),
                                wanted,
                                tally.lostEnds(),
                                tally.functionErrors(),
                                tally.rejectedByReason()));
    }

    /** Checks that the list of calls that violate a guarantee is empty. */
    public void checkNone(final List<LoadCall> wrong, final String promise) {
        check(
                wrong.isEmpty(),
                promise,
                "violated by %d calls, such as %s"
                        .formatted(wrong.size(), wrong.stream().findFirst()));
    }

    /** Checks that no sandbox has stopped or died since {@code sandboxes} was created. */
    public void checkNoneGone(final SandboxCount sandboxes) {
        final long gone = sandboxes.gone();
        measured("warmLost", gone);
        // Cancelling a run, as at its caller's deadline, stops a sandbox with several slots.
        final long mayGo =
                settings.perSandbox() == 1 ? 0 : cluster().sumOfWorkers("berth-worker-cancelled");
        check(gone <= mayGo, "no warm sandbox is lost", gone + " were stopped or died");
    }

    // ---- invariants of all drills

    /**
     * Checks the final invariants: every call has an outcome, no slot is held or was granted twice,
     * no node has errors, and all nodes have the same state.
     */
    void checkSoundness() {
        for (final DrillLoad load : loads) {
            final int open = load.stop();
            check(open == 0, "every call finishes by its deadline", open + " did not finish");
        }
        if (!hasCluster()) {
            return;
        }
        final boolean quiet = awaitQuiet(QUIET_LIMIT);
        check(quiet, "no slot is held after all calls finish", operator().status());
        if (quiet) {
            limited.values().forEach(this::probeSlots);
        }
        checkCounters();
        checkHistory(isQuiet(operator().status()));
    }

    /** Checks that no slot has leaked, by using all slots concurrently. */
    private void probeSlots(final FunctionSettings function) {
        final Duration half = Duration.ofNanos(function.timeoutNs() / 2);
        final SlotProbe.Seen seen;
        try (ClientLoadTarget target =
                connect(DEADLINE, function.tenant(), List.of(function.name()))) {
            seen =
                    SlotProbe.run(
                            target,
                            0,
                            (int) function.reservedConcurrency(),
                            half.compareTo(LONGEST_PROBE) < 0 ? half : LONGEST_PROBE,
                            DEADLINE.multipliedBy(2));
        }
        step("  slots of " + function.name() + ": " + seen);
        // For minutes after a raise of the cluster epoch, half of each limit is set aside.
        check(
                seen.holds() || seen.holdsHalved() && operator().cellEpoch().raises() > 0,
                "afterwards, all slots of " + function.name() + " can be used concurrently",
                seen);
    }

    /** Checks the counters of workers and nodes. A worker without counters fails the check. */
    private void checkCounters() {
        for (final LocalProcess worker : cluster().workers()) {
            final OptionalLong twice =
                    CounterFile.read(worker)
                            .map(counters -> counters.labelled("berth-worker-double-granted"))
                            .orElse(OptionalLong.empty());
            check(
                    twice.isPresent() && twice.getAsLong() == 0,
                    "all workers are running at the end, and none had a slot granted twice",
                    "double grants on %s: %s".formatted(worker.name(), twice));
        }
        check(haveOneState(), "all nodes have the same state", cluster().views());
        for (final NodeView view : cluster().views()) {
            check(view.running(), "all nodes run at the end", view + unexpectedExits());
            check(view.internalErrors() == 0, "no node has internal errors", view);
        }
    }

    /** Checks the history that clients and workers recorded, independently of the balancer. */
    private void checkHistory(final boolean quiet) {
        final HistoryReport report =
                HistoryChecker.check(cluster().history().recorded(quiet), CheckerSettings.strict());
        if (report != null) {
            step(report.toText());
            check(report.holds(), "the recorded history violates no guarantee", report.complaint());
        }
    }

    DrillReport report(final long seconds) {
        return new DrillReport(name, null, settings.seed(), seconds, checks, measured, violations);
    }
}
