package io.berth.isolation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.config.ProcessProperties;
import io.berth.kernel.KernelFiles;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Runs bash scripts as guests. */
final class Scripts implements AutoCloseable {
    static final int MEMORY_MB = 64;

    /** Prints what the worker says on a connection to the Runtime API. */
    static final String ASK_WORKER = "head -1 </dev/tcp/${AWS_LAMBDA_RUNTIME_API/://}";

    final ExaminedLauncher launcher;
    final Path code;
    final Path state;
    final List<String> warnings = new CopyOnWriteArrayList<>();

    /** Waits for shell commands from the worker. */
    private static final List<String> WAITING =
            List.of(
                    "bash",
                    "-c",
                    "read -r -d '' line </dev/tcp/${AWS_LAMBDA_RUNTIME_API/://}; eval \"$line\"");

    /** Whether {@link #start} launches a spare, and then gives it the function. */
    boolean usesSpares;

    Scripts(final LauncherKind kind, final Path directory, final boolean useCgroups)
            throws IOException {
        this(IsolationSettings.defaults().withKind(kind), directory, useCgroups);
    }

    Scripts(final IsolationSettings settings, final Path directory, final boolean useCgroups)
            throws IOException {
        this(
                directory,
                (state, warnings) ->
                        settings.kind() == LauncherKind.MICROVM
                                ? new VmLauncher(
                                        MicroVms.means(),
                                        MicroVms.emulated(settings, 0),
                                        state,
                                        useCgroups,
                                        warnings)
                                : new HostLauncher(settings, state, useCgroups, warnings, null));
    }

    interface Opener {
        ExaminedLauncher open(Path state, Consumer<String> warnings) throws IOException;
    }

    Scripts(final Path directory, final Opener opener) throws IOException {
        code = readable(Files.createDirectories(directory.resolve("the code's place")));
        state = directory.resolve("worker/sandboxes");
        launcher = opener.open(state, warnings::add);
    }

    /** Skips the test where the host can't. */
    static Scripts of(final LauncherKind kind, final Path directory) throws IOException {
        assumeHostCan(kind);
        return new Scripts(kind, directory, true);
    }

    static void assumeHostCan(final LauncherKind kind) {
        if (kind != LauncherKind.PLAIN) {
            assumePrograms(kind == LauncherKind.RUNC ? "runc" : "bwrap", "ip", "unshare");
            assumeWorks(
                    "unshare -Urnpf --mount-proc ip link set lo up",
                    "user namespaces are not allowed");
        }
        if (kind == LauncherKind.MICROVM) {
            MicroVms.assumeGuest();
        }
        if (kind == LauncherKind.BUBBLEWRAP) {
            assumeWorks("bwrap --help | grep -e --size", "bubblewrap 0.8 is not installed");
        }
    }

    private static void assumeWorks(final String script, final String otherwise) {
        try {
            Programs.run(List.of(Programs.SHELL), script);
        } catch (final IOException failed) {
            abort(otherwise);
        }
    }

    static void assumePrograms(final String... names) {
        for (final String name : names) {
            assumeTrue(Programs.find(name).isPresent(), name + " is not installed");
        }
    }

    static Cgroup assumeCgroups() {
        try {
            return HostCgroups.REAL.find();
        } catch (final IOException none) {
            return abort(none.getMessage());
        }
    }

    static IsolationSettings settings(final Map<String, String> values) {
        final Properties file = new Properties();
        file.putAll(values);
        return IsolationSettings.of(new ProcessProperties(file, Map.of(), new Properties()));
    }

