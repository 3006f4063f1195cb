package io.berth.node.storage;

import io.berth.cluster.NodeStorage.Level;

/** Produces log messages about free disk space, without repeating them. */
final class StorageNews {
    private final StorageRules rules;
    private Level told = Level.AMPLE;
    private long toldFreeBytes;

    StorageNews(final StorageRules rules) {
        this.rules = rules;
    }

    /**
     * Returns a message if the disk level has worsened, has improved by a factor-of-two margin, or
     * is short and free space has halved since the last message. Otherwise returns null.
     */
    String next(final long freeBytes, final long snapshotBytes) {
        final Level level = rules.level(freeBytes, snapshotBytes);
        final Level lasting = rules.level(freeBytes / 2, snapshotBytes);
        final boolean isWorse = level.compareTo(told) > 0;
        final boolean isBetter = lasting.compareTo(told) < 0;
        if (!isWorse && !isBetter && (told == Level.AMPLE || freeBytes > toldFreeBytes / 2)) {
            return null;
        }
        told = isBetter ? lasting : level;
        toldFreeBytes = freeBytes;
        final String free = (freeBytes >> 20) + " MiB free";
        return switch (told) {
            case AMPLE -> free + ", which is enough again";
            case SHORT ->
                    isBetter
                            ? free + ", so clients send new calls again; free more space"
                            : "only " + free + ": free space before calls are held back";
            case LOW -> "only " + free + ", so clients hold back new calls: free space";
        };
    }
}
