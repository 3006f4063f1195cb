package io.berth.worker.load;

import io.berth.kernel.ProcFiles;
import io.berth.worker.load.SandboxSampler.Sample;
import io.berth.worker.protocol.ForwardingListener;
import io.berth.worker.protocol.LoadListener;
import io.berth.worker.protocol.SandboxListener;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Measures the CPU use of the host and the sandboxes in rounds on a separate thread, and passes
 * each round to the protocol's thread. Methods run on the protocol's thread unless noted.
 *
 * <p>A sandbox's samples arrive between its start command and its stop. The samples of its start
 * can arrive after it has become ready, but always before those of its calls.
 */
public final class LoadMeter implements AutoCloseable {
    static final long ROUND_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long IDLE_ROUND_NS = TimeUnit.SECONDS.toNanos(1);

    /** The round length on an unused worker, where 0.5 ms of CPU per round would be noticeable. */
    private static final long UNUSED_ROUND_NS = TimeUnit.SECONDS.toNanos(5);

    private static final long UNUSED_AFTER_NS = TimeUnit.SECONDS.toNanos(35);

    /** Rounds stay short for this long after the worker's start, and after a start or call. */
    private static final long RECENT_NS = TimeUnit.SECONDS.toNanos(3);

    private static final long CROWDED_RECENT_NS = TimeUnit.SECONDS.toNanos(10);

    private final LoadSettings settings;
    private final ProcessHost processes;
    private final Runnable waker;
    private final Consumer<String> log;
    private final Thread thread = new Thread(this::measure, "berth-load-meter");
    private final Map<Long, SandboxSampler> sandboxes = new ConcurrentHashMap<>();
    private final Queue<SandboxSampler> becameReady = new ConcurrentLinkedQueue<>();

    /** The undelivered round, or null. No new round is measured until it is delivered. */
    private volatile Round waiting;

    private volatile HostLoad latest;
    private volatile long activeNs = System.nanoTime();
    private volatile boolean isIdle;
    private volatile boolean isClosed;

    // Used only by the protocol's thread.
    private boolean hasRun;
    private boolean isFaulty;
    private long checkedNs = activeNs;

    // Used only by the meter's thread.
    private boolean hasComplained;

    private record Round(List<Sample> samples, HostLoad host) {}

    private LoadMeter(
            final LoadSettings settings,
            final ProcessHost processes,
            final Runnable waker,
            final Consumer<String> log) {
        this.settings = settings;
        this.processes = processes;
        this.waker = waker;
        this.log = log;
    }

    /**
     * Starts the meter's thread. The first round follows 250 ms later.
     *
     * @param waker wakes the protocol's thread when a round is ready, unless the worker is idle.
     */
    public static LoadMeter start(
            final LoadSettings settings,
            final ProcessHost processes,
            final Runnable waker,
            final Consumer<String> log) {
        final LoadMeter meter = new LoadMeter(settings, processes, waker, log);
        meter.thread.setDaemon(true);
        meter.thread.start();
        return meter;
    }

    /** Starts measuring a sandbox, including its startup. */
    public void watch(final long sandboxId, final Metered sandbox) {
        sandboxes.put(sandboxId, new SandboxSampler(sandboxId, sandbox));
        hasRun = true;
    }

    /** Wraps a listener so that the meter also learns of sandbox starts and stops. */
    public SandboxListener observing(final SandboxListener listener) {
        return new MeteredListener(this, listener);
    }

    /** Notes that a call starts. This only writes a field. */
    public void onRun() {
        hasRun = true;
    }

    void onReady(final long sandboxId) {
        final SandboxSampler sandbox = sandboxes.get(sandboxId);
        if (sandbox != null) {
            becameReady.add(sandbox);
            LockSupport.unpark(thread);
        }
    }

    void onGone(final long sandboxId) {
        final SandboxSampler sandbox = sandboxes.remove(sandboxId);
        if (sandbox != null) {
            sandbox.isGone = true;
        }
    }

    /** Reports any finished round or changed host fault to the listener, without reading files. */
    public void poll(final long nowNs, final LoadListener listener) {
        if (isFaulty != (processes.fault() != null)) {
            isFaulty = !isFaulty;
            listener.onHostFault(isFaulty);
        }
        // Wake the meter on a timer rather than per call, so that no call pays for the wake-up.
        if (nowNs - checkedNs >= ROUND_NS) {
            checkedNs = nowNs;
            if (hasRun) {
                hasRun = false;
                activeNs = System.nanoTime();
                if (isIdle) {
                    LockSupport.unpark(thread);
                }
            }
        }
        final Round round = waiting;
        if (round != null) {
            waiting = null;
            deliver(nowNs, round, listener);
        }
    }

