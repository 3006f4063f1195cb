package io.berth.bench.latency;

import io.berth.concurrent.Signals;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A subject's servers and load generator, which are paused and resumed together. */
final class SubjectGroup implements AutoCloseable {
    private final Subject subject;
    private final Path directory;
    private LoaderProcess loader;
    private volatile boolean closed;

    /** {@code directory} receives the load generator's log. */
    SubjectGroup(final Subject subject, final Path directory) {
        this.subject = subject;
        this.directory = directory;
    }

    Subject subject() {
        return subject;
    }

    String name() {
        return subject.name();
    }

    void startServers() {
        subject.start();
    }

    /** Starts the load generator. The servers must be running. */
    void startLoader() {
        loader = LoaderProcess.start(name(), directory, subject.loader());
    }

    /** Runs a load. The group must not be paused. */
    LoadResult run(final Load load) {
        return loader.run(load);
    }

    /** Returns the CPU time that the JIT compilers of all processes have used so far. */
    long compilerNs() {
        return times().compilerNs();
    }

    /**
     * Reads the times of the load generator and of each server, which is named by its directory.
     */
    ThreadTimes times() {
        final ThreadTimes times = new ThreadTimes();
        if (loader != null) {
            times.add("caller", loader.handle());
        }
        subject.servers().forEach(server -> times.add(nameOf(server), server));
        return times;
    }

    private static String nameOf(final ProcessHandle server) {
        try {
            return String.valueOf(
                    Path.of("/proc", Long.toString(server.pid()), "cwd")
                            .toRealPath()
                            .getFileName());
        } catch (final IOException unknown) {
            return "server";
        }
    }

    /** Pauses all processes, the load generator first so it sends nothing to paused servers. */
    void stop() {
        Signals.send("STOP", processes());
    }

    private List<ProcessHandle> processes() {
        final List<ProcessHandle> processes = new ArrayList<>();
        if (loader != null) {
            processes.add(loader.handle());
        }
        processes.addAll(subject.servers());
        return processes;
    }

    /** Resumes all processes, the servers first. */
    void goOn() {
        final List<ProcessHandle> processes = new ArrayList<>(subject.servers());
        if (loader != null) {
            processes.add(loader.handle());
        }
        failIfEnded(processes);
        Signals.send("CONT", processes);
    }

    /** Resumes only the servers, as background load during another subject's turn. */
    void goOnServers() {
        failIfEnded(subject.servers());
        Signals.send("CONT", subject.servers());
    }

    private void failIfEnded(final List<ProcessHandle> processes) {
        if (!closed && !processes.stream().allMatch(ProcessHandle::isAlive)) {
            throw new IllegalStateException(
                    "a process of " + name() + " exited unexpectedly; its log is in " + directory);
        }
    }

    @Override
    public void close() {
        closed = true;
        Signals.send("CONT", subject.servers());
        if (loader != null) {
            loader.close();
        }
        subject.close();
    }
}
