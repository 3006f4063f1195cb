package io.berth.worker.runtime;

import io.berth.manifest.FunctionRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The real executable behind a name such as {@code python3}. PATH often leads to a version
 * manager's shim, which is slow and fails in a sandbox, so it is run once to report the real path.
 *
 * @param version the version as {@link FunctionRuntime#versionIn} gives it.
 * @param needs the host files and directories that the interpreter requires.
 */
public record Interpreter(Path program, String version, List<Path> needs) {
    /** The JVM that runs this process. */
    public static final Path OWN_JAVA = Path.of(System.getProperty("java.home"), "bin", "java");

    /** The prefix of the lines in which an interpreter describes itself. */
    static final String MARK = "berth: ";

    public Interpreter {
        needs =
                InstalledRuntimes.homeOf(program).map(List::of).orElse(needs).stream()
                        .distinct()
                        .filter(Files::exists)
                        .toList();
    }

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
                return ManagedRuntime.of(runtime).probe(program);
            } catch (final IOException problem) {
                first = first == null ? problem : first;
            }
        }
        throw first == null
                ? new IOException("this host has no program for " + runtime.label())
                : first;
    }

    /** Returns the directories of the interpreter's own shared libraries. */
    List<String> libraries() {
        // An installed one finds its own, and they would replace those of the system's programs.
        if (InstalledRuntimes.homeOf(program).isPresent()) {
            return List.of();
        }
        final Path beside = program.getParent().resolveSibling("lib");
        return needs.stream()
                .map(need -> beside.startsWith(need) ? beside : need)
                .filter(need -> need.endsWith("lib") || need.endsWith("lib64"))
                .map(Path::toString)
                .toList();
    }
}
