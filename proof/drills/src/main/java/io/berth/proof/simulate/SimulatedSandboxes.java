package io.berth.proof.simulate;

import static io.berth.wire.CpuLoad.ONE;

import io.berth.schemas.payload.RunDecoder;
import io.berth.schemas.protocol.StartSandboxDecoder;
import io.berth.worker.protocol.LoadListener;
import io.berth.worker.protocol.RunInput;
import io.berth.worker.protocol.SandboxListener;
import io.berth.worker.protocol.SandboxRuntime;
import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * The sandboxes of one worker. Starts and runs are jobs on its {@link SharedCpus}, and a stop takes
 * no time. A payload is the CPU time and the blocked time of its run, in 8 bytes each.
 */
final class SimulatedSandboxes implements SandboxRuntime {
    static final int PAYLOAD_LENGTH = 2 * Long.BYTES;

    private enum State {
        STARTING,
        IDLE,
        BUSY,
        STOPPED
    }

    private final class Sandbox {
        private final SharedCpus.Job start = new SharedCpus.Job(() -> started(this));
        private final SharedCpus.Job run = new SharedCpus.Job(() -> ended(this, true));
        private final long id;
        private final int memoryMb;
        private State state = State.STARTING;
        private long token;
        private long runs;
        private boolean isUnsampled;

        private Sandbox(final long id, final int memoryMb) {
            this.id = id;
            this.memoryMb = memoryMb;
        }
    }

    private final Timeline time;
    private final SharedCpus cpus;
    private final DaySettings settings;
    private final DayMeter meter;
    private final Overheads overheads;
    private final Runnable onChange;
    private final Long2ObjectHashMap<Sandbox> sandboxes = new Long2ObjectHashMap<>();

    /** The sandboxes that have started or run since the previous round of samples. */
    private final List<Sandbox> unsampled = new ArrayList<>();

    private SandboxListener listener;
    private long sampledNs;
    private double sampledUsedNs;

    /** {@code onChange} runs after every notification of the listener. */
    SimulatedSandboxes(final SimulatedFleet fleet, final int worker, final Runnable onChange) {
        time = fleet.time();
        cpus = fleet.cpus().get(worker);
        settings = fleet.settings();
        meter = fleet.meter();
        overheads = fleet.overheads();
        this.onChange = onChange;
    }

    void tell(final SandboxListener newListener) {
        listener = newListener;
    }

    @Override
    public void startSandbox(final StartSandboxDecoder command) {
        final Sandbox sandbox = new Sandbox(command.sandboxId(), (int) command.memoryMb());
        sandboxes.put(sandbox.id, sandbox);
        meter.started(sandbox.memoryMb);
        begin(
                sandbox,
                sandbox.start,
                settings.startCpuNs(),
                settings.startUpNs() - settings.startCpuNs());
    }

    @Override
    public void run(final RunDecoder run, final RunInput input) {
        final Sandbox sandbox = sandboxes.get(run.sandboxId());
        sandbox.state = State.BUSY;
        sandbox.token = run.token();
        meter.busyChanged(sandbox.memoryMb);
        begin(
                sandbox,
                sandbox.run,
                input.payload().getLong(input.payloadOffset()) + overheads.ofRun(sandbox.runs++),
                input.payload().getLong(input.payloadOffset() + Long.BYTES));
    }

    @Override
    public void interrupt(final long sandboxId, final int sandboxSlot, final long token) {
        final Sandbox sandbox = sandboxes.get(sandboxId);
        cpus.abort(sandbox.run);
        time.next(() -> ended(sandbox, false));
    }

    @Override
    public void stopSandbox(final long sandboxId) {
        final Sandbox sandbox = sandboxes.remove(sandboxId);
        if (sandbox.state == State.STARTING) {
            cpus.abort(sandbox.start);
        }
        sandbox.state = State.STOPPED;
        meter.stopped(sandbox.memoryMb);
        time.next(
                () -> {
                    listener.onSandboxStopped(time.nowNs(), sandboxId);
                    onChange.run();
                });
    }

    private void begin(
            final Sandbox sandbox,
            final SharedCpus.Job job,
            final long cpuNs,
            final long blockedNs) {
        cpus.begin(job, cpuNs, blockedNs);
        if (!sandbox.isUnsampled) {
            sandbox.isUnsampled = true;
            unsampled.add(sandbox);
        }
    }

    private void started(final Sandbox sandbox) {
        if (sandbox.state == State.STARTING) {
            sandbox.state = State.IDLE;
            listener.onSandboxStarted(time.nowNs(), sandbox.id);
            onChange.run();
        }
    }

    private void ended(final Sandbox sandbox, final boolean hasReturned) {
        if (sandbox.state == State.BUSY) {
            sandbox.state = State.IDLE;
            meter.busyChanged(-sandbox.memoryMb);
            listener.onRunEnded(time.nowNs(), sandbox.id, 0, sandbox.token, hasReturned, null);
            onChange.run();
        }
    }

    // ---- the CPU meter

    /** Reports each sandbox's CPU times and the host's load, as a real worker's meter would. */
    void sample(final LoadListener load, final int cores) {
        final double usedNs = cpus.usedNs();
        int kept = 0;
        for (final Sandbox sandbox : unsampled) {
            sample(load, sandbox, sandbox.start);
            sample(load, sandbox, sandbox.run);
            sandbox.isUnsampled = sandbox.state == State.STARTING || sandbox.state == State.BUSY;
            if (sandbox.isUnsampled) {
                unsampled.set(kept++, sandbox);
            }
        }
        unsampled.subList(kept, unsampled.size()).clear();
        final double used = (usedNs - sampledUsedNs) / Math.max(1, time.nowNs() - sampledNs);
        sampledNs = time.nowNs();
        sampledUsedNs = usedNs;
        load.onHostCpu(
                sampledNs,
                cores * ONE,
                (int) Math.round(cpus.available * ONE),
                (int) Math.round((cpus.available - used) * ONE),
                (int) Math.round(cpus.speed * ONE));
    }

    private static void sample(
            final LoadListener load, final Sandbox sandbox, final SharedCpus.Job job) {
        if (job.cpuNs > 0) {
            load.onSandboxCpu(
                    sandbox.id, (long) job.cpuNs, (long) job.waitNs, job == sandbox.start);
            job.cpuNs = 0;
            job.waitNs = 0;
        }
    }
}
