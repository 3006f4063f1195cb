package io.berth.simulation;

import static io.berth.simulation.model.VirtualTime.MS;

import io.berth.schemas.payload.RunDecoder;
import io.berth.schemas.payload.RunEnd;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.model.SandboxRun;
import io.berth.simulation.model.SimulationRandom;
import io.berth.simulation.workload.FunctionHabits.Habit;
import io.berth.simulation.workload.RunScript;
import io.berth.wire.PayloadLimits;
import io.berth.wire.ResultAttributes;
import io.berth.worker.protocol.RunInput;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The sandboxes of one worker process. Starts take time and may fail; runs complete, fail, time out
 * or get stuck.
 */
public final class SimulatedSandboxes extends WorkerSandboxes {
    private final World world;
    private final SimulatedWorker worker;
    private final SimulationRandom random;
    private final Map<Long, String> functionNames = new HashMap<>();

    /** The queues of the sandboxes that take runs ahead. */
    private final Map<Long, WaitingRuns> queues = new HashMap<>();

    private long runsAhead;

    private final Set<Long> crashed = new HashSet<>();

    SimulatedSandboxes(
            final World world, final SimulatedWorker worker, final SimulationRandom random) {
        super(worker);
        this.world = world;
        this.worker = worker;
        this.random = random;
    }

    /** Returns whether the sandbox is ready, or has crashed, which the balancer learns late. */
    public boolean isReady(final long sandboxId) {
        final Sandbox sandbox = sandboxes.get(sandboxId);
        return sandbox != null && sandbox.ready || crashed.contains(sandboxId);
    }

    int count() {
        return sandboxes.size();
    }

    /** Returns an uninterrupted run more than {@code slackNs} past its timeout, or null. */
    public SandboxRun overdue(final long slackNs) {
        for (final SandboxRun run : runs()) {
            if (!run.interrupted && worker.localNowNs() - run.dueNs > slackNs) {
                return run;
            }
        }
        return null;
    }

    boolean hasEndlessRun() {
        return runs().stream().anyMatch(run -> run.endless);
    }

    /** Returns whether the sandbox exists in any state, including while it stops. */
    public boolean holds(final long sandboxId) {
        return sandboxes.containsKey(sandboxId);
    }

    @Override
    protected void onStart(final Sandbox sandbox, final String functionName, final long startUpNs) {
        checkRoom();
        functionNames.put(sandbox.functionId, functionName);
        final SimulationRandom ofQueue = world.random("queue of sandbox " + sandbox.id);
        if (sandbox.slots.length == 1
                && sandbox.server.isEmpty()
                && ofQueue.perMille(worker.takesAheadPerMille)) {
            queues.put(sandbox.id, new WaitingRuns(worker, ofQueue, sandbox.id));
        }
        final RunScript.Start start =
                worker.cpu() != null && worker.cpu().isFaulty && sandbox.kind == SandboxKind.PROCESS
                                || world.servers.isDown(sandbox.server)
                        ? RunScript.Start.FAILS
                        : world.script.start(random, worker.registeredName(), functionName);
        if (start != RunScript.Start.GOOD) {
            world.counts.add(FaultKind.BAD_STARTS);
        }
        if (start == RunScript.Start.HANGS) {
            return;
        }
        startUp(
                sandbox,
                world.script.startUpNs(random, startUpNs),
                () -> {
                    if (sandbox.gone) {
                        return;
                    }
                    if (start == RunScript.Start.FAILS) {
                        sandboxes.remove(sandbox.id);
                        sandbox.gone = true;
                        worker.sandboxStartFailed(sandbox.id);
                    } else {
                        sandbox.ready = true;
                        worker.sandboxStarted(sandbox.id);
                    }
                });
    }

    /** Simulates the start-up time. A synthetic sandbox waits without using CPU. */
    private void startUp(final Sandbox sandbox, final long durationNs, final Runnable done) {
        if (worker.cpu() == null
                || sandbox.kind == SandboxKind.SYNTHETIC
                || sandbox.kind == SandboxKind.SERVER) {
            worker.inside(durationNs, done);
        } else {
            worker.cpu()
                    .spend(
                            sandbox.id,
                            true,
                            durationNs,
                            world.script.startComputing(random),
                            () -> !sandbox.gone,
                            done);
        }
    }

    /** Checks that all sandboxes, including those that are stopping, fit on the worker. */
    private void checkRoom() {
        int usedMb = 0;
        for (final Sandbox sandbox : sandboxes.values()) {
            usedMb += sandbox.kind == SandboxKind.SERVER ? 0 : sandbox.memoryMb;
        }
        if (usedMb > worker.shape().memoryMb()
                || sandboxes.size() > worker.shape().maxSandboxes()) {
            throw new CheckFailure(
                    worker.name()
                            + " has "
                            + sandboxes.size()
                            + " sandboxes that use "
                            + usedMb
                            + " MB, but has capacity only for "
                            + worker.shape());
        }
    }

