package io.berth.isolation;

import java.util.Locale;

/** The values of {@code berth.worker.isolation}. */
public enum LauncherKind {
    /** Uses the first of the following kinds that works on the host. */
    AUTO,
    BUBBLEWRAP,
    RUNC,
    /** A process group with the worker's user, files and network. */
    PLAIN;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
