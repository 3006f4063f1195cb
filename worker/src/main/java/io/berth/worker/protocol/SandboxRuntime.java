package io.berth.worker.protocol;

import io.berth.schemas.payload.RunDecoder;
import io.berth.schemas.protocol.StartSandboxDecoder;

/**
 * Runs functions on behalf of {@link WorkerProtocol}. It reports back later through the protocol's
 * {@code onSandbox…} and {@code onRunEnded} methods, on the protocol's thread and never from inside
 * one of these calls. No method may throw or block.
 */
public interface SandboxRuntime {
    /**
     * Starts a sandbox; answered by {@link WorkerProtocol#onSandboxStarted} or {@link
     * WorkerProtocol#onSandboxStartFailed}.
     *
     * @param command valid during the call, with its texts unread: name, then code, which of a
     *     handler is the path of the jar, {@code #}, class name. The protocol enforces the time
     *     limit of each run.
     */
    void startSandbox(StartSandboxDecoder command);

    /**
     * Stops a sandbox that runs nothing, also one that is still starting: its start then needs no
     * other answer. Answered by {@link WorkerProtocol#onSandboxStopped} when everything of it is
     * gone.
     */
    void stopSandbox(long sandboxId);

    /**
     * Executes an admitted run; answered by {@link WorkerProtocol#onRunEnded}.
     *
     * @param run its placement, valid during the call. Its body must not be read.
     * @param input its payload and attributes, valid during the call.
     */
    void run(RunDecoder run, RunInput input);

    /**
     * Acknowledges bytes passed to {@link SandboxListener#onResultPart}, so that the run may write
     * that many more. Only streaming runtimes need this.
     */
    default void resultTaken(
            final long sandboxId, final int sandboxSlot, final long token, final int bytes) {}

    /** Interrupts a run. It counts as active until {@link WorkerProtocol#onRunEnded} is called. */
    void interrupt(long sandboxId, int sandboxSlot, long token);
}
