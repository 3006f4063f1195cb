package io.berth.kernel;

import java.nio.file.Path;
import java.util.StringTokenizer;

/** Reads CPU figures of processes and threads from /proc. Missing or malformed files give 0. */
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

    /** Returns a thread's exact CPU and wait times, given its /proc directory. */
    public static CpuTime schedstat(final Path thread) {
        final long[] fields = numbers(KernelFiles.read(thread.resolve("schedstat")), 2);
        return new CpuTime(fields[0], fields[1]);
    }

    /** Returns the calling thread's allowed CPUs, such as {@code 0-3,8}, or "" if unknown. */
    public static String affinity(final Path proc) {
        final String status = KernelFiles.read(proc.resolve("thread-self/status")) + "\n";
        final int at = status.lastIndexOf(AFFINITY);
        return at < 0
                ? ""
                : status.substring(at + AFFINITY.length(), status.indexOf('\n', at)).strip();
    }

    /** Parses the first {@code count} words as numbers. Missing or non-numeric words give 0. */
    public static long[] numbers(final String text, final int count) {
        final long[] numbers = new long[count];
        final StringTokenizer words = new StringTokenizer(text);
        for (int i = 0; i < count && words.hasMoreTokens(); i++) {
            final String word = words.nextToken();
            try {
                numbers[i] = Character.isLetter(word.charAt(0)) ? 0 : Long.parseLong(word);
            } catch (final NumberFormatException ignored) {
                // The number stays 0.
            }
        }
        return numbers;
    }
}
