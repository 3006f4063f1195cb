package io.berth.simulation;

import static io.berth.simulation.model.VirtualTime.MS;
import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.client.protocol.ClientEnd;
import io.berth.schemas.protocol.SandboxState;
import io.berth.simulation.check.CallChecker;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.view.LiveSandbox;
import io.berth.simulation.view.StateView;
import io.berth.simulation.workload.BadStarts;
import java.util.function.BooleanSupplier;

/**
 * Simulates Berth in one thread from a seed: the real state machine behind a simulated Raft log,
 * the real client and worker protocols, a virtual clock and injected faults. Every entry is
 * checked. Finally the faults stop, all open calls must end and all slots must be released.
 *
 * <p>Deterministic: the same settings give the same run, with the same digest.
 */
public final class Simulation {
    /** Time to settle: the longest grace period, timeout and margin, a report, and some slack. */
    private static final long QUIET_NS = 240 * SECOND;

    private static final long START_NS = 60 * SECOND;

    private final World world;
    private final FaultPlan plan;
    private long startedNs;
    private long quietNs = Long.MAX_VALUE;

    public Simulation(final SimulationSettings settings) {
        this(settings, Tampering.NONE);
    }

    /** Creates a simulation with an injected violation that the checker must find. */
    public Simulation(final SimulationSettings settings, final Tampering tampering) {
        world = new World(settings, tampering);
        plan = new FaultPlan(world);
    }

    /** Runs the simulation to its end; throws {@link SimulationFailure} if a check fails. */
    public SimulationResult run() {
        try {
            begin();
            plan.start();
            startedNs = world.time.nowNs();
            until(
                    () ->
                            world.checker.entries() >= world.settings.entries()
                                    || world.time.nowNs() - startedNs >= world.settings.activeNs(),
                    Long.MAX_VALUE,
                    "entries");
            finish();
            return result();
        } catch (final RuntimeException | StackOverflowError e) {
            throw failure(e);
        }
    }

    /** Stops the faults and checks that all calls end validly and all slots are released. */
    void finish() {
        quieten();
        if (world.tampering.asksOnlyTheHistory()) {
            pass(QUIET_NS / 4);
        } else {
            checkByTheLog();
            // A run on a worker that was declared dead may continue until the worker learns that.
            until(this::nothingRuns, world.time.nowNs() + QUIET_NS, "every run to end");
        }
        // A history has no record for a run that never reached its server.
        if (!world.settings.routing()) {
            world.history.finish();
        }
    }

    private boolean nothingRuns() {
        for (final SimulatedWorker worker : world.workers) {
            if (worker.isRunning() && worker.protocol().running() > 0) {
                return false;
            }
        }
        return true;
    }

    private void checkByTheLog() {
        until(this::nothingIsLeft, world.time.nowNs() + QUIET_NS, "everything to end");
        until(
                () -> world.checker.missing() == null,
                world.time.nowNs() + QUIET_NS,
                "the provisioned sandboxes to start");
        until(
                () -> world.checker.loadError() == null,
                world.time.nowNs() + QUIET_NS / 4,
                "the load estimates to be correct");
        until(
                () -> world.checker.missingSeats() == null,
                world.time.nowNs() + QUIET_NS,
                "the seats to start");
        world.checker.calls().checkNoneOverdue();
        if (!world.checker.wasRestored()) {
            world.checker.calls().checkAgainstLog();
        }
    }

    /** Elects a leader, starts all processes and waits until the cluster is initialised. */
    void begin() {
        if (!world.settings.faults()) {
            world.cluster.becomeReliable();
        }
        world.cluster.elect(0);
        world.operator.start();
        for (final SimulatedWorker worker : world.workers) {
            worker.start();
        }
        for (final SimulatedClient client : world.clients) {
            client.start();
        }
        until(world.operator::isInitialised, START_NS, "the cluster to be initialised");
    }

    /** Starts the random calls, commands and faults, for a test that adds its own. */
    void startFaults() {
        plan.start();
    }

    /** Returns the simulated world, for scripted tests. */
    World world() {
        return world;
    }

    /** Runs the simulation until the condition holds; fails after {@code latestNs}. */
    void until(final BooleanSupplier condition, final long latestNs, final String what) {
        while (!condition.getAsBoolean()) {
            if (!world.time.step() || world.time.nowNs() > latestNs) {
                throw new CheckFailure("timed out waiting for " + what + stillOpen());
            }
        }
    }

