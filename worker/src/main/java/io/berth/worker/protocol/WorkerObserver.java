package io.berth.worker.protocol;

import io.berth.schemas.payload.RunDecoder;
import io.berth.schemas.payload.RunEnd;

/**
 * Told what the worker decides, where it is decided and before anything follows from it: a begin
 * before the run starts, an end before anybody is told. On the worker's thread; must not throw, and
 * must not keep the arrays.
 */
public interface WorkerObserver {
    /** Observes nothing. */
    WorkerObserver NONE = new WorkerObserver() {};

    /** Why a sandbox is gone. */
    enum Stop {
        /** Nobody asked for it. */
        BY_ITSELF,
        /** The balancer asked for it. */
        COMMANDED,
        /** This worker drains. */
        DRAIN,
        /** This incarnation was declared dead. */
        DEAD
    }

    /** From now on the worker is this incarnation, and holds nothing. */
    default void onIncarnation(final long incarnation) {}

    /** A sandbox takes runs from now on. */
    default void onSandboxStarted(
            final long sandboxId, final long functionId, final int functionVersion) {}

    /** A sandbox that took runs is gone. */
    default void onSandboxStopped(final long sandboxId, final long functionId, final Stop reason) {}

    /**
     * A run begins (rule 22).
     *
     * @param functionId of its sandbox.
     */
    default void onBegun(final RunDecoder run, final long functionId) {}

    /** The run that has just begun is an attempt at a request, and reaches its function. */
    default void onAttempt(final long token, final long request, final int attempt) {}

    /** A run writes the next bytes for a caller that reads a stream. Its end has the last ones. */
    default void onStreamed(final long token, final byte[] part) {}

    /**
     * A run ignores its interrupt: its caller is told this, and its slot stays held.
     *
     * @param run its number under a booking, else 0.
     */
    default void onStuck(final long token, final long run, final RunEnd told, final byte[] body) {}

    /**
     * A run in a shared sandbox is asked to end: its caller is told this, its slot stays held, and
     * nothing more begins in the sandbox.
     *
     * @param run its number under a booking, else 0.
     */
    default void onGivenUp(
            final long token, final long run, final RunEnd told, final byte[] body) {}

    /**
     * A run has ended.
     *
     * @param run its number under a booking, else 0.
     * @param body what its caller is told, or was when it was stuck.
     */
    default void onEnded(final long token, final long run, final RunEnd end, final byte[] body) {}
}
