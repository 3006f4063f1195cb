package io.berth.worker.protocol;

import io.berth.wire.PayloadLimits;
import io.berth.wire.ResultAttributes;
import java.util.Arrays;

/** Receives the output of runs, enforces the caller's size limit, and streams or buffers it. */
final class ResultIntake {
    private final Registration registration;

    private final SandboxSupervisor supervisor;
    private final ResultSender deliveries;

    ResultIntake(
            final Registration registration,
            final SandboxSupervisor supervisor,
            final ResultSender deliveries) {
        this.registration = registration;

        this.supervisor = supervisor;
        this.deliveries = deliveries;
    }

    void onAttributes(final RunSlot slot, final long token, final ResultAttributes attributes) {
        if (runs(slot, token) && !attributes.isHeldBack()) {
            slot.output.attributes = attributes;
        }
    }

    void onPart(final long nowNs, final RunSlot slot, final long token, final byte[] part) {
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

    /**
     * Handles a run's final output.
     *
     * @return the whole result, or the last part of a stream.
     */
    byte[] onLast(final RunSlot slot, final long token, final boolean returned, final byte[] last) {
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
    void onAnswer(
            final long nowNs,
            final RunSlot slot,
            final long token,
            final boolean returned,
            final byte[] last) {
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
