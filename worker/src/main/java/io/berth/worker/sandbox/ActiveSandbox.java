package io.berth.worker.sandbox;

/**
 * A sandbox that works on other threads than the worker's. The worker's thread calls these methods,
 * which never wait; the answers go to a {@link NoticeQueue}.
 */
public interface ActiveSandbox {
    /** Starts sandboxes of one kind. */
    interface Starter {
        /** Begins the start. The sandbox closes its log. */
        ActiveSandbox start(SandboxSpec spec, NoticeQueue notices, RunLog output);
    }

    /** Only after it has said that it has started, and for a slot that is free. */
    void run(Run run);

    /** Asks a run to end, which may have ended already. */
    void interrupt(Run run);

    /** Is answered in any case, also after a start that has failed. */
    void stop();
}
