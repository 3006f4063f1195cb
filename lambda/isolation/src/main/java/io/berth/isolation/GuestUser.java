package io.berth.isolation;

import io.berth.kernel.KernelFiles;
import java.nio.file.Path;

/** Chooses the user ID under which a guest runs. */
final class GuestUser {
    static final boolean WORKER_IS_ROOT = KernelFiles.isRoot(Path.of("/proc/self"));

    /** The first guest user ID, above the ranges used for users and containers. */
    private static final long FIRST = 0x7000_0000L;

    private static final int WORKERS = 16_384;
    private static final long NOBODY = 65_534;
    private static final boolean HAS_ALL_IDS =
            KernelFiles.words(Path.of("/proc/self/uid_map")).contains("4294967295");

    private GuestUser() {}

    /**
     * Returns a root worker's user and group ID for a guest, unique as kernel quotas are per user.
     */
    static long onHost(final long serial) {
        return HAS_ALL_IDS
                ? FIRST
                        + ProcessHandle.current().pid() % WORKERS * Network.MAX_GUESTS
                        + serial % Network.MAX_GUESTS
                : NOBODY;
    }
}
