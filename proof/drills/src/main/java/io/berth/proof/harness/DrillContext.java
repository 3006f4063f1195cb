package io.berth.proof.harness;

import io.berth.client.FunctionSettings;
import io.berth.client.protocol.InvokeRequest;
import io.berth.history.CheckerSettings;
import io.berth.history.HistoryChecker;
import io.berth.history.HistoryReport;
import io.berth.ops.cluster.NodeView;
import io.berth.ops.local.CounterFile;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.LocalProcess;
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

/** What a drill works with: a harness with loads, and the book of what was checked and measured. */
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

    /** What the drill is run with. */
    public DrillSettings settings() {
        return settings;
    }

    /** As the drill is called, and the function that it loads. */
    public String name() {
        return name;
    }

    /** What the cluster is made of by the settings; a drill may add to it before it starts it. */
    @Override
    public LocalClusterContext newCluster() {
        return super.newCluster()
                .nodes(settings.nodes())
                .workers(settings.workers())
                .failoverProfile(settings.failoverProfile())
                .directory(settings.keep() == null ? null : settings.keep().resolve(name));
    }

    // ---- the load

    /** Makes a synthetic function of {@link #TENANT} without a reservation. */
    public void createFunction(final String function, final Duration timeout) {
        createFunction(function, timeout, FunctionSettings.NONE_RESERVED);
    }

    /** Makes a synthetic function of {@link #TENANT}. */
    public void createFunction(final String function, final Duration timeout, final long reserved) {
        setTenant(TENANT, TENANT_CONCURRENCY);
        createFunction(synthetic(TENANT, function, timeout, reserved, MAX_QUEUED));
    }

    /** Gives each function that is made from now on other code, which does the same. */
    public void deployWith(final UnaryOperator<FunctionSettings> code) {
        deployment = code;
    }

    /** The slots of a function with a reservation are probed when the drill is over. */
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

    /**
     * A load on a function of {@link #TENANT} at the rate of the settings: runs of 20 ms, deadlines
     * of 30 s.
     */
    public LoadShape shape(final String function) {
        return new LoadShape(
                TENANT, function, settings.ratePerSecond(), RUN_TIME, DEADLINE, false, true);
    }

    /** The same on the function that is called as the drill. */
    public LoadShape shape() {
        return shape(name);
    }

    /** Starts a steady load; the drill stops it, at the latest when it ends. */
    public DrillLoad load(final LoadShape shape) {
        return loadInZone(shape, InvokeRequest.ANY_ZONE);
    }

    /** The same with calls that ask for a zone. */
    public DrillLoad loadInZone(final LoadShape shape, final int zone) {
        return load(
                shape,
                OpenEndedRate.steady(shape.ratePerSecond(), 1, shape.runTime().toNanos()),
                zone);
    }

    /** Makes a number of calls at once, a while after its client is connected, and no more. */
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

    /** Makes the drill's function and loads it. @return once it has run for some seconds. */
    public DrillLoad steadyLoad(final int seconds) {
        createFunction(name, TIMEOUT);
        final DrillLoad load = load(shape());
        load.awaitMoreEnds(seconds * settings.ratePerSecond());
        return load;
    }

    /** The same load on another function, through the log: booked calls do not miss a leader. */
    public DrillLoad loggedLoad(final LoadShape shape) {
        final String function = shape.function() + "-logged";
        createFunction(function, TIMEOUT);
        return load(shape.withFunction(function).withoutBookings());
    }

    // ---- the book

    /** Something that was measured, with its unit in the key, or seen: a number or a text. */
    public void measured(final String key, final Object value) {
        measured.put(key, value);
        step("  " + key + " = " + value);
    }

    /**
     * Checks a promise; the drill goes on in any case, and fails at its end if one did not hold.
     *
     * @param promise what must hold, in words.
     * @param seen what is there instead.
     */
    public void check(final boolean holds, final String promise, final Object seen) {
        checks++;
        if (!holds) {
            violation(promise + ": " + seen);
        }
    }

    /** Checks a time, or that something rare did not happen, where times are judged. */
    public void checkTime(final boolean holds, final String promise, final Object seen) {
        if (settings.judgesTimes()) {
            check(holds, promise, seen);
        } else if (!holds) {
            step("not judged here: " + promise + ": " + seen);
        }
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

    /** Checks that so many calls ran, of a load that is over. */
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

    /** Checks that there is none of these calls. */
    public void checkNone(final List<LoadCall> wrong, final String promise) {
        check(
                wrong.isEmpty(),
                promise,
                "not so with %d calls, as %s".formatted(wrong.size(), wrong.stream().findFirst()));
    }

    /** Checks that no sandbox has gone since they were counted. */
    public void checkNoneGone(final SandboxCount sandboxes) {
        final long gone = sandboxes.gone();
        measured("warmLost", gone);
        // A run that is cancelled, as at its caller's deadline, ends the sandbox that it shares.
        final long mayGo =
                settings.perSandbox() == 1 ? 0 : cluster().sumOfWorkers("berth-worker-cancelled");
        check(gone <= mayGo, "no warm sandbox goes", gone + " were stopped or died");
    }

    // ---- what holds in general

    /**
     * Checks what must hold at the end of any drill: every call of every load has ended, nothing is
     * held or waits, nothing was granted twice, no node is in error, one state on all nodes.
     */
    void checkSoundness() {
        for (final DrillLoad load : loads) {
            final int open = load.stop();
            check(open == 0, "every call ends by its deadline", open + " have not ended");
        }
        if (!hasCluster()) {
            return;
        }
        final boolean quiet = awaitQuiet(QUIET_LIMIT);
        check(quiet, "when all have ended no slot is held", operator().status());
        if (quiet) {
            limited.values().forEach(this::probeSlots);
        }
        checkCounters();
        checkHistory(isQuiet(operator().status()));
    }

    /** No slot has leaked and none is given too many, whatever anybody counts. */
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
        check(
                seen.holds(),
                "in the end all slots of " + function.name() + " can be held at once",
                seen);
    }

    /** Counters that are not there show nothing: that is no promise kept. */
    private void checkCounters() {
        for (final LocalProcess worker : cluster().workers()) {
            final OptionalLong twice =
                    CounterFile.read(worker)
                            .map(counters -> counters.labelled("berth-worker-double-granted"))
                            .orElse(OptionalLong.empty());
            check(
                    twice.isPresent() && twice.getAsLong() == 0,
                    "all workers run at the end, and no slot of theirs was granted twice",
                    "%s says %s".formatted(worker.name(), twice));
        }
        check(haveOneState(), "all nodes have one state", cluster().views());
        for (final NodeView view : cluster().views()) {
            check(view.running(), "all nodes run at the end", view);
            check(view.internalErrors() == 0, "no node has internal errors", view);
        }
    }

    /** Checks what clients and workers recorded, whatever the balancer counts. */
    private void checkHistory(final boolean quiet) {
        final HistoryReport report =
                HistoryChecker.check(cluster().history().recorded(quiet), CheckerSettings.strict());
        if (report != null) {
            step(report.toText());
            check(
                    report.holds(),
                    "the history of clients and workers keeps every promise",
                    report.complaint());
        }
    }

    DrillReport report(final long seconds) {
        return new DrillReport(name, null, settings.seed(), seconds, checks, measured, violations);
    }
}