    @Override
    protected void onStop(final Sandbox sandbox) {
        world.servers.abandon(sandbox.runs());
        queues.remove(sandbox.id);
        worker.inside(
                random.between(0, 100 * MS),
                () -> {
                    if (sandboxes.remove(sandbox.id, sandbox)) {
                        worker.sandboxStopped(sandbox.id);
                    }
                });
    }

    @Override
    protected void onRun(final Sandbox sandbox, final SandboxRun run, final long timeoutNs) {
        run.dueNs = worker.localNowNs() + timeoutNs;
        run.isUndelivered = world.servers.isDown(sandbox.server);
        world.checker.onBegin(worker, run);
        if (!sandbox.server.isEmpty()) {
            forward(sandbox, run, timeoutNs);
            return;
        }
        if (sandbox.kind == SandboxKind.SERVER) {
            checkOffer(sandbox);
        }
        if (takesRunsAhead(sandbox.id)) {
            queues.get(sandbox.id).onBegun(run);
        }
        if (run.mayWrite()) {
            writeLater(sandbox, run);
        }
        final Habit habit =
                worker.cpu() == null
                        ? null
                        : world.habits.of(functionNames.get(sandbox.functionId));
        final long durationNs = runNs(habit, run, timeoutNs);
        final Supplier<RunEnd> how =
                () -> world.script.fails(random) ? RunEnd.FAILED : RunEnd.COMPLETED;
        if (habit == null || durationNs == RunScript.ENDLESS) {
            endAfter(durationNs, sandbox, run, how);
        } else {
            worker.cpu()
                    .spend(
                            sandbox.id,
                            false,
                            durationNs,
                            habit.computing(),
                            () -> sandbox.slots[run.slot] == run,
                            () -> end(sandbox, run, how.get()));
        }
    }

    private void forward(final Sandbox seat, final SandboxRun run, final long timeoutNs) {
        if (run.isUndelivered) {
            world.counts.add(FaultKind.UNDELIVERED);
            worker.inside(
                    random.between(0, 20 * MS),
                    () -> {
                        if (seat.slots[0] == run) {
                            worker.protocol()
                                    .onResultAttributes(
                                            seat.id, 0, run.token, ResultAttributes.NOT_DELIVERED);
                            end(seat, run, RunEnd.FAILED);
                            leaveIfIdle(seat);
                        }
                    });
            return;
        }
        final long life = worker.life();
        world.servers.request(
                seat.server,
                run,
                worker.incarnation(),
                runNs(null, run, timeoutNs),
                timeoutNs,
                how -> {
                    if (worker.life() == life) {
                        worker.inside(
                                0,
                                () -> {
                                    if (!seat.gone) {
                                        end(seat, run, how);
                                    }
                                });
                    }
                });
    }

    /** Stops the idle seats of servers that have failed, as the health check does. */
    void checkHealth() {
        for (final Sandbox seat : List.copyOf(sandboxes.values())) {
            if (world.servers.isDown(seat.server)) {
                leaveIfIdle(seat);
            }
        }
    }

    void reportErrors(final String url) {
        sandboxes.values().stream()
                .filter(seat -> seat.ready && url.equals(seat.server))
                .findFirst()
                .ifPresent(
                        seat -> {
                            world.counts.add(FaultKind.SERVER_ERRORS);
                            worker.protocol().onServerErrs(seat.id, true);
                        });
    }

    private void leaveIfIdle(final Sandbox seat) {
        if (seat.ready && seat.runs().isEmpty()) {
            worker.protocol().onSandboxEnding(seat.id);
            crashed.add(seat.id);
            sandboxes.remove(seat.id);
            worker.sandboxStopped(seat.id);
        }
    }

    /** Checks that the process runs no more calls of the function than it has offered. */
    private void checkOffer(final Sandbox seat) {
        final String function = functionNames.get(seat.functionId);
        final long running =
                sandboxes.values().stream()
                        .filter(one -> one.functionId == seat.functionId && one.server.isEmpty())
                        .mapToLong(one -> one.runs().size())
                        .sum();
        if (worker.offers.stream()
                .noneMatch(
                        offer -> offer.function().equals(function) && running <= offer.slots())) {
            throw new CheckFailure(
                    worker.name()
                            + " runs "
                            + running
                            + " calls of "
                            + function
                            + ", but has offered "
                            + worker.offers);
        }
    }

