package io.berth.isolation;

import io.berth.kernel.LauncherCpu;
import io.berth.kernel.ProcFiles;
import java.nio.file.Path;

/** Collects the CPU time of a launcher's processes from their readings. Thread safe. */
final class CpuLedger {
    private static final Path SELF = ProcFiles.PROC.resolve("self");

    private long guestsNs;
    private long helpersNs;
    private long uplinkNs;
    private long reapedNs = ProcFiles.stat(SELF).reapedNs();

    synchronized void addGuest(final long ns) {
        guestsNs += ns;
    }

    synchronized void addHelper(final long ns) {
        helpersNs += ns;
    }

    /**
     * Adds the CPU time that a guest without a cgroup used after its last reading. That time
     * appears only in this process's total for reaped children.
     *
     * @param addedNs the time already added for this guest.
     */
    synchronized void addReapedGuest(final long addedNs) {
        final long beforeNs = reapedNs;
        reapedNs = Math.max(beforeNs, ProcFiles.stat(SELF).reapedNs());
        guestsNs += Math.max(0, reapedNs - beforeNs - addedNs);
    }

    /**
     * @param currentUplinkNs starts again at 0 when the uplink is restarted.
     */
    synchronized LauncherCpu total(final long currentUplinkNs, final boolean areGuestsNiced) {
        helpersNs += Math.max(0, currentUplinkNs - uplinkNs);
        uplinkNs = currentUplinkNs;
        return new LauncherCpu(guestsNs + helpersNs, areGuestsNiced ? guestsNs : 0);
    }
}
