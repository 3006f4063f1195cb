package io.berth.worker.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.code.FunctionRuntime;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The real executable behind a name such as {@code python3}. PATH often leads to a version
 * manager's shim, which is slow and fails in a sandbox, so it is run once to report the real path.
 *
 * @param needs the host files and directories that the interpreter requires.
 */
public record Interpreter(Path program, List<Path> needs) {
    static final Path OWN_JAVA = Path.of(System.getProperty("java.home"), "bin", "java");

    private static final int LIMIT_S = 30;
    private static final String MARK = "berth-path = ";
    private static final String ASK_PYTHON =
            """
            import os, sys
            if sys.version_info < (3, 8): sys.exit("Python 3.8 or newer is needed")
            # A link may lie where no sandbox looks. That of a virtual environment has to stay.
            program = os.path.realpath(sys.executable) if sys.prefix == sys.base_prefix else sys.executable
            for path in program, sys.prefix, sys.base_prefix, os.path.realpath(sys.base_prefix): print("berth-path = " + path)
            """;
    private static final String ASK_NODE =
            """
            if (parseInt(process.versions.node) < 18) console.log("Node 18 or newer is needed");
            else console.log("berth-path = " + process.execPath);
            """;

    /**
     * Returns the first of the programs that works.
     *
     * @throws IOException with the first program's error, if none works.
     */
    public static Interpreter find(final FunctionRuntime runtime, final List<Path> programs)
            throws IOException {
        IOException first = null;
        for (final Path program : programs) {
            try {
                return switch (runtime) {
                    case PYTHON -> python(program);
                    case NODE -> node(program);
                    case JAVA, HANDLER -> java(program);
                    default ->
                            throw new IllegalArgumentException(
                                    "the runtime provided has no interpreter");
                };
            } catch (final IOException problem) {
                first = first == null ? problem : first;
            }
        }
        throw first == null
                ? new IOException("this host has no program for " + runtime.label())
                : first;
    }

    /** Exposes only some directories of Python's prefix, which may be a user's home directory. */
    private static Interpreter python(final Path program) throws IOException {
        final List<Path> said = ask(MARK, program.toString(), "-I", "-c", ASK_PYTHON);
        return new Interpreter(
                said.get(0),
                said.stream()
                        .skip(1)
                        .distinct()
                        .flatMap(
                                prefix ->
                                        Stream.of("bin", "lib", "lib64", "ssl", "pyvenv.cfg")
                                                .map(prefix::resolve))
                        .filter(Files::exists)
                        .toList());
    }

    private static Interpreter node(final Path program) throws IOException {
        final Path real = ask(MARK, program.toString(), "-e", ASK_NODE).get(0);
        return new Interpreter(
                real,
                Stream.of(real, real.getParent().resolveSibling("lib"))
                        .filter(Files::exists)
                        .toList());
    }

    private static Interpreter java(final Path program) throws IOException {
        final Path home =
                program.equals(OWN_JAVA)
                        ? program.getParent().getParent()
                        : ask(
                                        "java.home = ",
                                        program.toString(),
                                        "-XshowSettings:properties",
                                        "-version")
                                .get(0);
        return new Interpreter(home.resolve("bin/java"), List.of(home));
    }

    /** Runs a command and returns the paths that it prints after the marker; fails if none. */
    private static List<Path> ask(final String mark, final String... command) throws IOException {
        final String output = run(command);
        final List<Path> paths =
                output.lines()
                        .map(String::strip)
                        .filter(line -> line.startsWith(mark))
                        .map(line -> Path.of(line.substring(mark.length())))
                        .toList();
        if (paths.isEmpty()) {
            throw new IOException(command[0] + " does not work: " + output.strip());
        }
        return paths;
    }

    /** Runs a command and returns its output, which must fit into the pipe's buffer. */
    static String run(final String... command) throws IOException {
        final Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (InputStream output = process.getInputStream()) {
            process.getOutputStream().close();
            if (!process.waitFor(LIMIT_S, TimeUnit.SECONDS)) {
                throw new IOException(command[0] + " did not answer within " + LIMIT_S + " s");
            }
            return new String(output.readNBytes(output.available()), UTF_8);
        } catch (final InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } finally {
            process.destroyForcibly();
        }
    }
}