    @Override
    public boolean takesRunsAhead(final long sandboxId) {
        return queues.containsKey(sandboxId);
    }

    @Override
    public void runAhead(
            final RunDecoder run, final RunInput input, final long ticket, final long beginByNs) {
        runsAhead++;
        queues.get(run.sandboxId()).add(run, ticket, beginByNs);
    }

    long runsAhead() {
        return runsAhead;
    }

    /** Returns the most runs that wait in one sandbox. */
    int longestQueue() {
        return queues.values().stream().mapToInt(WaitingRuns::size).max().orElse(0);
    }

    /**
     * Lets the sandbox of a run crash. The worker may learn only then that this run has completed
     * and that some of the waiting ones have begun.
     */
    void crash(final SandboxRun run, final int unnoticedEnds) {
        final Sandbox sandbox = sandboxes.get(run.sandboxId);
        worker.protocol().onSandboxEnding(sandbox.id);
        for (int i = 0; i < unnoticedEnds && sandbox.slots[run.slot] != null; i++) {
            end(sandbox, sandbox.slots[run.slot], RunEnd.COMPLETED);
        }
        queues.remove(sandbox.id);
        sandbox.runs().forEach(last -> end(sandbox, last, RunEnd.FAILED));
        crashed.add(sandbox.id);
        sandboxes.remove(sandbox.id);
        worker.sandboxStopped(sandbox.id);
    }

    private long runNs(final Habit habit, final SandboxRun run, final long timeoutNs) {
        if (habit != null && habit.runNs() > 0) {
            return world.script.usualRunNs(random, habit.runNs(), timeoutNs);
        }
        return run.number > 0
                ? world.script.bookedRunNs(random, timeoutNs)
                : world.script.runNs(random, timeoutNs);
    }

    private void writeLater(final Sandbox sandbox, final SandboxRun run) {
        worker.inside(
                random.between(0, 30 * MS),
                () -> {
                    if (sandbox.slots[run.slot] == run && !run.interrupted) {
                        if (run.mayWrite()) {
                            final byte[] part = run.next(1 + random.below(PayloadLimits.INLINE));
                            worker.protocol()
                                    .onResultPart(
                                            worker.localNowNs(),
                                            run.sandboxId,
                                            run.slot,
                                            run.token,
                                            part);
                        }
                        writeLater(sandbox, run);
                    }
                });
    }

    @Override
    protected void onInterrupt(final Sandbox sandbox, final SandboxRun run) {
        if (endsAsAWhole(sandbox)) {
            killIfUnwanted(sandbox);
        } else if (sandbox.server.isEmpty()) {
            kill(sandbox, run);
        }
    }

    /** Most shared sandboxes act like a process, in which a single run cannot be killed. */
    private static boolean endsAsAWhole(final Sandbox sandbox) {
        return sandbox.slots.length > 1 && sandbox.id % 4 != 3;
    }

    private void killIfUnwanted(final Sandbox sandbox) {
        if (sandbox.runs().stream().allMatch(run -> run.interrupted)) {
            sandbox.runs().forEach(run -> kill(sandbox, run));
        }
    }

    private void kill(final Sandbox sandbox, final SandboxRun run) {
        endAfter(world.script.interruptNs(random), sandbox, run, () -> RunEnd.FAILED);
    }

    private void endAfter(
            final long durationNs,
            final Sandbox sandbox,
            final SandboxRun run,
            final Supplier<RunEnd> how) {
        if (durationNs == RunScript.ENDLESS) {
            run.endless = true;
            return;
        }
        final RunEnd end = how.get();
        worker.inside(durationNs, () -> end(sandbox, run, end));
    }

    /** Begins the next waiting run before the protocol learns that the previous one has ended. */
    private void follow(final WaitingRuns queue, final boolean isKilled) {
        if (isKilled) {
            queue.clear();
        }
        final WaitingRuns.Waiting next = queue.next();
        if (next != null) {
            run(next.run(), new RunInput().wrap(next.run()));
            worker.protocol().onRunFollowed(next.run().sandboxId(), next.ticket());
        }
    }

    private void end(final Sandbox sandbox, final SandboxRun run, final RunEnd end) {
        if (sandbox.slots[run.slot] == run) {
            sandbox.slots[run.slot] = null;
            if (takesRunsAhead(sandbox.id)) {
                follow(queues.get(sandbox.id), run.interrupted && end == RunEnd.FAILED);
            }
            worker.runEnded(run, end);
            if (!run.interrupted && endsAsAWhole(sandbox)) {
                killIfUnwanted(sandbox);
            }
        }
    }
}
