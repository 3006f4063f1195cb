package io.berth.explore;

import io.berth.simulation.WorkerSandboxes;
import io.berth.simulation.model.SandboxRun;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** The sandboxes of one worker process. The explorer decides when starts and runs complete. */
final class SmallSandboxes extends WorkerSandboxes {
    private final SmallWorld world;
    private final SmallWorker worker;
    private final Deque<Long> stopping = new ArrayDeque<>();

    SmallSandboxes(final SmallWorld world, final SmallWorker worker) {
        super(worker);
        this.world = world;
        this.worker = worker;
    }

    List<Sandbox> all() {
        return List.copyOf(sandboxes.values());
    }

    void remove(final Sandbox sandbox) {
        sandboxes.remove(sandbox.id);
    }

    @Override
    protected void onStart(final Sandbox sandbox, final String functionName, final long startUpNs) {
        // The explorer completes the start with a later choice.
    }

    @Override
    protected void onStop(final Sandbox sandbox) {
        stopping.addLast(sandbox.id);
    }

    /** Completes all pending sandbox stops and returns whether there were any. */
    boolean finishStops() {
        if (stopping.isEmpty()) {
            return false;
        }
        while (!stopping.isEmpty()) {
            final long sandboxId = stopping.removeFirst();
            sandboxes.remove(sandboxId);
            worker.sandboxStopped(sandboxId);
        }
        return true;
    }

    @Override
    protected void onRun(final Sandbox sandbox, final SandboxRun run, final long timeoutNs) {
        world.trace(worker.name, () -> "begins " + SmallClient.text(run.token));
        world.checker.onBegin(worker, run);
    }

    @Override
    protected void onInterrupt(final Sandbox sandbox, final SandboxRun run) {
        // endInterrupted() ends the run before time advances.
    }

    /** Ends the interrupted runs in every sandbox that has no uninterrupted run. */
    void endInterrupted() {
        for (final Sandbox sandbox : all()) {
            if (sandbox.runs().stream().allMatch(run -> run.interrupted)) {
                sandbox.runs().forEach(run -> end(sandbox, run.slot));
            }
        }
    }

    void end(final Sandbox sandbox, final int slot) {
        final SandboxRun run = sandbox.slots[slot];
        sandbox.slots[slot] = null;
        world.trace(worker.name, () -> SmallClient.text(run.token) + " ends");
        worker.runEnded(run);
    }

    void digest(final SequenceHash hash) {
        hash.add(world.objectDigest.of(sandboxes));
    }
}
