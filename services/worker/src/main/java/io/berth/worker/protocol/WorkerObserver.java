package io.berth.worker.protocol;

import io.berth.schemas.payload.RunDecoder;
import io.berth.schemas.payload.RunEnd;

/**
 * Observes the worker's decisions before they take effect: a start before the run executes, an
 * outcome before it is sent. Called on the worker's thread; must not throw, and must not keep the
 * arrays.
 */
public interface WorkerObserver {
    WorkerObserver NONE = new WorkerObserver() {};

    /** Why a sandbox stopped. */
    enum Stop {
        /** The sandbox stopped without being asked to. */
        BY_ITSELF,
        /** The balancer requested the stop. */
        COMMANDED,
        /** The worker is draining. */
        DRAIN,
        /** This incarnation was declared dead. */
        DEAD
    }

    /** The worker has started a new incarnation, which holds no sandboxes. */
    default void onIncarnation(final long incarnation) {}

    /** A sandbox is ready for runs. */
    default void onSandboxStarted(
            final long sandboxId, final long functionId, final int functionVersion) {}

    /** A sandbox that was ready has stopped. */
    default void onSandboxStopped(final long sandboxId, final long functionId, final Stop reason) {}

    /**
     * A run starts (rule 22).
     *
     * @param functionId the function of the run's sandbox.
     */
    default void onBegun(final RunDecoder run, final long functionId) {}

    /** The run that has just started is an attempt of an SDK request and passed the gate. */
    default void onAttempt(final long token, final long request, final int attempt) {}

    /** A run streams a part to its caller. The last part comes with the run's outcome. */
    default void onStreamed(final long token, final byte[] part) {}

    /**
     * A run ignores its interrupt. Its caller gets the given outcome, and its slot stays held.
     *
     * @param run the run's number within its booking, or 0.
     */
    default void onStuck(final long token, final long run, final RunEnd told, final byte[] body) {}

    /**
     * A run in a shared sandbox is interrupted. Its caller gets the given outcome, its slot stays
     * held, and no new run starts in the sandbox.
     *
     * @param run the run's number within its booking, or 0.
     */
    default void onGivenUp(
            final long token, final long run, final RunEnd told, final byte[] body) {}

    /**
     * A run has finished.
     *
     * @param run the run's number within its booking, or 0.
     * @param body the response to the caller, which was sent earlier if the run was stuck.
     */
    default void onEnded(final long token, final long run, final RunEnd end, final byte[] body) {}
}
