package io.berth.proof.balance;

import io.berth.errors.Failure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A group of child processes that any thread may kill together. They do not outlive this JVM. */
final class Processes implements AutoCloseable {
    private final Host host;
    private final List<Process> started = new ArrayList<>();
    private boolean isClosed;

    Processes(final Host host) {
        this.host = host;
    }

    /** Starts a process that the kernel kills when the calling thread exits or the JVM dies. */
    synchronized Process start(final List<String> command, final Path log) throws IOException {
        if (isClosed) {
            throw new Failure("stopped");
        }
        final List<String> bound =
                new ArrayList<>(List.of(host.program("setpriv"), "--pdeathsig", "KILL"));
        bound.addAll(command);
        final Process process =
                new ProcessBuilder(bound)
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        started.add(process);
        return process;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        started.forEach(Process::destroyForcibly);
        started.forEach(process -> process.onExit().join());
        started.clear();
    }
}
