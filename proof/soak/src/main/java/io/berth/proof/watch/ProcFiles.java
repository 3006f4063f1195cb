package io.berth.proof.watch;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Reads a process's resource use from /proc. Values that are unavailable are -1. */
public final class ProcFiles {
    static final long UNKNOWN = -1;

    private static final int KB = 1_024;

    private final Path directory;

    public ProcFiles(final long pid) {
        directory = Path.of("/proc", Long.toString(pid));
    }

    /**
     * A process's thread count and memory in bytes.
     *
     * @param rss the resident set size.
     * @param anonymous the private part of the resident set, including the Java heap.
     * @param shared the shared-memory part of the resident set.
     */
    public record Status(long rss, long anonymous, long shared, long threads) {
        private static final Status NONE = new Status(UNKNOWN, UNKNOWN, UNKNOWN, UNKNOWN);
    }

    public Status status() {
        try {
            final List<String> lines = Files.readAllLines(directory.resolve("status"));
            return new Status(
                    kb(lines, "VmRSS:"),
                    kb(lines, "RssAnon:"),
                    kb(lines, "RssShmem:"),
                    field(lines, "Threads:"));
        } catch (final IOException | NumberFormatException ex) {
            return Status.NONE;
        }
    }

    private static long kb(final List<String> lines, final String key) {
        final long value = field(lines, key);
        return value < 0 ? UNKNOWN : value * KB;
    }

    private static long field(final List<String> lines, final String key) {
        for (final String line : lines) {
            if (line.startsWith(key)) {
                return Long.parseLong(line.substring(key.length()).strip().split("\\s+")[0]);
            }
        }
        return UNKNOWN;
    }

    /** Returns the number of open file descriptors. */
    long fileHandles() {
        try (Stream<Path> handles = Files.list(directory.resolve("fd"))) {
            return handles.count();
        } catch (final IOException | UncheckedIOException ex) {
            return UNKNOWN;
        }
    }

    /**
     * Returns the bytes of private memory between two addresses. It reads no further mappings,
     * because the kernel locks each one to count its pages, which delays the process.
     */
    long anonymousWithin(final long from, final long to) {
        long sum = 0;
        boolean inside = false;
        try (Stream<String> lines = Files.lines(directory.resolve("smaps"))) {
            for (final String line : (Iterable<String>) lines::iterator) {
                if (isRange(line)) {
                    final int dash = line.indexOf('-');
                    final long start = Long.parseUnsignedLong(line.substring(0, dash), 16);
                    if (Long.compareUnsigned(start, to) >= 0) {
                        break;
                    }
                    inside = start >= from;
                } else if (inside && line.startsWith("Anonymous:")) {
                    sum += field(List.of(line), "Anonymous:") * KB;
                }
            }
            return sum;
        } catch (final IOException | UncheckedIOException | NumberFormatException ex) {
            return UNKNOWN;
        }
    }

    /** Returns whether an smaps line starts a mapping, that is, with a lower-case hex digit. */
    private static boolean isRange(final String line) {
        final char first = line.isEmpty() ? 'X' : line.charAt(0);
        return first >= '0' && first <= '9' || first >= 'a' && first <= 'f';
    }
}
