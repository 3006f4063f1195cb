package io.berth.bench.latency;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Reads how much CPU time a JVM has spent on compiling. On a machine with few cores, a compiler
 * that is still busy delays more operations than anything else.
 */
final class CompilerTime {
    private CompilerTime() {}

    /**
     * Returns the CPU time of a process's living compiler threads, or 0 if it is unknown.
     *
     * @param process the process's directory in /proc.
     */
    static long totalNs(final Path process) {
        try (Stream<Path> threads = Files.list(process.resolve("task"))) {
            return threads.mapToLong(CompilerTime::ofThreadNs).sum();
        } catch (final IOException | UncheckedIOException unknown) {
            return 0;
        }
    }

    private static long ofThreadNs(final Path thread) {
        try {
            return Files.readString(thread.resolve("comm")).contains(" Compiler")
                    ? Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ")[0])
                    : 0;
        } catch (final IOException | NumberFormatException exited) {
            return 0;
        }
    }
}
