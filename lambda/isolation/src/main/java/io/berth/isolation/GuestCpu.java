package io.berth.isolation;

import io.berth.kernel.CpuAccount;
import io.berth.kernel.CpuCounter;
import io.berth.kernel.CpuTime;
import io.berth.kernel.ProcFiles;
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
     * @param pid the guest's shell, which has set up its network and is waiting to start.
     */
    GuestCpu(final CpuLedger ledger, final long pid) {
        this.ledger = ledger;
        tree = new ProcessTree(ProcFiles.PROC, pid);
        preparationNs = tree.takeNs();
        // Add one tick: the children's user and system times each lose half a tick to rounding.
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

    /** Takes the last reading, after the guest has exited and before its cgroup is removed. */
    synchronized void finish() {
        if (hasCgroup) {
            read();
        } else {
            ledger.addReapedGuest(preparationNs + total.cpuNs());
        }
        account = null;
    }
}
