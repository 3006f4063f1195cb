package io.berth.worker.sandbox;

/**
 * A sandbox that runs on its own threads. The worker's thread calls these methods, which never
 * block; outcomes are reported to a {@link NoticeQueue}.
 */
public interface ActiveSandbox {
    /** Starts sandboxes of one kind. */
    interface Starter {
        /** Starts a sandbox asynchronously. The sandbox must close {@code output}. */
        ActiveSandbox start(SandboxSpec spec, NoticeQueue notices, RunLog output);
    }

    /**
     * Starts a run. The sandbox must have reported its start, and the run's slot must be free
     * unless the run has a {@link Run#ticket}.
     */
    void run(Run run);

    /** Whether runs may wait in the sandbox (rule 65). */
    default boolean takesRunsAhead() {
        return false;
    }

    /** Interrupts a run, which may have finished already. */
    void interrupt(Run run);

    /** Stops the sandbox. The stop is always reported, even after a failed start. */
    void stop();
}
