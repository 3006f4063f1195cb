package io.berth.history;

import io.berth.worker.history.History;
import io.berth.worker.history.ProcessKey;
import io.berth.worker.history.RecordKind;
import io.berth.worker.history.SourceKind;
import java.util.function.LongSupplier;

/**
 * Passes a process's records directly to a checker. Use it when all processes share one thread and
 * so record in order, as in the simulation. Not thread-safe.
 */
public final class HistoryFeed extends History {
    private final HistoryChecker checker;
    private final LongSupplier clock;
    private final HistoryRecord record = new HistoryRecord();
    private boolean closed;

    /**
     * Starts the history of a new process.
     *
     * @param source a unique number for this process start, from 0.
     * @param clock the clock that all processes share, in nanoseconds.
     */
    public HistoryFeed(
            final HistoryChecker checker,
            final int source,
            final SourceKind kind,
            final String name,
            final LongSupplier clock) {
        this.checker = checker;
        this.clock = clock;
        record.source = source;
        final long key = ProcessKey.of(name);
        checker.name(key, name);
        append(RecordKind.OPENED, kind.code(), key, 0, 0, 0, 0, 0);
    }

    @Override
    protected void append(
            final RecordKind kind,
            final int small,
            final long a,
            final long b,
            final long c,
            final long d,
            final long e,
            final long f) {
        if (closed) {
            return;
        }
        record.set(kind, small, a, b, c, d, e, f);
        record.timeNs = clock.getAsLong();
        checker.onRecord(record);
    }

    /** Notes that another process has replaced this one, which keeps running for a while. */
    public void superseded() {
        checker.superseded(record.source);
    }

    @Override
    public void close() {
        append(RecordKind.CLOSED, 0, 0, 0, 0, 0, 0, 0);
        closed = true;
    }
}
