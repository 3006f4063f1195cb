package io.berth.proof.watch;

import io.berth.ops.local.CounterFile;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.ProcessIdentity;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * A process to watch, and the locations of its files.
 *
 * @param pid supplies the current PID, or empty while the process is not running.
 * @param home the directory of its logs and data, or null.
 * @param aeronDirectory its media driver's directory, or null.
 * @param gcLog its GC log file, or null.
 * @param isOfSandbox whether all its private memory is tested for growth.
 */
public record WatchedProcess(
        String name,
        Supplier<OptionalLong> pid,
        Path home,
        Path aeronDirectory,
        Path gcLog,
        boolean isOfSandbox) {
    /** Describes a process that is not part of a sandbox. */
    public WatchedProcess(
            final String name,
            final Supplier<OptionalLong> pid,
            final Path home,
            final Path aeronDirectory,
            final Path gcLog) {
        this(name, pid, home, aeronDirectory, gcLog, false);
    }

    static WatchedProcess ofSandbox(final ProcessHandle process) {
        final String command = process.info().command().orElse("process");
        return new WatchedProcess(
                "%s %s in a sandbox"
                        .formatted(command.substring(command.lastIndexOf('/') + 1), process.pid()),
                () -> OptionalLong.of(process.pid()),
                null,
                null,
                null,
                true);
    }

    /** A process of a local cluster. */
    public static WatchedProcess of(final LocalProcess process) {
        return of(process, process);
    }

    /** A role of a local cluster that runs in the JVM of {@code host}. */
    public static WatchedProcess of(final LocalProcess process, final LocalProcess host) {
        return new WatchedProcess(
                process.name(),
                () -> pidOf(process),
                process.directory(),
                process.aeronDirectory(),
                host.gcLog());
    }

    private static OptionalLong pidOf(final LocalProcess process) {
        final Optional<ProcessIdentity> running =
                process.identity().filter(ProcessIdentity::isAlive);
        return running.isPresent() ? OptionalLong.of(running.get().pid()) : OptionalLong.empty();
    }

    /** Returns the current process, which generates the load. */
    public static WatchedProcess self(final String name) {
        final long pid = ProcessHandle.current().pid();
        return new WatchedProcess(name, () -> OptionalLong.of(pid), null, null, null);
    }

    Optional<CounterFile> counters() {
        return aeronDirectory == null ? Optional.empty() : CounterFile.read(aeronDirectory);
    }
}
