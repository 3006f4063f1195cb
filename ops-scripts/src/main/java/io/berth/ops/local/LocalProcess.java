package io.berth.ops.local;

import io.berth.client.warmup.CallWarmUp;
import io.berth.client.warmup.WarmUpSettings;
import io.berth.concurrent.Await;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.metrics.HttpAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * One process of a local cluster, with its command, log and pid file. Other commands identify it by
 * pid and start time. Not thread safe, except {@link #isRunning()}.
 */
public final class LocalProcess {
    private static final Duration AFTER_KILL = Duration.ofSeconds(5);

    private final String name;
    private final Command command;
    private final Path directory;
    private final Path aeronDirectory;
    private volatile Process child;
    private Duration nextWarmUp = Duration.ZERO;
    private boolean warmsUpBriefly;

    /** Whether the current start ends a deliberate stop. A stop that comes later prevails. */
    private boolean endsStop;

    /** Set for the worker and the front end that may share a process. */
    LocalRelay relay;

    /** Builds the command line of the process, with further options for its JVM. */
    interface Command {
        List<String> with(List<String> jvmOptions);
    }

    LocalProcess(
            final String name,
            final Command command,
            final Path directory,
            final Path aeronDirectory) {
        this.name = name;
        this.command = command;
        this.directory = directory;
        this.aeronDirectory = aeronDirectory;
    }

    /** Returns the name, such as node-0 or worker-2. */
    public String name() {
        return name;
    }

    public Path directory() {
        return directory;
    }

    public Path aeronDirectory() {
        return aeronDirectory;
    }

    /** Returns the file to which every start appends its standard output and error. */
    public Path logFile() {
        return directory.resolve(name + ".log");
    }

    /** Returns the garbage collection log, which each start overwrites. */
    public Path gcLog() {
        return gcLogIn(directory);
    }

    static Path gcLogIn(final Path directory) {
        return directory.resolve("gc.log");
    }

    private Path pidFile() {
        return directory.resolve("pid");
    }

    /** Returns the marker file that tells a supervisor, in any JVM, not to restart the process. */
    private Path downFile() {
        return directory.resolve("down");
    }

    /** Returns the process that was last started in this directory, running or not. */
    public Optional<ProcessIdentity> identity() {
        return ProcessIdentity.read(pidFile())
                .filter(
                        started ->
                                !started.isAlive()
                                        || !started.isElsewhere(directory)
                                        || relay != null && !started.isElsewhere(relay.home()));
    }

    /** Returns the process that has the pid of {@link #identity()}, if there is one. */
    public Optional<ProcessHandle> handle() {
        return identity().flatMap(started -> ProcessHandle.of(started.pid()));
    }

    /** Returns whether the process is alive, even if it is paused by SIGSTOP. */
    public boolean isRunning() {
        return identity().map(ProcessIdentity::isAlive).orElse(false);
    }

    /** Lets the next start wait for its warm-up. Later ones do not, as they end an outage. */
    void warmUpFor(final Duration limit) {
        nextWarmUp = limit;
    }

    /** Lets the next start make only the first calls of its warm-up. */
    void warmUpBriefly() {
        warmsUpBriefly = true;
    }

    /** Starts the process, without waiting for it to be ready. */
    public void start() {
        if (isRunning()) {
            throw new UserError(name + " is already running");
        }
        beginStart();
        if (relay == null) {
            launch(List.of(), List.of());
        } else {
            relay.start(this);
        }
    }

    void beginStart() {
        endsStop = isMeantToBeDown();
    }

    /** Any earlier, a supervisor would take the stopped process for one that has crashed. */
    private void completeStart() throws IOException {
        if (endsStop) {
            endsStop = false;
            Files.deleteIfExists(downFile());
        }
    }

    /** Records that this role has started in the process of another. */
    void runsIn(final LocalProcess host) {
        child = host.child;
        try {
            Files.copy(host.pidFile(), pidFile(), StandardCopyOption.REPLACE_EXISTING);
            completeStart();

        } catch (final IOException ex) {
            throw new Failure("cannot start " + name + ": " + ex.getMessage(), ex);
        }
    }

    void launch(final List<String> jvmOptions, final List<String> arguments) {
        if (!endsStop && isMeantToBeDown()) {
            throw new Failure(name + " was stopped during its start");
        }
        final List<String> words = new ArrayList<>(command.with(jvmOptions));
        words.addAll(arguments);
        try {
            final ProcessBuilder builder =
                    new ProcessBuilder(words)
                            .directory(directory.toFile())
                            .redirectErrorStream(true)
                            .redirectInput(
                                    ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
                            .redirectOutput(ProcessBuilder.Redirect.appendTo(logFile().toFile()));
            // Only the properties files may configure a local cluster, not the environment.
            // The warm-up changes only its speed.
            builder.environment()
                    .keySet()
                    .removeIf(
                            key ->
                                    key.startsWith("BERTH_")
                                            && !key.equals(WarmUpSettings.CALLS_VARIABLE));
            builder.environment().put(WarmUpSettings.WAIT_VARIABLE, nextWarmUp.toMillis() + "ms");
            if (warmsUpBriefly) {
                builder.environment()
                        .putIfAbsent(
                                WarmUpSettings.CALLS_VARIABLE,
                                Integer.toString(CallWarmUp.FIRST_CALLS));
            }
            nextWarmUp = Duration.ZERO;
            warmsUpBriefly = false;
            final Process process = builder.start();
            child = process;
            final Optional<ProcessIdentity> started = ProcessIdentity.of(process.pid());
            if (started.isEmpty()) {
                throw new Failure(name + " exited immediately: " + lastLogLine());
            }
            started.get().write(pidFile());
            completeStart();

        } catch (final IOException ex) {
            throw new Failure("cannot start " + name + ": " + ex.getMessage(), ex);
        }
    }

    /** Returns whether this JVM started the process. */
    boolean isOwn() {
        return child != null;
    }

    /**
     * Returns the exit code, which is 128 plus the signal number after a fatal signal. Returns
     * empty while the process runs, or if this JVM did not start it.
     */
    public OptionalInt exitCode() {
        final Process process = child;
        return process == null || process.isAlive()
                ? OptionalInt.empty()
                : OptionalInt.of(process.exitValue());
    }

    /** Like {@link #exitCode()}, but empty if another command started this instance. */
    OptionalInt exitCodeOf(final ProcessIdentity instance) {
        final Process process = child;
        if (process == null || process.pid() != instance.pid()) {
            return OptionalInt.empty();
        }
        // The kernel reports a JVM as dead before its last thread has ended.
        Await.until(AFTER_KILL, () -> instance.isAlive() || !process.isAlive());
        return exitCode();
    }

    /** Returns whether the process was stopped deliberately, or is about to be. */
    public boolean isMeantToBeDown() {
        return Files.exists(downFile());
    }

    /** Prevents any {@link Supervisor} from restarting the process until {@link #start()}. */
    public void keepDown() {
        try {
            if (Files.isDirectory(directory)) {
                Files.writeString(downFile(), "");
            }
        } catch (final IOException ex) {
            throw new Failure("cannot write " + downFile() + ": " + ex.getMessage(), ex);
        }
    }

    /** Stops the process and keeps it down. Returns false if it had to be killed. */
    public boolean stop(final Duration grace) {
        keepDown();
        if (relay != null) {
            relay.beforeStop(this);
        }
        signal(Signal.TERM);
        // A process paused by SIGSTOP must resume to handle SIGTERM.
        signal(Signal.CONT);
        if (awaitExit(grace)) {
            return true;
        }
        signal(Signal.KILL);
        awaitExit(AFTER_KILL);
        return false;
    }

    /** Sends a signal, and returns whether the process existed to receive it. */
    public boolean signal(final Signal signal) {
        return signal == Signal.TERM && relay != null && relay.terminate(this)
                || identity().map(signal::sendTo).orElse(false);
    }

    /** Waits for the process to exit. Returns false on timeout. */
    public boolean awaitExit(final Duration limit) {
        return Await.until(limit, () -> !isRunning());
    }

    /** Returns the counter with this label, or 0 if it is missing or the process is down. */
    public long counter(final String label) {
        return CounterFile.of(this).labelled(label).orElse(0);
    }

    /** Returns the newest counter of this type, or 0 if it is missing or the process is down. */
    public long counter(final int typeId) {
        return CounterFile.of(this).ofType(typeId).orElse(0);
    }

    /** Returns the last non-blank log line, which usually explains an exit. */
    public String lastLogLine() {
        try {
            final List<String> lines = Files.readAllLines(logFile());
            for (int i = lines.size() - 1; i >= 0; i--) {
                if (!lines.get(i).isBlank()) {
                    return lines.get(i).strip();
                }
            }
        } catch (final IOException ex) {
            return "no log in " + logFile();
        }
        return "it printed nothing; log: " + logFile();
    }

    /** Returns the metrics address as {@code host:port}, or null if there is none. */
    public String httpAddress() {
        return LocalSettings.httpAddress(directory());
    }

    /** Returns the reason that {@code /ready} gives, if the process responds and is not ready. */
    public Optional<String> whyNotReady() {
        return Optional.ofNullable(HttpAddress.read(LocalSettings.propertiesIn(directory())))
                .map(address -> HttpProbe.get(address, "/ready"))
                .map(response -> response.split("\r\n\r\nnot ready: ", 2))
                .filter(parts -> parts.length == 2)
                .map(parts -> parts[1].strip());
    }
}
