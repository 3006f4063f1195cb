package io.berth.worker.load;

import io.berth.worker.protocol.ForwardingListener;
import io.berth.worker.protocol.SandboxListener;

/** Forwards all events to a listener, and notifies the meter when a sandbox is ready or gone. */
record MeteredListener(LoadMeter meter, SandboxListener listener) implements ForwardingListener {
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
}
