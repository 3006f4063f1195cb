package io.berth.worker;

import io.berth.transport.DutyCycle;
import org.agrona.concurrent.IdleStrategy;

/** Runs the worker's agent in a duty cycle until the agent halts. */
final class WorkerDuty implements DutyCycle.Duty {
    private final WorkerAgent agent;
    private final IdleStrategy idle;
    private final Runnable onReady;
    private boolean isReady;

    /**
     * @param onReady runs once, when the worker is registered for the first time.
     */
    WorkerDuty(final WorkerAgent agent, final IdleStrategy idle, final Runnable onReady) {
        this.agent = agent;
        this.idle = idle;
        this.onReady = onReady;
    }

    @Override
    public int doWork() {
        final int work = agent.doWork();
        if (!isReady && agent.isRegistered()) {
            isReady = true;
            onReady.run();
        }
        return work;
    }

    @Override
    public void idle(final int work) {
        idle.idle(work);
    }

    @Override
    public long longestWaitNs() {
        return agent.longestWaitNs();
    }

    @Override
    public boolean isOver() {
        return agent.haltReason() != null;
    }
}
