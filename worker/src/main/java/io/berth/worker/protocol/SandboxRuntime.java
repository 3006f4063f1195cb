package io.berth.worker.protocol;

import io.berth.schemas.payload.RunDecoder;
import io.berth.schemas.protocol.StartSandboxDecoder;

/**
 * What can run functions: told by {@link WorkerProtocol} what to do, it answers later through the
 * protocol's {@code onSandbox…} and {@code onRunEnded} methods, on the protocol's thread and never
 * from inside one of these calls. No method may throw or block.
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
     * Runs an invocation that has begun; answered by {@link WorkerProtocol#onRunEnded}.
     *
     * @param run its placement, valid during the call. Its body is not to be read.
     * @param input its payload and attributes, valid during the call.
     */
    void run(RunDecoder run, RunInput input);

    /**
     * So many more bytes of what {@link SandboxListener#onResultPart} was given have gone on, and
     * the run may write as many again. For runtimes that stream.
     */
    default void resultTaken(
            final long sandboxId, final int sandboxSlot, final long token, final int bytes) {}

    /** Asks a run to end. It is over only when {@link WorkerProtocol#onRunEnded} says so. */
    void interrupt(long sandboxId, int sandboxSlot, long token);
}
