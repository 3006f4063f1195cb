package io.berth.ops.join;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.concurrent.Await;
import io.berth.ops.install.HostSettings;
import io.berth.storage.PrivateFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Starts a host's services with systemd, or with {@code berth-service --keep-running} where there
 * is none.
 */
final class ServiceManager {
    private static final String TARGET = "berth.target";
    private static final Duration STOP_LIMIT = Duration.ofMinutes(2);

    private ServiceManager() {}

    static boolean hasSystemd() {
        return Files.isDirectory(Path.of("/run/systemd/system"));
    }

    static String logOf(final HostService service) {
        return hasSystemd()
                ? "'journalctl -u " + service.unit() + "'"
                : "/var/log/" + service.unit() + ".log";
    }

    static boolean isRunning(final HostService service) throws IOException {
        return hasSystemd()
                ? run(List.of(
                                "systemctl",
                                "show",
                                "--value",
                                "--property=ActiveState",
                                service.unit()))
                        .startsWith("activ")
                : supervisor(service).isPresent();
    }

    /** Starts the services that do not run yet. */
    static void start(final List<HostService> services) throws IOException {
        if (hasSystemd()) {
            run(
                    Stream.concat(
                                    Stream.of("systemctl", "enable", "--now", TARGET),
                                    services.stream().map(HostService::unit))
                            .toList());
            return;
        }
        for (final HostService service : services) {
            if (!isRunning(service)) {
                final Path log = PrivateFiles.createFile(Path.of(logOf(service)), "rw-r-----");
                final ProcessBuilder builder =
                        new ProcessBuilder(
                                        "setsid", "berth-service", "--keep-running", service.kind)
                                .redirectInput(new File("/dev/null"))
                                .redirectErrorStream(true)
                                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
                // The service's user could read any secrets in root's environment.
                builder.environment()
                        .keySet()
                        .removeIf(
                                name ->
                                        !name.matches(
                                                "PATH|LANG|LC_.*|JAVA_HOME|BERTH_(JAVA|WARM_UP)_.*"));
                Files.writeString(
                        PrivateFiles.createFile(pidFile(service), "rw-r--r--"),
                        builder.start().pid() + "\n");
            }
        }
    }

    /**
     * Lets services bind ports below 1024 from their next start. Without systemd, berth-service
     * does that.
     */
    static void allowLowPorts(final List<HostService> services) throws IOException {
        if (hasSystemd()) {
            for (final HostService service : services) {
                final Path directory =
                        Path.of("/etc/systemd/system", service.unit() + ".service.d");
                HostSettings.makeDirectories(directory);
                final Path file =
                        Files.writeString(
                                directory.resolve("public.conf"),
                                "[Service]\nAmbientCapabilities=CAP_NET_BIND_SERVICE\n");
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
            }
            run(List.of("systemctl", "daemon-reload"));
        }
    }

    /** Starts the service that the worker's unit will start, so that an earlier check finds it. */
    static void startTmpService() {
        try {
            if (hasSystemd()) {
                run(List.of("systemctl", "start", "berth-tmp"));
            }
        } catch (final IOException ignored) {
            // The worker runs without it, and the check warns about that.
        }
    }

    static void stop(final HostService service) throws IOException {
        if (hasSystemd()) {
            run(List.of("systemctl", "stop", service.unit()));
            return;
        }
        final Optional<ProcessHandle> process = supervisor(service);
        process.ifPresent(ProcessHandle::destroy);
        if (!Await.until(STOP_LIMIT, () -> process.filter(ProcessHandle::isAlive).isEmpty())) {
            throw new IOException(service.unit() + " does not stop: see " + logOf(service));
        }
    }

    /** Stops a service, and keeps a reboot from starting it. */
    static void disable(final HostService service) throws IOException {
        if (hasSystemd()) {
            run(List.of("systemctl", "disable", service.unit()));
        }
        stop(service);
    }

    private static Path pidFile(final HostService service) {
        return Path.of("/run", service.unit() + ".pid");
    }

    /** The ID in an old file may belong to another program by now. */
    private static Optional<ProcessHandle> supervisor(final HostService service)
            throws IOException {
        final String pid =
                Files.exists(pidFile(service)) ? Files.readString(pidFile(service)).strip() : "";
        return pid.matches("\\d{1,9}")
                ? ProcessHandle.of(Long.parseLong(pid))
                        .filter(
                                process ->
                                        process.info()
                                                .commandLine()
                                                .orElse("")
                                                .endsWith(
                                                        "berth-service --keep-running "
                                                                + service.kind))
                : Optional.empty();
    }

    private static String run(final List<String> command) throws IOException {
        final Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        final String printed = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(
                    "'"
                            + String.join(" ", command)
                            + "' failed: "
                            + printed.replaceAll("\\s+", " "));
        }
        return printed;
    }
}
