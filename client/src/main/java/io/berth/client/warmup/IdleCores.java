package io.berth.client.warmup;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Measures how many of the host's cores are idle. */
final class IdleCores {
    /** Calls and their compilation need about this much, and real work must not wait for them. */
    private static final double ENOUGH_CORES = 1.4;

    private static final double ENOUGH_SHARE = 0.7;
    private static final int IDLE = 4;
    private static final int IOWAIT = 5;
    private static final int STEAL = 8;

    private final Path stat;
    private long idleTicks;
    private long allTicks;

    IdleCores(final Path stat) {
        this.stat = stat;
    }

    /** Whether enough were idle since the previous call. It is false if the system does not say. */
    boolean wereEnough() {
        try (BufferedReader lines = Files.newBufferedReader(stat)) {
            final String[] ticks = lines.readLine().split(" +");
            int cores = 0;
            while (lines.readLine().startsWith("cpu")) {
                cores++;
            }
            final long idleBefore = idleTicks;
            final long allBefore = allTicks;
            idleTicks = Long.parseLong(ticks[IDLE]) + Long.parseLong(ticks[IOWAIT]);
            allTicks = 0;
            for (int column = 1; column <= STEAL; column++) {
                allTicks += Long.parseLong(ticks[column]);
            }
            final double share =
                    (double) (idleTicks - idleBefore) / Math.max(1, allTicks - allBefore);
            return share >= Math.min(ENOUGH_SHARE, ENOUGH_CORES / cores);
        } catch (final IOException unknown) {
            return false;
        }
    }
}
