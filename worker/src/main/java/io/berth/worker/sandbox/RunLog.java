package io.berth.worker.sandbox;

import io.berth.worker.logs.SandboxLog;
import java.util.Locale;

/**
 * The log of a sandbox with Lambda's lines START, END and REPORT around each run that wants its
 * tail. Other runs get none, so that a silent call writes nothing. Any thread.
 */
public final class RunLog implements AutoCloseable {
    static final byte[] NO_TAIL = {};

    private final SandboxSpec spec;
    private final SandboxLog sink;
    private final long commandedNs = System.nanoTime();

    /** How long the start took, until the first run has ended. */
    private volatile long initNs;

    /**
     * @param sink null: nothing is kept.
     */
    RunLog(final SandboxSpec spec, final SandboxLog sink) {
        this.spec = spec;
        this.sink = sink;
    }

    SandboxLog sink() {
        return sink;
    }

    /** The sandbox is ready for runs. */
    public void started() {
        initNs = System.nanoTime() - commandedNs;
    }

    /** As {@link SandboxLog#write}. */
    public boolean write(final byte[] bytes, final int count) {
        return sink == null || sink.write(bytes, 0, count);
    }

    /** As {@link SandboxLog#note}. */
    public void note(final Run run, final String text) {
        if (sink != null) {
            sink.note(run, text);
        }
    }

    public void begin(final Run run) {
        if (sink != null) {
            sink.begin(run);
        }
        if (run.wantsTail()) {
            note(run, "START RequestId: " + run.requestId() + " Version: " + spec.qualifier());
        }
    }

    /**
     * @param peakBytes most memory used, 0: not known.
     * @return the tail; empty unless the run wants it.
     */
    public byte[] end(final Run run, final long peakBytes) {
        if (run.wantsTail()) {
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