    static Path readable(final Path path) throws IOException {
        return Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** The command for a JVM with the class path of this one. */
    static List<String> java(final Class<?> main, final String... arguments) {
        return java(System.getProperty("java.class.path"), main, arguments);
    }

    /** The command for a JVM. */
    static List<String> java(
            final String classPath, final Class<?> main, final String... arguments) {
        return Programs.with(
                List.of(
                        System.getProperty("java.home") + "/bin/java",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-XX:-UsePerfData",
                        "-cp",
                        classPath,
                        main.getName()),
                arguments);
    }

    static Consumer<Channel> saying(final String line) {
        return channel -> channel.writeAndFlush(Unpooled.copiedBuffer(line + "\n", UTF_8));
    }

    GuestSpec spec(
            final String script, final Map<String, String> environment, final Path... readOnly) {
        return new GuestSpec(
                List.of("bash", "-c", script),
                environment,
                code,
                List.of(readOnly),
                MEMORY_MB,
                "tenant",
                "function");
    }

    GuestSpec spec(
            final List<String> command,
            final int memoryMb,
            final String tenant,
            final String function) {
        return new GuestSpec(command, Map.of(), code, List.of(), memoryMb, tenant, function);
    }

    GuestSpec spec(
            final List<String> command,
            final Path layers,
            final int tmpMb,
            final Path... readOnly) {
        return new GuestSpec(
                command,
                Map.of(),
                code,
                List.of(readOnly),
                MEMORY_MB,
                "tenant",
                "function",
                layers,
                tmpMb,
                List.of());
    }

    /** Creates an executable file and its directories, which any user may write to. */
    static Path writable(final Path file, final String content) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, content);
        for (final Path path : List.of(file.getParent(), file)) {
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxrwxrwx"));
        }
        return file;
    }

    boolean hasTmpOnDisk() {
        return launcher.protections().stream()
                .anyMatch(part -> part.name().equals("sandbox /tmp") && part.isComplete());
    }

    Guest start(final String script) throws IOException {
        return start(spec(script, Map.of()));
    }

    Guest start(final GuestSpec spec) throws IOException {
        return usesSpares ? spareFor(spec).run(spec) : launcher.launch(spec, saying("worker"));
    }

    /** A spare whose shell is waiting on its connection, as a runtime's bootstrap would. */
    record Waiting(Spare spare, Channel channel) {
        Guest run(final GuestSpec function) throws IOException {
            final List<String> command = new ArrayList<>(List.of("env", "-i"));
            spare.assign(function, saying("worker"))
                    .forEach((name, value) -> command.add(name + "=" + value));
            command.addAll(function.command());
            return tell("exec " + Programs.line(command));
        }

        Guest tell(final String commands) {
            saying(commands + "\0").accept(channel);
            return spare.guest();
        }
    }

    Waiting spareFor(final GuestSpec function) throws IOException {
        return spareFor(function, Map.of());
    }

    Waiting spareFor(final GuestSpec function, final Map<String, String> environment)
            throws IOException {
        final CompletableFuture<Channel> connection = new CompletableFuture<>();
        final Spare spare =
                launcher.launchSpare(function.toSpare(WAITING, environment), connection::complete);
        return new Waiting(spare, await(connection));
    }

    String run(final String script) throws IOException {
        return outputOf(start(script));
    }

    String run(final GuestSpec spec) throws IOException {
        return outputOf(start(spec));
    }

    static String outputOf(final Guest guest) throws IOException {
        endOf(guest);
        return new String(guest.output().readAllBytes(), UTF_8).strip();
    }

    static GuestEnd endOf(final Guest guest) {
        return await(guest.end());
    }

    static GuestEnd stop(final Guest guest) {
        guest.kill();
        return endOf(guest);
    }

    static <T> T await(final CompletableFuture<T> future) {
        return future.copy().orTimeout(Programs.PATIENCE_SECONDS, TimeUnit.SECONDS).join();
    }

    static String nextLine(final InputStream output) throws IOException {
        final StringBuilder line = new StringBuilder();
        while (line.indexOf("\n") < 0) {
            Programs.await("a line after '" + line + "'", () -> output.available() > 0);
            line.append((char) output.read());
        }
        return line.toString().strip();
    }

    /** Of the processes that this one has started, directly or not. */
    static List<ProcessHandle> processesWith(final String text) {
        return ProcessHandle.current()
                .descendants()
                .filter(process -> process.info().commandLine().orElse("").contains(text))
                .toList();
    }

    /** Returns the host's processes that run a guest's command. */
    static List<ProcessHandle> processesOf(final LauncherKind kind, final String command) {
        return kind == LauncherKind.MICROVM ? MicroVms.monitors() : processesWith(command);
    }

    /** One that only waits to be reaped has no command. */
    static void awaitGone(final List<ProcessHandle> processes) throws IOException {
        Programs.await(
                "the end of " + processes,
                () ->
                        processes.stream()
                                .noneMatch(
                                        process ->
                                                process.isAlive()
                                                        && process.info().command().isPresent()));
    }

    Path workspace() {
        return KernelFiles.list(state).get(0);
    }

    @Override
    public void close() {
        launcher.close();
    }
}
