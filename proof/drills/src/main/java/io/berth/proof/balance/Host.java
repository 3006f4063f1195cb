package io.berth.proof.balance;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.errors.UserError;
import io.berth.ops.output.Choices;
import io.berth.proof.partition.NetworkNamespaces;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The programs and CPUs of this machine that the benchmark uses. */
public final class Host {
    private static final String ALLOWED_CPUS = "Cpus_allowed_list:";
    private static final List<String> TOOLS = List.of("taskset", "setpriv");
    private static final Map<String, String> PACKAGES =
            Map.of(
                    "nginx",
                    "nginx-light",
                    "node",
                    "nodejs",
                    "taskset",
                    "util-linux",
                    "setpriv",
                    "util-linux");

    private final List<Path> directories;
    private final List<Integer> cpus;

    /** Takes {@code cpuList} in the kernel's format, such as {@code 0-3,8}. */
    Host(final List<Path> directories, final String cpuList) {
        this.directories = directories;
        cpus =
                Stream.of(cpuList.strip().split(","))
                        .map(range -> range.split("-"))
                        .flatMap(
                                ends ->
                                        IntStream.rangeClosed(
                                                        Integer.parseInt(ends[0]),
                                                        Integer.parseInt(ends[ends.length - 1]))
                                                .boxed())
                        .toList();
    }

    /** Returns this machine. Also searches /usr/sbin, where HAProxy and nginx are installed. */
    public static Host local() {
        final String path =
                System.getenv().getOrDefault("PATH", "") + File.pathSeparator + "/usr/sbin";
        try (Stream<String> status = Files.lines(Path.of("/proc/self/status"))) {
            return new Host(
                    Stream.of(path.split(File.pathSeparator))
                            .filter(one -> !one.isEmpty())
                            .map(Path::of)
                            .toList(),
                    status.filter(line -> line.startsWith(ALLOWED_CPUS))
                            .findFirst()
                            .orElseThrow(IOException::new)
                            .substring(ALLOWED_CPUS.length()));
        } catch (final IOException ex) {
            throw new UserError("this benchmark needs Linux: /proc/self/status lists no CPUs", ex);
        }
    }

    /** Returns why one of the parts cannot run on this machine, or empty if all can. */
    public Optional<String> obstacle(final List<Part> parts) {
        for (final Part part : parts) {
            final String name = "part " + Choices.nameOf(part);
            final Optional<String> missing = missingProgram(part);
            if (missing.isPresent()) {
                return Optional.of(
                        name + " " + missing.get() + ", or select other parts with --only");
            }
            if (part == Part.OTHER_HOST && NetworkNamespaces.unavailable().isPresent()) {
                return NetworkNamespaces.unavailable()
                        .map(
                                reason ->
                                        name
                                                + " cannot run, because "
                                                + reason
                                                + ": select other parts with --only");
            }
            if (part.layout().isPinned() && cpus.size() < part.layout().workers()) {
                return Optional.of(
                        name
                                + " needs two CPUs, and this process may use one: select other parts with --only");
            }
        }
        return Optional.empty();
    }

    /** Returns the end of a sentence that names a program that the part lacks, and its package. */
    public Optional<String> missingProgram(final Part part) {
        return Stream.concat(part.programs().stream(), TOOLS.stream())
                .filter(program -> find(program).isEmpty())
                .findFirst()
                .map(
                        program ->
                                "needs the program %s: install the package %s"
                                        .formatted(
                                                program, PACKAGES.getOrDefault(program, program)));
    }

    private Optional<Path> find(final String program) {
        return directories.stream()
                .map(directory -> directory.resolve(program).toAbsolutePath())
                .filter(Files::isExecutable)
                .findFirst();
    }

    String program(final String name) {
        return find(name).orElseThrow().toString();
    }

    /** The number of the CPU that a worker shares with the peer's server of the same index. */
    String cpuOf(final int worker) {
        return cpus.get(worker).toString();
    }

    /** Wraps a command so that it is pinned to the worker's CPU. */
    List<String> onCpuOf(final int worker, final String... command) {
        final List<String> pinned =
                new ArrayList<>(List.of(program("taskset"), "-c", cpuOf(worker)));
        pinned.addAll(List.of(command));
        return pinned;
    }

    /** Runs a short command to its end, and returns its output. */
    String run(final String... command) throws IOException {
        final Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        final String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(command[0] + " failed: " + output.replace('\n', ' '));
        }
        return output;
    }
}
