package io.berth.worker.sandbox;

import io.berth.schemas.payload.RunDecoder;
import io.berth.worker.load.Metered;
import io.berth.worker.protocol.RunInput;
import io.berth.worker.protocol.SandboxListener;
import java.nio.charset.StandardCharsets;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;

/**
 * Simulates sandboxes with timers on the worker's thread. The start command sets the startup time,
 * and each {@link SyntheticPayload} sets how long its run occupies a slot.
 */
public final class SyntheticSandboxes {
    private static final byte[] DONE = "done".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] ASKED_TO_FAIL =
            "failed as asked".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] NOT_UNDERSTOOD =
            "payload is neither nanoseconds in 8 bytes, alone or with an echo, nor digits of microseconds"
                    .getBytes(StandardCharsets.US_ASCII);
    private static final byte[] INTERRUPTED = "interrupted".getBytes(StandardCharsets.US_ASCII);

    private final NanoClock clock;
    private final TimerHeap timers = new TimerHeap();
    private final Long2ObjectHashMap<Sandbox> sandboxes = new Long2ObjectHashMap<>();

    public SyntheticSandboxes(final NanoClock clock) {
        this.clock = clock;
    }

    boolean holds(final long sandboxId) {
        return sandboxes.containsKey(sandboxId);
    }

    /** Starts a sandbox. Returns its simulated CPU counter, or null if the code declares no CPU. */
    Metered start(
            final long sandboxId, final int sandboxSlots, final long startUpNs, final String code) {
        final Sandbox sandbox = new Sandbox(sandboxId, sandboxSlots, DeclaredCpu.of(code, clock));
        sandboxes.put(sandboxId, sandbox);
        timers.arm(sandbox, clock.nanoTime() + Math.max(0, startUpNs));
        return sandbox.cpu;
    }

    void stop(final long sandboxId) {
        final Sandbox sandbox = sandboxes.get(sandboxId);
        sandbox.stopping = true;
        timers.arm(sandbox, clock.nanoTime());
    }

    void run(final RunDecoder message, final RunInput input) {
        final DirectBuffer payload = input.payload();
        final int offset = input.payloadOffset();
        final int length = input.payloadLength();
        final Run run = sandboxes.get(message.sandboxId()).runs[message.sandboxSlot()];
        final long runTimeNs = SyntheticPayload.runTimeNs(payload, offset, length);
        run.token = message.token();
        run.returned =
                runTimeNs != SyntheticPayload.NOT_UNDERSTOOD
                        && !SyntheticPayload.fails(payload, offset, length);
        run.result =
                run.returned
                        ? resultOf(payload, offset, length)
                        : runTimeNs < 0 ? NOT_UNDERSTOOD : ASKED_TO_FAIL;
        timers.arm(run, clock.nanoTime() + Math.max(0, runTimeNs));
        run.sandbox.runsChanged(1);
    }

    private static byte[] resultOf(final DirectBuffer payload, final int offset, final int length) {
        if (!SyntheticPayload.echoes(payload, offset, length)) {
            return DONE;
        }
        final byte[] copy = new byte[length];
        payload.getBytes(offset, copy);
        return copy;
    }

    void interrupt(final long sandboxId, final int sandboxSlot, final long token) {
        final Run run = sandboxes.get(sandboxId).runs[sandboxSlot];
        if (run.isArmed() && run.token == token) {
            run.returned = false;
            run.result = INTERRUPTED;
            timers.arm(run, clock.nanoTime());
        }
    }

    long untilDueNs(final long nowNs, final long mostNs) {
        return timers.untilDueNs(nowNs, mostNs);
    }

    int poll(final long nowNs, final SandboxListener listener) {
        int work = 0;
        for (TimerHeap.Timer due = timers.takeDue(nowNs);
                due != null;
                due = timers.takeDue(nowNs)) {
            work++;
            if (due instanceof Run run) {
                run.sandbox.runsChanged(-1);
                listener.onRunEnded(
                        nowNs, run.sandbox.id, run.slot, run.token, run.returned, run.result);
            } else {
                final Sandbox sandbox = (Sandbox) due;
                if (sandbox.stopping) {
                    sandboxes.remove(sandbox.id);
                    sandbox.disarmRuns(timers);
                    listener.onSandboxStopped(nowNs, sandbox.id);
                } else {
                    listener.onSandboxStarted(nowNs, sandbox.id);
                }
            }
        }
        return work;
    }

    /** A synthetic sandbox, which is also the timer for its own start and stop. */
    private static final class Sandbox extends TimerHeap.Timer {
        private final long id;
        private final Run[] runs;
        private final DeclaredCpu cpu;
        private boolean stopping;

        Sandbox(final long id, final int sandboxSlots, final DeclaredCpu cpu) {
            this.cpu = cpu;
            this.id = id;
            runs = new Run[sandboxSlots];
            for (int i = 0; i < sandboxSlots; i++) {
                runs[i] = new Run(this, i);
            }
        }

        void runsChanged(final int by) {
            if (cpu != null) {
                cpu.runsChanged(by);
            }
        }

        void disarmRuns(final TimerHeap timers) {
            for (final Run run : runs) {
                timers.disarm(run);
            }
        }
    }

    /** The timer for a slot's current run, reused for each run. */
    private static final class Run extends TimerHeap.Timer {
        private final Sandbox sandbox;
        private final int slot;
        private long token;
        private boolean returned;
        private byte[] result;

        Run(final Sandbox sandbox, final int slot) {
            this.sandbox = sandbox;
            this.slot = slot;
        }
    }
}
