package io.berth.worker.sandbox;

import io.berth.worker.logs.SandboxLog;
import java.util.Locale;

/**
 * A sandbox's log, which adds Lambda's START, END and REPORT lines to runs whose caller requested
 * the log tail. Other runs get no such lines, so a silent call writes nothing. Thread safe.
 */
public final class RunLog implements AutoCloseable {
    static final byte[] NO_TAIL = {};

    private final SandboxSpec spec;
    private final SandboxLog sink;
    private final long commandedNs = System.nanoTime();

    /** The duration of the sandbox's startup; reset to 0 when the first run finishes. */
    private volatile long initNs;

    private volatile boolean hasTextRecords = true;

    /**
     * @param sink the log to write to, or null to discard output.
     */
    RunLog(final SandboxSpec spec, final SandboxLog sink) {
        this.spec = spec;
        this.sink = sink;
    }

    SandboxLog sink() {
        return sink;
    }

    /** Leaves out START, END and REPORT, because the sandbox logs them as JSON records. */
    public void omitTextRecords() {
        hasTextRecords = false;
    }

    /** Records the startup's duration when the sandbox becomes ready. */
    public void started() {
        initNs = System.nanoTime() - commandedNs;
    }

    /** See {@link SandboxLog#write}. */
    public boolean write(final byte[] bytes, final int count) {
        return sink == null || sink.write(bytes, 0, count);
    }

    /** See {@link SandboxLog#note}. */
    public void note(final Run run, final String text) {
        if (sink != null) {
            sink.note(run, text);
        }
    }

    public void begin(final Run run) {
        if (sink != null) {
            sink.begin(run);
        }
        if (run.wantsTail() && hasTextRecords) {
            note(run, "START RequestId: " + run.requestId() + " Version: " + spec.qualifier());
        }
    }

    /**
     * Finishes a run's log and returns its tail, which is empty unless the caller requested it.
     *
     * @param peakBytes the peak memory use, or 0 if unknown.
     */
    public byte[] end(final Run run, final long peakBytes) {
        if (run.wantsTail() && hasTextRecords) {
            final long tookNs = run.elapsedNs();
            note(
                    run,
                    "END RequestId: "
                            + run.requestId()
                            + "\nREPORT RequestId: "
                            + run.requestId()
                            + "\tDuration: "
                            + millis(tookNs)
                            + "\tBilled Duration: "
                            + (tookNs / 1_000_000 + 1)
                            + " ms\tMemory Size: "
                            + spec.memoryMb()
                            + " MB\tMax Memory Used: "
                            + (peakBytes >> 20)
                            + " MB\t"
                            + (initNs == 0 ? "" : "Init Duration: " + millis(initNs) + "\t"));
        }
        initNs = 0;
        return sink == null ? NO_TAIL : sink.end(run);
    }

    private static String millis(final long ns) {
        return String.format(Locale.ROOT, "%.2f ms", ns / 1e6);
    }

    @Override
    public void close() {
        if (sink != null) {
            sink.close();
        }
    }
}