    /** Runs the simulation for the given duration. */
    void pass(final long durationNs) {
        final boolean[] over = new boolean[1];
        world.time.after(durationNs, () -> over[0] = true);
        until(() -> over[0], Long.MAX_VALUE, "time to pass");
    }

    /** Stops faults and new calls, and restarts crashed processes. */
    void quieten() {
        plan.stop();
        world.trace.add("world", () -> "---- no more calls or faults from here on ----");
        world.cluster.becomeReliable();
        quietNs = world.time.nowNs();
        for (final SimulatedWorker worker : world.workers) {
            if (worker.isRetired()) {
                world.time.after(SECOND, worker::crash);
            } else {
                world.time.after(SECOND, worker::startAgain);
                watchForEndlessRuns(worker);
            }
        }
        for (final SimulatedClient client : world.clients) {
            client.stopCallingAgain();
            world.time.after(SECOND, client::startAgain);
        }
        if (world.script instanceof BadStarts starts) {
            starts.heal();
        }
        putBackIntoUse();
    }

    /** Periodically undrains all workers, because the operator may be without a session. */
    private void putBackIntoUse() {
        world.operator.putBackIntoUse();
        if (world.settings.outages()) {
            world.operator.setOutage(0);
        }
        world.time.after(15 * SECOND, this::putBackIntoUse);
    }

    /** Restarts a worker with an endless run, which would correctly hold its slot forever. */
    private void watchForEndlessRuns(final SimulatedWorker worker) {
        world.time.after(
                10 * SECOND,
                () -> {
                    if (worker.sandboxes() != null && worker.sandboxes().hasEndlessRun()) {
                        worker.crash();
                        world.time.after(100 * MS, worker::startAgain);
                    }
                    watchForEndlessRuns(worker);
                });
    }

    private boolean nothingIsLeft() {
        final StateView state = world.checker.state();
        if (!state.held().isEmpty() || !state.open().isEmpty()) {
            return false;
        }
        for (final SimulatedClient client : world.clients) {
            if (client.openCalls() > 0) {
                return false;
            }
        }
        for (final LiveSandbox sandbox : state.sandboxes().values()) {
            if (sandbox.state() != SandboxState.IDLE) {
                return false;
            }
        }
        return true;
    }

    private String stillOpen() {
        final StateView state = world.checker.state();
        if (state == null) {
            return "";
        }
        final StringBuilder text = new StringBuilder(": held ").append(state.held().values());
        text.append(", missing ").append(world.checker.missing());
        text.append(", seats ").append(world.checker.missingSeats());
        text.append(", load ").append(world.checker.loadError());
        text.append(", open ").append(state.open().values()).append(", calls");
        for (final SimulatedClient client : world.clients) {
            text.append(' ').append(client.name()).append(' ').append(client.openCalls());
        }
        return text.toString();
    }

    private SimulationResult result() {
        final CallChecker calls = world.checker.calls();
        return new SimulationResult(
                world.settings.seed(),
                world.checker.entries(),
                world.heart.rollingDigest(),
                world.time.nowNs(),
                world.heart.loads(),
                world.cluster.term(),
                calls.size(),
                world.checker.begun(),
                world.checker.booked(),
                calls.count(ClientEnd.RAN),
                calls.count(ClientEnd.NOT_RUN),
                calls.count(ClientEnd.UNKNOWN),
                world.heart.loadsAmidWork(),
                world.heart.loadsAmidReports(),
                world.counts.toMap(),
                world.coverage.bookings(),
                world.coverage.commands(),
                world.coverage.load());
    }

    /** Returns the length of the active phase that reproduces this run up to now. */
    private long activeNs() {
        final long elapsedNs = Math.min(quietNs, world.time.nowNs()) - startedNs;
        return Math.min(world.settings.activeNs(), Math.max(0, elapsedNs) + 1);
    }

    SimulationFailure failure(final Throwable cause) {
        return new SimulationFailure(
                world.settings,
                world.checker.entries(),
                activeNs(),
                world.heart.rollingDigest(),
                plan.performed(),
                world.trace.tail(),
                cause);
    }
}
