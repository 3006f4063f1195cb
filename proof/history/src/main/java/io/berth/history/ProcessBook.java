package io.berth.history;

import io.berth.worker.history.SourceKind;
import io.berth.worker.history.Strike;
import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.Long2ObjectHashMap;

/** Tracks which of the recording processes are alive, paused or gone. */
final class ProcessBook {
    /** A record written this long after a process's SIGSTOP shows that the process has resumed. */
    private static final long STILL_NS = 1_000_000_000L;

    private final Violations violations;
    private final Long2ObjectHashMap<String> names = new Long2ObjectHashMap<>();
    private final List<Part> parts = new ArrayList<>();
    private boolean fault;

    ProcessBook(final Violations violations) {
        this.violations = violations;
    }

    /** The state of one recording process. A restart creates a new instance. */
    static final class Part {
        final int source;
        SourceKind kind;
        long key;
        boolean opened;
        boolean closed;
        boolean gone;
        boolean told;

        /**
         * Whether a process of the same name replaced it, so its runs no longer count for limits.
         */
        boolean superseded;

        /** Whether the process is paused, or about to be, since {@link #stoppedAtNs}. */
        boolean stopped;

        long stoppedAtNs;
        long incarnation;

        /** Whether the process is a worker that has started a sandbox. */
        boolean serves;

        Part(final int source) {
            this.source = source;
        }

        boolean isLive() {
            return opened && !closed && !gone;
        }
    }

    void name(final long key, final String name) {
        names.put(key, name);
    }

    String nameOf(final long key) {
        final String name = names.get(key);
        return name == null ? "process " + Long.toHexString(key) : name;
    }

    String nameOfSource(final int source) {
        return nameOf(part(source).key);
    }

    Part part(final int source) {
        while (parts.size() <= source) {
            parts.add(new Part(parts.size()));
        }
        return parts.get(source);
    }

    List<Part> parts() {
        return parts;
    }

    long count(final SourceKind kind) {
        return parts.stream().filter(part -> part.kind == kind).count();
    }

    /** Notes a fault (a signal, stuck run or lost process), which permits UNKNOWN outcomes. */
    void fault() {
        fault = true;
    }

    boolean hadFault() {
        return fault;
    }

    /** Notes that fault injection is about to send a signal to a process. */
    void struck(final long key, final int signal, final long nowNs) {
        fault();
        for (final Part part : parts) {
            if (part.key == key && part.isLive()) {
                part.stopped = signal == Strike.STOP || signal != Strike.CONT && part.stopped;
                part.stoppedAtNs = signal == Strike.STOP ? nowNs : part.stoppedAtNs;
            }
        }
    }

    /** Returns whether the record's process is alive; if not, reports one violation per process. */
    boolean speaks(final HistoryRecord record) {
        final Part part = part(record.source);
        if (part.isLive()) {
            if (part.stopped && record.timeNs - part.stoppedAtNs > STILL_NS) {
                part.stopped = false;
            }
            return true;
        }
        if (!part.told) {
            part.told = true;
            violations.add(
                    Promise.LIVE_WORKER,
                    record.timeNs,
                    "%s records %s although it %s",
                    nameOf(part.key),
                    record.kind,
                    part.gone ? "is gone" : part.closed ? "has ended" : "has not started");
        }
        return false;
    }
}
