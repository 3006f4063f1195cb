package io.berth.worker.protocol;

import io.berth.wire.ResultAttributes;

/** Hears of sandboxes what a {@link SandboxRuntime} has to say. */
public interface SandboxListener {
    void onSandboxStarted(long nowNs, long sandboxId);

    /** The sandbox could not be started and holds nothing. */
    void onSandboxStartFailed(long nowNs, long sandboxId);

    /** Everything of the sandbox is gone; asked for or not. */
    void onSandboxStopped(long nowNs, long sandboxId);

    /**
     * What goes with the result of a run. Told before its end, and for the content type also before
     * its first part; the last word counts.
     */
    default void onResultAttributes(
            final long sandboxId,
            final int sandboxSlot,
            final long token,
            final ResultAttributes attributes) {}

    /**
     * The next bytes of a result that is streamed. The function is to be held back while {@link
     * io.berth.wire.PayloadLimits#WINDOW} bytes or more lack their {@link
     * SandboxRuntime#resultTaken}. Its end need not wait for that. For a caller that reads no
     * stream the parts are put together; a run that writes more than its limit is interrupted.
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
     * A run is over: nothing of it goes on.
     *
     * @param returned whether the function returned; otherwise the result is the text of its error.
     * @param result may be null for none; kept, not copied. What is returned after parts is the
     *     last part.
     */
    void onRunEnded(
            long nowNs,
            long sandboxId,
            int sandboxSlot,
            long token,
            boolean returned,
            byte[] result);
}
