package io.berth.bench;

import java.io.BufferedReader;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Runs a benchmark's main class in a separate JVM and collects its results. */
final class ForkedBench {
    private final List<String> jvmOptions;
    private final Consumer<String> progress;

    ForkedBench(final List<String> jvmOptions, final Consumer<String> progress) {
        this.jvmOptions = jvmOptions;
        this.progress = progress;
    }

    /** Runs a class that prints through {@link Output}, and returns its result lines. */
    List<String> run(final Class<?> main, final String... arguments) {
        final List<String> command =
                BenchJvm.command(jvmOptions, main.getName(), List.of(arguments));
        try {
            return read(main, command);
        } catch (final IOException ex) {
            throw new IllegalStateException(
                    "cannot run " + command.get(0) + ": " + ex.getMessage(), ex);
        }
    }

    private List<String> read(final Class<?> main, final List<String> command) throws IOException {
        final Process process =
                new ProcessBuilder(command)
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")))
                        .start();
        final List<String> results = new ArrayList<>();
        try (BufferedReader reader = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                take(line, results);
            }
            final int code = process.waitFor();
            if (code != 0) {
                throw new IllegalStateException(main.getSimpleName() + " ended with code " + code);
            }
        } catch (final InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", ex);
        } finally {
            process.destroyForcibly();
        }
        return results;
    }

    private void take(final String line, final List<String> results) {
        if (line.startsWith(Output.PROGRESS)) {
            progress.accept(line.substring(Output.PROGRESS.length()));
        } else if (line.startsWith(Output.RESULT)) {
            results.add(line.substring(Output.RESULT.length()));
        }
    }

    /** The child JVM's output format: one line per progress update or result. */
    static final class Output {
        static final String PROGRESS = "progress\t";
        static final String RESULT = "result\t";
        static final String TAB = "\t";

        private final PrintStream out =
                new PrintStream(
                        new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);

        void progress(final String line) {
            out.println(PROGRESS + line);
        }

        void result(final Collection<?> fields) {
            out.println(
                    RESULT + fields.stream().map(String::valueOf).collect(Collectors.joining(TAB)));
        }
    }
}
