package io.berth.simulation;

import static io.berth.simulation.model.VirtualTime.MS;
import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.placement.state.ClusterSettings;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.model.LoadEvent;
import io.berth.simulation.model.SimulatedCall;
import io.berth.simulation.workload.FunctionCatalog;
import io.berth.simulation.workload.FunctionHabits.Habit;
import io.berth.simulation.workload.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** A small world with CPUs and generous limits, and the steps of {@link LoadScenarios}. */
final class LoadScene {
    static final String FUNCTION = Scenario.FUNCTION;

    /** A function of another tenant. */
    static final String OTHER = "f1";

    final Scenario scenario;
    final World world;
    final List<SimulatedCall> calls = new ArrayList<>();

    /** Of the calls from now on. */
    long deadlineNs = 30 * SECOND;

    boolean mayWait;

    /** Callers of an earlier round call no more. */
    private int round;

    /**
     * @param cores of each worker, in millicores; with 0 it has one core and reports nothing.
     */
    LoadScene(
            final SimulationSettings settings,
            final int sandboxesPerWorker,
            final Tampering tampering,
            final int... cores) {
        scenario =
                new Scenario(
                        settings.withProcesses(2, cores.length),
                        ofWorld -> prepare(ofWorld, sandboxesPerWorker),
                        0,
                        tampering);
        world = scenario.world();
        for (int i = 0; i < cores.length; i++) {
            worker(i).installCpus(world.random("cpus"), cores[i] > 0);
            worker(i).cpu().cores = cores[i] > 0 ? cores[i] : 1_000;
            worker(i).cpu().speed = 1_000;
        }
        create(FUNCTION, FunctionSettings.NONE_RESERVED, 1_000);
        create(OTHER, FunctionSettings.NONE_RESERVED, 1_000);
        pass(SECOND);
    }

    private static void prepare(final World world, final int sandboxesPerWorker) {
        world.clients.forEach(SimulatedClient::makePlain);
        world.cluster.becomePunctual();
        world.workload =
                new Workload(world.random("workload")) {
                    @Override
                    public ClusterSettings cell() {
                        return cell(100, 256, 16).with(s -> s.maxInvocations = 512);
                    }

                    @Override
                    public FunctionSettings function(final String name) {
                        return settings(name, FunctionSettings.NONE_RESERVED, 1_000);
                    }

                    @Override
                    public Shape worker(final int number) {
                        return new Shape(4_096, sandboxesPerWorker, "");
                    }
                };
    }

    private static FunctionSettings settings(
            final String name, final long reserved, final int maxQueued) {
        return Workload.as(
                SandboxKind.PROCESS,
                new FunctionSettings(
                        FunctionCatalog.tenantOf(name),
                        name,
                        SandboxKind.PROCESS,
                        "",
                        5 * SECOND,
                        60 * SECOND,
                        20 * MS,
                        64,
                        reserved,
                        maxQueued));
    }

    /** Creates or changes a function, whose calls compute for 40 ms. */
    void create(final String name, final long reserved, final int maxQueued) {
        world.operator.createFunction(settings(name, reserved, maxQueued));
        computes(name, 40 * MS);
    }

    void setTimeout(final long timeoutNs) {
        world.operator.createFunction(
                Workload.as(
                        SandboxKind.PROCESS,
                        Scenario.settings(FunctionSettings.NONE_RESERVED, timeoutNs)));
        pass(100 * MS);
    }

    void computes(final String name, final long runNs) {
        world.habits.set(name, new Habit(1_000, runNs));
    }

    void waits(final String name, final long runNs) {
        world.habits.set(name, new Habit(0, runNs));
    }

    SimulatedWorker worker(final int number) {
        return world.workers.get(number);
    }

    /** The process begins a new life that uses only schema version 2. */
    void rollBack(final SimulatedProcess process) {
        rollBack(process, 2);
    }

    void rollBack(final SimulatedProcess process, final int schemaVersion) {
        process.crash();
        process.startAgain();
        process.schemaVersion = schemaVersion;
        pass(SECOND);
    }

    /** Restarts a worker with the same CPUs, as a program of this schema version. */
    void restart(final SimulatedWorker worker, final int schemaVersion) {
        final int cores = worker.cpu().cores;
        worker.crash();
        worker.startAgain();
        worker.schemaVersion = schemaVersion;
        worker.installCpus(world.random("cpus"), true);
        worker.cpu().cores = cores;
        worker.cpu().speed = 1_000;
        pass(SECOND);
    }

    void pass(final long durationNs) {
        scenario.pass(durationNs);
    }

    SimulatedCall call(final int client, final String function) {
        final SimulatedCall call =
                world.clients.get(client).call(function, deadlineNs, 0, mayWait, false);
        calls.add(call);
        return call;
    }

    /**
     * So many more callers, each of which calls again when its call has ended, and then a while.
     */
    void keepBusy(final int client, final String function, final int callers, final long forNs) {
        for (int i = 0; i < callers; i++) {
            callAfter(client, call(client, function), round);
        }
        pass(forNs);
    }

    private void callAfter(final int client, final SimulatedCall call, final int ofRound) {
        if (round == ofRound) {
            world.time.after(
                    4 * MS,
                    () ->
                            callAfter(
                                    client,
                                    call.isOpen() || round != ofRound
                                            ? call
                                            : call(client, call.function),
                                    ofRound));
        }
    }

    /** No caller calls again, and every call ends. */
    void stopCalling() {
        round++;
        calls.forEach(scenario::awaitEnd);
    }

    /** The worker that runs something next. */
    SimulatedWorker busyWorker() {
        scenario.until(
                () -> world.workers.stream().anyMatch(one -> !one.runs().isEmpty()), "a run");
        return world.workers.stream()
                .filter(one -> !one.runs().isEmpty())
                .findFirst()
                .orElseThrow();
    }

    long count(final LoadEvent event) {
        return world.coverage.load().getOrDefault(event, 0L);
    }

    int sandboxes() {
        return world.checker.state().sandboxes().size();
    }

    /** Runs that a worker begins within this time. */
    long runsOf(final SimulatedWorker worker, final long durationNs) {
        final long before = worker.protocol().counts().begun;
        pass(durationNs);
        return worker.protocol().counts().begun - before;
    }

    static void expect(final boolean isSo, final String otherwise) {
        if (!isSo) {
            throw new CheckFailure(otherwise);
        }
    }

    void expectWithin(
            final long durationNs, final BooleanSupplier condition, final String otherwise) {
        final long latestNs = world.time.nowNs() + durationNs;
        scenario.until(
                () -> condition.getAsBoolean() || world.time.nowNs() > latestNs, "time to pass");
        expect(condition.getAsBoolean(), otherwise);
    }

    void expectAllRan() {
        stopCalling();
        calls.forEach(
                call ->
                        expect(
                                Scenario.ran(call),
                                "a call within all limits has not run: " + call));
    }
}
