package io.berth.isolation;

import java.util.Optional;

/** The CPU time of one guest. Every reading also goes into the launcher's ledger. Thread safe. */
final class GuestCpu {
    private final CpuLedger ledger;
    private final ProcessTree tree;
    private final long preparationNs;
    private CpuAccount account;
    private boolean hasCgroup;
    private CpuTime total = CpuTime.ZERO;

    /**
     * @param pid of the guest's shell, which has prepared its network and waits.
     */
    GuestCpu(final CpuLedger ledger, final long pid) {
        this.ledger = ledger;
        tree = new ProcessTree(ProcFiles.PROC, pid);
        preparationNs = tree.takeNs();
        // The shell's children have two counters, and each loses half a tick to rounding.
        ledger.addHelper(preparationNs + ProcFiles.TICK_NS);
    }

    synchronized void start(final Optional<CpuCounter> ofCgroup) {
        hasCgroup = ofCgroup.isPresent();
        account = new CpuAccount(ofCgroup.orElse(tree), System.nanoTime());
    }

    synchronized CpuTime read() {
        if (account != null) {
            final CpuTime now = account.read(System.nanoTime());
            ledger.addGuest(now.cpuNs() - total.cpuNs());
            total = now;
        }
        return total;
    }

    /**
     * Takes the last reading, after the guest's processes have ended and before its cgroup goes.
     */
    synchronized void finish() {
        if (hasCgroup) {
            read();
        } else {
            ledger.addReapedGuest(preparationNs + total.cpuNs());
        }
        account = null;
    }
}
