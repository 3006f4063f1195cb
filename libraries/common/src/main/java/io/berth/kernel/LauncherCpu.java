package io.berth.kernel;

/**
 * The CPU time of all processes of a launcher: its guests, including those that have ended, and its
 * helper programs.
 *
 * @param nicedNs the part of the total that ran at a lowered priority.
 */
public record LauncherCpu(long totalNs, long nicedNs) {
    public static final LauncherCpu ZERO = new LauncherCpu(0, 0);
}
