package io.berth.worker.protocol;

import io.berth.wire.ResultAttributes;

/** Passes the events of sandboxes on to another listener. */
public interface ForwardingListener extends SandboxListener {
    SandboxListener listener();

    @Override
    default void onSandboxStarted(final long nowNs, final long sandboxId) {
        listener().onSandboxStarted(nowNs, sandboxId);
    }

    @Override
    default void onSandboxStartFailed(final long nowNs, final long sandboxId) {
        listener().onSandboxStartFailed(nowNs, sandboxId);
    }

    @Override
    default void onSandboxEnding(final long sandboxId) {
        listener().onSandboxEnding(sandboxId);
    }

    @Override
    default void onServerErrs(final long sandboxId, final boolean hasRespondedWell) {
        listener().onServerErrs(sandboxId, hasRespondedWell);
    }

    @Override
    default void onSandboxStopped(final long nowNs, final long sandboxId) {
        listener().onSandboxStopped(nowNs, sandboxId);
    }

    @Override
    default void onResultAttributes(
            final long sandboxId,
            final int slot,
            final long token,
            final ResultAttributes attributes) {
        listener().onResultAttributes(sandboxId, slot, token, attributes);
    }

    @Override
    default void onResultPart(
            final long nowNs,
            final long sandboxId,
            final int slot,
            final long token,
            final byte[] part) {
        listener().onResultPart(nowNs, sandboxId, slot, token, part);
    }

    @Override
    default void onRunAnswered(
            final long nowNs,
            final long sandboxId,
            final int slot,
            final long token,
            final boolean returned,
            final byte[] result) {
        listener().onRunAnswered(nowNs, sandboxId, slot, token, returned, result);
    }

    @Override
    default void onRunFollowed(final long sandboxId, final long ticket) {
        listener().onRunFollowed(sandboxId, ticket);
    }

    @Override
    default void onRunLeftOut(final long sandboxId, final long ticket) {
        listener().onRunLeftOut(sandboxId, ticket);
    }

    @Override
    default void onRunEnded(
            final long nowNs,
            final long sandboxId,
            final int slot,
            final long token,
            final boolean returned,
            final byte[] result) {
        listener().onRunEnded(nowNs, sandboxId, slot, token, returned, result);
    }
}
