package io.berth.worker.load;

import io.berth.kernel.KernelFiles;
import io.berth.kernel.ProcFiles;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/** Reads the use of CPUs from Linux's /proc. */
final class ProcCpuUse implements CpuUse.Source {
    private static final int MAX_CPUS = 1 << 16;

    // The columns of a "cpu" line in /proc/stat. USER to STEAL add up to the total time.
    private static final int NUMBER = 0;
    private static final int USER = 1;
    private static final int NICE = 2;
    private static final int IDLE = 4;
    private static final int IOWAIT = 5;
    private static final int STEAL = 8;

    private final Path proc;
    private Map<Long, long[]> ticksByCpu = Map.of();
    private long ownNs;

    ProcCpuUse(final Path proc) {
        this.proc = proc;
    }

    @Override
    public CpuUse take(final long elapsedNs) {
        final BitSet mask = parseList(ProcFiles.affinity(proc));
        final Map<Long, long[]> before = ticksByCpu;
        ticksByCpu = readTicks();
        final ProcFiles.Stat self = ProcFiles.stat(proc.resolve("self"));
        final long ownGrownNs = ownNs == 0 ? 0 : Math.max(0, self.ownNs() - ownNs);
        ownNs = self.ownNs();

        int cpus = 0;
        boolean isComplete = true;
        final long[] grown = new long[STEAL + 1];
        for (final long[] ticks : ticksByCpu.values()) {
            if (mask.get((int) ticks[NUMBER])) {
                cpus++;
                isComplete &= before.containsKey(ticks[NUMBER]);
                final long[] earlier = before.getOrDefault(ticks[NUMBER], ticks);
                for (int column = USER; column <= STEAL; column++) {
                    grown[column] += ticks[column] - earlier[column];
                }
            }
        }
        long allTicks = 0;
        for (final long ticks : grown) {
            allTicks += ticks;
        }
        final double coresPerTick = (double) ProcFiles.TICK_NS / elapsedNs;
        // Some container runtimes show counters that never move.
        final boolean isKnown = isComplete && allTicks * coresPerTick > cpus / 2.0;
        return new CpuUse(
                cpus > 0 ? cpus : Runtime.getRuntime().availableProcessors(),
                // A tickless kernel measures idle time, and only samples the other columns.
                isKnown ? cpus - (grown[IDLE] + grown[IOWAIT]) * coresPerTick : Double.NaN,
                self.nice() > 0 ? 0 : grown[NICE] * coresPerTick,
                (double) ownGrownNs / elapsedNs);
    }

    /** Returns the tick counters of each online CPU, by CPU number. */
    private Map<Long, long[]> readTicks() {
        final Map<Long, long[]> found = new HashMap<>();
        final String text = KernelFiles.read(proc.resolve("stat")) + "\n";
        int at = text.indexOf('\n') + 1;
        while (text.startsWith("cpu", at)) {
            final int end = text.indexOf('\n', at);
            final long[] ticks = ProcFiles.numbers(text.substring(at + 3, end), STEAL + 1);
            if (ticks[NUMBER] >= 0 && ticks[NUMBER] < MAX_CPUS) {
                found.put(ticks[NUMBER], ticks);
            }
            at = end + 1;
        }
        return found;
    }

    /** Parses a list such as {@code 0-3,8}. The result is empty if the text is not such a list. */
    private static BitSet parseList(final String list) {
        final BitSet cpus = new BitSet();
        try {
            for (final String range : list.split(",")) {
                final int dash = range.indexOf('-');
                final int last = Integer.parseInt(range.substring(dash + 1));
                final int first = dash < 0 ? last : Integer.parseInt(range.substring(0, dash));
                cpus.set(first, Math.min(last, MAX_CPUS) + 1);
            }
        } catch (final NumberFormatException | IndexOutOfBoundsException odd) {
            cpus.clear();
        }
        return cpus;
    }
}
