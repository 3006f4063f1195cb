package io.berth.ops.local;

import io.berth.worker.history.History;
import io.berth.worker.history.HistoryDirectory;
import io.berth.worker.history.ProcessKey;
import io.berth.worker.history.SourceKind;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The recorded history of a local cluster. Workers write their own parts; this process writes the
 * parts of the drill and of its clients. Thread safe.
 */
public final class ClusterHistory implements AutoCloseable {
    private final HistoryDirectory directory;
    private final Supplier<Stream<LocalProcess>> processes;
    private final AtomicInteger clients = new AtomicInteger();
    private History drill;
    private boolean closed;

    /** Records into the directory, or records nothing if the directory is null. */
    public ClusterHistory(final Path directory, final Supplier<Stream<LocalProcess>> processes) {
        this.directory = directory == null ? null : new HistoryDirectory(directory);
        this.processes = processes;
    }

    /** Returns whether recording is enabled. */
    public boolean isOn() {
        return directory != null;
    }

    /** Returns the history's directory, or null if recording is disabled. */
    public Path directory() {
        return directory == null ? null : directory.path();
    }

    /** Returns the part that records injected faults, limit changes and expected idle points. */
    public synchronized History drill() {
        if (directory == null || closed) {
            return History.NONE;
        }
        if (drill == null) {
            drill = directory.open(SourceKind.DRILL, "drill", ClusterHistory::say);
        }
        return drill;
    }

    /** Opens a part for a client in this process. The caller closes it after the client. */
    public History newClient() {
        return directory == null
                ? History.NONE
                : directory.open(
                        SourceKind.CLIENT,
                        "load-" + clients.getAndIncrement(),
                        ClusterHistory::say);
    }

    /**
     * Records that a process and its runs have ended. Call it before starting a replacement, whose
     * Hello proves the exit to the balancer, which then reuses the slots immediately.
     */
    void gone(final LocalProcess process) {
        drill().gone(ProcessKey.of(process.name()));
    }

    private static void say(final String line) {
        System.err.println("berth: " + line);
    }

    /**
     * Records stopped processes as gone, and returns the history, or null if recording is off.
     *
     * @param quiet whether all calls must have finished by now.
     */
    public HistoryDirectory recorded(final boolean quiet) {
        if (directory == null) {
            return null;
        }
        processes.get().filter(process -> !process.isRunning()).forEach(this::gone);
        if (quiet) {
            drill().quiet();
        }
        return directory;
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (drill != null) {
            drill.close();
        }
    }
}