    private static void deliver(final long nowNs, final Round round, final LoadListener listener) {
        for (final Sample sample : round.samples) {
            if (!sample.of().isGone) {
                listener.onSandboxCpu(
                        sample.of().id,
                        sample.time().cpuNs(),
                        sample.time().waitNs(),
                        sample.isStart());
                listener.onSandboxMemory(sample.of().id, sample.peakBytes());
            }
        }
        final HostLoad host = round.host;
        listener.onHostCpu(nowNs, host.cores(), host.available(), host.idle(), host.speed());
    }

    /** Returns the latest host load, or null before the first round. Thread safe. */
    public HostLoad latest() {
        return latest;
    }

    /** Returns {@link ProcessHost#fault}. Thread safe. */
    public String fault() {
        return processes.fault();
    }

    /** Returns {@link ProcessHost#spareCounts}. Thread safe. */
    public SpareCounts spareCounts() {
        return processes.spareCounts();
    }

    /** Stops the meter's thread. Thread safe. */
    @Override
    public void close() {
        isClosed = true;
        LockSupport.unpark(thread);
    }

    // ---- the meter's thread

    private void measure() {
        final CoreSpeed speed = new CoreSpeed(new CoreSpeed.Compression());
        long roundNs = System.nanoTime();
        final HostCpus host = new HostCpus(ProcFiles.PROC, settings.millicores(), roundNs);
        while (!isClosed) {
            try {
                readReadySandboxes();
                final long nowNs = System.nanoTime();
                isIdle = nowNs - activeNs >= recentNs();
                // Reading activeNs again catches a call that came too early to see isIdle.
                final long leftNs = roundNs + roundLengthNs(nowNs - activeNs) - nowNs;
                if (leftNs > 0) {
                    Thread.interrupted(); // A function in this JVM can interrupt any thread.
                    LockSupport.parkNanos(leftNs);
                } else {
                    roundNs = nowNs;
                    if (waiting == null) {
                        measureRound(host, speed);
                    }
                }
            } catch (final RuntimeException | OutOfMemoryError problem) {
                if (!hasComplained) {
                    hasComplained = true;
                    log.accept("warning: a measurement of the CPU load was skipped: " + problem);
                }
            }
        }
    }

    /**
     * The balancer avoids a worker whose CPUs other programs use, so it should soon hear when they
     * stop.
     */
    private long recentNs() {
        return latest != null && latest.available() < latest.cores() * 3 / 4
                ? CROWDED_RECENT_NS
                : RECENT_NS;
    }

    private long roundLengthNs(final long inactiveNs) {
        if (inactiveNs < recentNs()) {
            return ROUND_NS;
        }
        return inactiveNs < UNUSED_AFTER_NS ? IDLE_ROUND_NS : UNUSED_ROUND_NS;
    }

    private void readReadySandboxes() {
        while (!becameReady.isEmpty()) {
            becameReady.remove().onReady();
        }
    }

    private void measureRound(final HostCpus host, final CoreSpeed speed) {
        final List<Sample> samples = new ArrayList<>();
        boolean isActive = false;
        for (final SandboxSampler sandbox : sandboxes.values()) {
            // Read newly ready sandboxes promptly, or their first calls would count as startup.
            readReadySandboxes();
            isActive |= sandbox.sample(samples);
        }
        final long nowNs = System.nanoTime();
        if (isActive) {
            activeNs = nowNs;
        }
        latest =
                host.read(
                        nowNs,
                        processes.cpuTime(),
                        settings.speed() > 0 ? settings.speed() : speed.value());
        processes.onLoad(latest);
        waiting = new Round(samples, latest);
        if (!isIdle) {
            waker.run();
        }
        if (settings.speed() == 0) {
            speed.update(nowNs);
        }
    }

    /**
     * Forwards all events to a listener, and notifies the meter when a sandbox is ready or gone.
     */
    record MeteredListener(LoadMeter meter, SandboxListener listener)
            implements ForwardingListener {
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
}
