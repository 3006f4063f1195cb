package io.berth.worker.protocol;

import io.berth.wire.PayloadLimits;
import io.berth.wire.ResultAttributes;
import java.util.Arrays;

/**
 * Receives the events of sandboxes. It enforces the caller's size limit on the output of a run, and
 * streams or buffers it.
 */
final class ResultIntake implements SandboxListener {
    private final Registration registration;
    private final HeldSandboxes table;

    private final SandboxSupervisor supervisor;
    private final ResultSender deliveries;
    private final Successors successors;

    ResultIntake(
            final Registration registration,
            final HeldSandboxes table,
            final SandboxSupervisor supervisor,
            final ResultSender deliveries,
            final Successors successors) {
        this.successors = successors;
        this.registration = registration;
        this.table = table;

        this.supervisor = supervisor;
        this.deliveries = deliveries;
    }

    @Override
    public void onSandboxStarted(final long nowNs, final long sandboxId) {
        supervisor.started(nowNs, sandboxId);
    }

    @Override
    public void onSandboxStartFailed(final long nowNs, final long sandboxId) {
        supervisor.startFailed(nowNs, sandboxId);
    }

    @Override
    public void onSandboxEnding(final long sandboxId) {
        supervisor.ending(sandboxId);
    }

    @Override
    public void onServerErrs(final long sandboxId, final boolean hasRespondedWell) {
        supervisor.serverErrs(sandboxId, hasRespondedWell);
    }

    @Override
    public void onSandboxStopped(final long nowNs, final long sandboxId) {
        supervisor.stopped(nowNs, sandboxId);
    }

    @Override
    public void onResultAttributes(
            final long sandboxId,
            final int index,
            final long token,
            final ResultAttributes attributes) {
        final RunSlot slot = table.slot(sandboxId, index);
        if (runs(slot, token)
                && !attributes.isHeldBack()
                && (slot.sandbox.isForwarding || !attributes.isNotDelivered())) {
            slot.output.attributes = attributes;
        }
    }

    @Override
    public void onResultPart(
            final long nowNs,
            final long sandboxId,
            final int index,
            final long token,
            final byte[] part) {
        final RunSlot slot = table.slot(sandboxId, index);
        if (!runs(slot, token) || slot.cause != RunSlot.Cause.NONE || part.length == 0) {
            return;
        }
        final RunOutput output = slot.output;
        output.written += part.length;
        if (output.written > output.limit) {
            supervisor.interrupt(nowNs, slot, RunSlot.Cause.TOO_LARGE);
            return;
        }
        if (output.parts == null) {
            output.parts = new Delivery(slot);
            if (output.wantsStream) {
                deliveries.open(nowNs, output.parts);
            }
        }
        output.parts.append(part);
        if (output.wantsStream) {
            registration.observer.onStreamed(token, part);
            registration.gate.onStreamed(token, part);
        } else {
            deliveries.collectors.onPart(output.parts, part.length);
        }
    }

    @Override
    public void onRunFollowed(final long sandboxId, final long ticket) {
        final RunSlot slot = table.slot(sandboxId, 0);
        if (slot != null && slot.isRunning() && Successors.isNext(slot, ticket)) {
            slot.isFollowed = true;
        } else {
            registration.counts.ignored++;
        }
    }

    @Override
    public void onRunLeftOut(final long sandboxId, final long ticket) {
        final RunSlot slot = table.slot(sandboxId, 0);
        if (slot != null) {
            successors.takeBack(slot, ticket);
        }
    }

    /** Ends a run. If its sandbox has taken the next one, the slot is never seen idle. */
    @Override
    public void onRunEnded(
            final long nowNs,
            final long sandboxId,
            final int index,
            final long token,
            final boolean returned,
            final byte[] last) {
        final RunSlot slot = table.slot(sandboxId, index);
        if (slot == null || slot.runningToken != token || token == 0) {
            registration.counts.ignored++;
            return;
        }
        supervisor.runEnded(nowNs, slot, returned, onLast(slot, token, returned, last));
        if (slot.isFollowed) {
            successors.promote(nowNs, slot);
        }
    }

    /**
     * Handles a run's final output.
     *
     * @return the whole result, or the last part of a stream.
     */
    private byte[] onLast(
            final RunSlot slot, final long token, final boolean returned, final byte[] last) {
        if (!runs(slot, token) || slot.cause != RunSlot.Cause.NONE) {
            return last;
        }
        final RunOutput output = slot.output;
        final byte[] rest = last == null ? KeptResult.EMPTY : last;
        output.written = (returned ? output.written : 0) + rest.length;
        if (output.written > output.limit) {
            slot.cause = RunSlot.Cause.TOO_LARGE;
        } else if (returned && output.parts != null && !output.wantsStream) {
            output.parts.append(rest);
            return Arrays.copyOf(output.parts.bytes, output.parts.length);
        } else if (output.wantsStream && !returned) {
            return Arrays.copyOf(rest, Math.min(rest.length, PayloadLimits.INLINE));
        } else if (output.wantsStream) {
            registration.observer.onStreamed(
                    token, KeptResult.EMPTY); // even if this is the only part
        }
        return rest;
    }

    /** Responds to the caller of a run that keeps its slot, unless that has been done. */
    @Override
    public void onRunAnswered(
            final long nowNs,
            final long sandboxId,
            final int index,
            final long token,
            final boolean returned,
            final byte[] last) {
        final RunSlot slot = table.slot(sandboxId, index);
        if (runs(slot, token) && !slot.answered) {
            final RunSlot.Cause interruption = slot.cause;
            supervisor.answered(nowNs, slot, returned, onLast(slot, token, returned, last));
            slot.cause = interruption; // the timeout still applies after a result that is too large
        }
    }

    private static boolean runs(final RunSlot slot, final long token) {
        return slot != null && token != 0 && slot.runningToken == token && slot.outcome == null;
    }
}
