package io.berth.worker.protocol;

import io.berth.wire.ResultAttributes;

/** Receives the sandbox and run events of a {@link SandboxRuntime}. */
public interface SandboxListener {
    void onSandboxStarted(long nowNs, long sandboxId);

    /** The sandbox could not be started and holds nothing. */
    void onSandboxStartFailed(long nowNs, long sandboxId);

    /** The sandbox is shutting down and can take no further run. Its stop is reported later. */
    default void onSandboxEnding(final long sandboxId) {}

    /** The seat's server returns only errors. It may have responded well since the last report. */
    default void onServerErrs(final long sandboxId, final boolean hasRespondedWell) {}

    /** The sandbox has stopped and released everything, whether or not a stop was requested. */
    void onSandboxStopped(long nowNs, long sandboxId);

    /**
     * Sets the attributes of a run's result. Must be called before the run ends, and for the
     * content type before the first part. The last call wins.
     */
    default void onResultAttributes(
            final long sandboxId,
            final int sandboxSlot,
            final long token,
            final ResultAttributes attributes) {}

    /**
     * Delivers the next part of a streamed result. The runtime must pause the function while {@link
     * io.berth.wire.PayloadLimits#WINDOW} bytes or more await {@link SandboxRuntime#resultTaken},
     * but need not delay the run's end. Parts are joined for a caller that reads no stream, and a
     * run that exceeds its size limit is interrupted.
     *
     * @param part copied during the call.
     */
    default void onResultPart(
            final long nowNs,
            final long sandboxId,
            final int sandboxSlot,
            final long token,
            final byte[] part) {}

    /**
     * A run has its outcome, but keeps its slot because the sandbox's extensions are still working.
     * The parameters are those of {@link #onRunEnded}, which follows and whose outcome is ignored.
     */
    default void onRunAnswered(
            final long nowNs,
            final long sandboxId,
            final int sandboxSlot,
            final long token,
            final boolean returned,
            final byte[] result) {}

    /** The sandbox has taken this run, which was sent ahead. The end of the current run follows. */
    default void onRunFollowed(final long sandboxId, final long ticket) {}

    /** This run, which was sent ahead, will never begin. Nor will those behind it. */
    default void onRunLeftOut(final long sandboxId, final long ticket) {}

    /**
     * A run has finished completely.
     *
     * @param returned whether the function returned; otherwise the result is the text of its error.
     * @param result the result, or the last part of a stream; may be null. The array is kept, not
     *     copied.
     */
    void onRunEnded(
            long nowNs,
            long sandboxId,
            int sandboxSlot,
            long token,
            boolean returned,
            byte[] result);
}
