package io.berth.history;

import io.berth.worker.history.HistoryDirectory;
import io.berth.worker.history.HistoryException;
import io.berth.worker.history.LimitKind;
import io.berth.worker.history.LimitPhase;
import io.berth.worker.history.ProcessKey;
import io.berth.worker.history.RecordKind;
import io.berth.worker.history.SourceKind;
import java.nio.file.Path;
import java.util.List;
import org.agrona.collections.LongHashSet;

/**
 * Checks each {@link Promise} using only what clients and workers recorded. It takes the records of
 * all processes in time order, and keeps only open calls and runs, a bit per token and call, SDK
 * request IDs, and attempts that may still start. Not thread-safe; never throws on a record.
 */
public final class HistoryChecker {
    private final Violations violations;
    private final ProcessBook processes;
    private final CallBook calls;
    private final RunBook runs;
    private final LongHashSet requests = new LongHashSet();
    private long records;
    private long dropped;
    private long lastNs = Long.MIN_VALUE;

    public HistoryChecker(final CheckerSettings settings) {
        violations = new Violations(settings.maxViolations());
        processes = new ProcessBook(violations);
        calls = new CallBook(settings, violations, processes);
        runs = new RunBook(settings, violations, processes, calls);
    }

    /** Checks records that are sorted by time. */
    public static HistoryReport check(
            final Iterable<HistoryRecord> records, final CheckerSettings settings) {
        final HistoryChecker checker = new HistoryChecker(settings);
        records.forEach(checker::onRecord);
        return checker.finish();
    }

    /**
     * Checks all files in a history directory. Returns null if {@code recorded} is null.
     *
     * @throws HistoryException if the directory holds no history or can't be read.
     */
    public static HistoryReport check(
            final HistoryDirectory recorded, final CheckerSettings settings) {
        if (recorded == null) {
            return null;
        }
        final List<Path> files = recorded.files();
        if (files.isEmpty()) {
            throw new HistoryException("there is no history in " + recorded.path());
        }
        try (HistoryMerge merge = new HistoryMerge(files)) {
            final HistoryChecker checker = new HistoryChecker(settings);
            merge.describeTo(checker);
            merge.forEach(checker::onRecord);
            return checker.finish();
        }
    }

    /** Sets the name that messages use for a {@link ProcessKey}. */
    public void name(final long key, final String name) {
        processes.name(key, name);
    }

    /** Notes that a process failed to write {@code count} records. */
    void dropped(final long count) {
        dropped += count;
    }

    /** Checks the next record. The caller may reuse the object afterwards. */
    public void onRecord(final HistoryRecord record) {
        records++;
        if (record.kind == null) {
            violations.add(
                    Promise.SOUND_RECORDS,
                    record.timeNs,
                    "a record in history file %d has an unknown kind",
                    record.source);
            return;
        }
        lastNs = record.timeNs;
        if (record.kind == RecordKind.OPENED) {
            opened(record);
        } else if (processes.speaks(record)) {
            dispatch(record);
        }
    }

    private void dispatch(final HistoryRecord record) {
        switch (record.kind) {
            case ASKED -> calls.asked(record);
            case PLACED -> calls.placed(record);
            case ANSWERED -> calls.answered(record);
            case INCARNATION -> incarnation(record);
            case SANDBOX_STARTED -> sandboxStarted(record);
            case SANDBOX_STOPPED -> runs.sandboxStopped(record);
            case BEGAN -> runs.began(record);
            case BEGAN_BOOKED -> runs.beganBooked(record);
            case STUCK, GIVEN_UP -> runs.answeredEarly(record);
            case ENDED -> runs.ended(record);
            case ATTEMPTED -> attempted(record);
            case FUNCTION -> runs.limits().function(record.a, record.b);
            case LIMIT -> limit(record);
            case STRIKE -> processes.struck(record.a, record.small, record.timeNs);
            case GONE -> gone(record.a);
            case WARM_FROM -> runs.keepWarm(true);
            case WARM_TO -> runs.keepWarm(false);
            case QUIET -> quiet(record.timeNs);
            default -> closed(record);
        }
    }

    private void opened(final HistoryRecord record) {
        final SourceKind kind = SourceKind.of(record.small);
        final ProcessBook.Part part = processes.part(record.source);
        if (part.opened || kind == null) {
            violations.add(
                    Promise.SOUND_RECORDS,
                    record.timeNs,
                    "history file %d begins %s",
                    record.source,
                    kind == null ? "with an unknown kind of process" : "twice");
            return;
        }
        part.opened = true;
        part.kind = kind;
        part.key = record.a;
    }

    /**
     * A worker's first sandbox shows that it has superseded other live workers of the same name.
     */
    private void sandboxStarted(final HistoryRecord record) {
        runs.sandboxStarted(record);
        final ProcessBook.Part newest = processes.part(record.source);
        if (newest.serves) {
            return;
        }
        newest.serves = true;
        for (final ProcessBook.Part part : processes.parts()) {
            if (part != newest && part.key == newest.key && part.isLive()) {
                superseded(part.source);
            }
        }
    }

    /** Notes that another process has replaced this source, which may still be running. */
    void superseded(final int source) {
        processes.fault();
        processes.part(source).superseded = true;
        runs.superseded(source);
    }

    private void attempted(final HistoryRecord record) {
        if (!requests.add(record.b)) {
            violations.add(
                    Promise.AT_MOST_ONCE,
                    record.timeNs,
                    "SDK request %x ran again, as attempt %d under token %d",
                    record.b,
                    record.small,
                    record.a);
        }
    }

    private void incarnation(final HistoryRecord record) {
        final ProcessBook.Part part = processes.part(record.source);
        if (part.incarnation != 0) {
            processes.fault();
            runs.incarnation(record);
        }
        part.incarnation = record.b;
    }

    private void limit(final HistoryRecord record) {
        final LimitKind kind = LimitKind.of(record.small);
        final LimitPhase phase = LimitPhase.of((int) record.d);
        if (kind == null || phase == null) {
            violations.add(
                    Promise.SOUND_RECORDS,
                    record.timeNs,
                    "a limit has an unknown kind or phase: %d, %d",
                    record.small,
                    record.d);
        } else {
            runs.limits().limit(record.timeNs, kind, record.a, record.b, record.c, phase);
        }
    }

    private void gone(final long key) {
        processes.fault();
        for (final ProcessBook.Part part : processes.parts()) {
            if (part.key == key && part.isLive()) {
                goneIs(part);
            }
        }
    }

    private void goneIs(final ProcessBook.Part part) {
        part.gone = true;
        runs.gone(part.source);
        calls.gone(part.source);
    }

    private void closed(final HistoryRecord record) {
        final ProcessBook.Part part = processes.part(record.source);
        part.closed = true;
        if (part.kind == SourceKind.WORKER) {
            runs.gone(record.source);
        } else {
            calls.closed(record.source, record.timeNs);
        }
    }

    private void quiet(final long timeNs) {
        calls.quiet(timeNs);
        runs.quiet(timeNs);
    }

    /** Runs the final checks and returns the report. */
    public HistoryReport finish() {
        calls.finish(lastNs);
        return new HistoryReport(
                records,
                dropped,
                processes.count(SourceKind.CLIENT),
                processes.count(SourceKind.WORKER),
                calls.asked(),
                calls.answered(),
                calls.orphans(),
                runs.begun(),
                runs.ended(),
                runs.lost(),
                runs.unrecorded(),
                runs.open(),
                runs.sandboxesStarted(),
                runs.sandboxesStopped(),
                calls.latestNs(),
                violations.total(),
                violations.counts(),
                violations.kept());
    }
}
