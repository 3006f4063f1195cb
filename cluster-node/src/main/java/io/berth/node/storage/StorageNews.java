package io.berth.node.storage;

import io.berth.cluster.NodeStorage.Level;

/** Says in a line what an operator should know of the free space, and each thing once. */
final class StorageNews {
    private final StorageRules rules;
    private Level told = Level.AMPLE;
    private long toldFreeBytes;

    StorageNews(final StorageRules rules) {
        this.rules = rules;
    }

    /**
     * @param snapshotBytes of the newest snapshot; 0: none.
     * @return what is new: less room than it takes for a level, or half of what was told, or enough
     *     again and not for a moment only; null: nothing.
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
