package io.berth.worker.protocol;

import io.berth.wire.Drafts;
import io.berth.wire.PayloadLimits;
import java.util.function.Consumer;

/**
 * What a worker says of itself, and its bounds. Durations in nanoseconds.
 *
 * @param name unique in the cell, 1 to 64 bytes of UTF-8.
 * @param endpoint IP literal and port of its payload stream.
 * @param zone 0 to 63.
 * @param memoryMb capacity for sandboxes.
 * @param maxSandboxes most sandboxes at a time.
 * @param maxStuck more stuck sandboxes than this drain and halt the worker.
 * @param stuckAfterNs a run that ignores its interrupt this long is stuck.
 * @param drainNs how long a graceful stop, and the drain before a halt, waits for runs.
 * @param resendNs an unanswered message is sent again after this.
 * @param confirmNs a command is confirmed within this, by a pulse where nothing else is sent.
 * @param batchWindowNs events that follow a message of events sooner than this are gathered.
 * @param reportIntervalNs time between unasked reports.
 * @param resultKeptNs how long a result is kept without an acknowledgement.
 * @param resultBudgetBytes most bytes of kept results.
 * @param unansweredNs a session that gave no answer for this long is replaced.
 * @param maxPayloadLength most bytes of a payload, and of a result.
 * @param maxPendingEvents events of refusals are dropped above this many unacknowledged ones.
 * @param labels that it carries, separated by commas; empty: none.
 * @param labelsWithRuntimes that it carries instead, unless the cell has no room for them; empty:
 *     the same.
 */
public record WorkerSettings(
        String name,
        String endpoint,
        int zone,
        int memoryMb,
        int maxSandboxes,
        int maxStuck,
        long stuckAfterNs,
        long drainNs,
        long resendNs,
        long confirmNs,
        long batchWindowNs,
        long reportIntervalNs,
        long resultKeptNs,
        long resultBudgetBytes,
        long unansweredNs,
        int maxPayloadLength,
        int maxPendingEvents,
        String labels,
        String labelsWithRuntimes) {
    private static final long MS = 1_000_000L;

    /** Defaults of version 1. */
    public static WorkerSettings defaults(
            final String name,
            final String endpoint,
            final int zone,
            final int memoryMb,
            final int maxSandboxes) {
        final Draft draft = new Draft();
        draft.name = name;
        draft.endpoint = endpoint;
        draft.zone = zone;
        draft.memoryMb = memoryMb;
        draft.maxSandboxes = maxSandboxes;
        return Drafts.record(WorkerSettings.class, draft);
    }

    /** The same with what this changes. */
    public WorkerSettings with(final Consumer<Draft> change) {
        return Drafts.changed(this, new Draft(), change);
    }

    /** Settings on their way to be others. */
    public static final class Draft {
        public String name;
        public String endpoint;
        public int zone;
        public int memoryMb;
        public int maxSandboxes;
        public int maxStuck = 4;
        public long stuckAfterNs = 2_000 * MS;
        public long drainNs = 10_000 * MS;
        public long resendNs = 250 * MS;
        public long confirmNs = 50 * MS;
        public long batchWindowNs = MS / 2;
        public long reportIntervalNs = 60_000 * MS;
        public long resultKeptNs = 30_000 * MS;
        public long resultBudgetBytes = 64L << 20;
        public long unansweredNs = 6_000 * MS;
        public int maxPayloadLength = PayloadLimits.WHOLE;
        public int maxPendingEvents = 65_536;
        public String labels = "";
        public String labelsWithRuntimes = "";
    }
}
