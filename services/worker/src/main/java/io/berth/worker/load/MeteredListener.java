package io.berth.worker.load;

import io.berth.wire.ResultAttributes;
import io.berth.worker.protocol.SandboxListener;

/** Forwards all events to a listener, and notifies the meter when a sandbox is ready or gone. */
record MeteredListener(LoadMeter meter, SandboxListener listener) implements SandboxListener {
    @Override
    public void onSandboxStarted(final long nowNs, final long sandboxId) {
        meter.onReady(sandboxId);
        listener.onSandboxStarted(nowNs, sandboxId);
    }

    @Override
    public void onSandboxStartFailed(final long nowNs, final long sandboxId) {
        meter.onGone(sandboxId);
        listener.onSandboxStartFailed(nowNs, sandboxId);
    }

    @Override
    public void onSandboxStopped(final long nowNs, final long sandboxId) {
        meter.onGone(sandboxId);
        listener.onSandboxStopped(nowNs, sandboxId);
    }

    @Override
    public void onResultAttributes(
            final long sandboxId,
            final int sandboxSlot,
            final long token,
            final ResultAttributes attributes) {
        listener.onResultAttributes(sandboxId, sandboxSlot, token, attributes);
    }

    @Override
    public void onResultPart(
            final long nowNs,
            final long sandboxId,
            final int sandboxSlot,
            final long token,
            final byte[] part) {
        listener.onResultPart(nowNs, sandboxId, sandboxSlot, token, part);
    }

    @Override
    public void onSandboxEnding(final long sandboxId) {
        listener.onSandboxEnding(sandboxId);
    }

    @Override
    public void onRunAnswered(
            final long nowNs,
            final long sandboxId,
            final int sandboxSlot,
            final long token,
            final boolean returned,
            final byte[] result) {
        listener.onRunAnswered(nowNs, sandboxId, sandboxSlot, token, returned, result);
    }

    @Override
    public void onRunEnded(
            final long nowNs,
            final long sandboxId,
            final int sandboxSlot,
            final long token,
            final boolean returned,
            final byte[] result) {
        listener.onRunEnded(nowNs, sandboxId, sandboxSlot, token, returned, result);
    }
}
