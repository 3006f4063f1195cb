package io.berth.isolation;

import java.util.Locale;

/** The values of {@code berth.worker.isolation}. */
public enum LauncherKind {
    /**
     * Uses the first of the next two kinds that works. A local cluster that serves only its owner
     * may also use {@link #PLAIN}.
     */
    AUTO,
    BUBBLEWRAP,
    RUNC,
    /** A process group with the worker's user, files and network. */
    PLAIN,
    /** A virtual machine for each sandbox. {@link #AUTO} never chooses it. */
    MICROVM;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
