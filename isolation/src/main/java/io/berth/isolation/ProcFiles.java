package io.berth.isolation;

import java.nio.file.Path;
import java.util.StringTokenizer;

/** Reads CPU figures of processes and threads from /proc. A missing or odd file counts as 0. */
public final class ProcFiles {
    public static final Path PROC = Path.of("/proc");

    /** The unit of the times in stat files, which is part of Linux's interface. */
    public static final long TICK_NS = 10_000_000;

    private static final String AFFINITY = "Cpus_allowed_list:";

    private ProcFiles() {}

    /**
     * The stat file of a process.
     *
     * @param ownNs CPU time of its threads, including those that have exited.
     * @param reapedNs CPU time of the children that it has waited for.
     */
    public record Stat(long ownNs, long reapedNs, long nice) {}

    public static Stat stat(final Path process) {
        final String text = KernelFiles.read(process.resolve("stat"));
        // The name comes before the state, and can contain spaces and parentheses.
        final long[] fields = numbers(text.substring(text.lastIndexOf(')') + 1), 17);
        return new Stat(
                (fields[11] + fields[12]) * TICK_NS,
                (fields[13] + fields[14]) * TICK_NS,
                fields[16]);
    }

    /** The exact times of one thread, given its directory. */
    static CpuTime schedstat(final Path thread) {
        final long[] fields = numbers(KernelFiles.read(thread.resolve("schedstat")), 2);
        return new CpuTime(fields[0], fields[1]);
    }

    /** The CPUs on which the calling thread may run, such as {@code 0-3,8}; empty if unknown. */
    public static String affinity(final Path proc) {
        final String status = KernelFiles.read(proc.resolve("thread-self/status")) + "\n";
        final int at = status.lastIndexOf(AFFINITY);
        return at < 0
                ? ""
                : status.substring(at + AFFINITY.length(), status.indexOf('\n', at)).strip();
    }

    /** The first words of a text as numbers. A word that is missing or no number is 0. */
    public static long[] numbers(final String text, final int count) {
        final long[] numbers = new long[count];
        final StringTokenizer words = new StringTokenizer(text);
        for (int i = 0; i < count && words.hasMoreTokens(); i++) {
            final String word = words.nextToken();
            try {
                numbers[i] = Character.isLetter(word.charAt(0)) ? 0 : Long.parseLong(word);
            } catch (final NumberFormatException ignored) {
                // It stays 0.
            }
        }
        return numbers;
    }
}
