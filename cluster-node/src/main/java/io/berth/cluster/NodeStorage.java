package io.berth.cluster;

/** What the keeper of a node's disk and its service tell each other. Safe from any thread. */
public final class NodeStorage {
    /** How much room there is. */
    public enum Level {
        AMPLE,
        /** An operator should look: room for some hours of log, or less. */
        SHORT,
        /** No new calls should come, so that there is still room for snapshots. */
        LOW
    }

    /**
     * Of the backups that the node writes by itself.
     *
     * @param newestS time of the state in the newest, in seconds since 1970; 0: there is none.
     * @param intervalS seconds between two; 0: it writes none.
     */
    public record Backups(long newestS, long intervalS, long failures) {}

    private final Durability durability = new Durability();
    private volatile Backups backups = new Backups(0, 0, 0);
    private volatile String damage;
    private volatile int missingCode;
    private volatile long freeBytes = -1;
    private volatile Level level = Level.AMPLE;
    private volatile boolean fitsSnapshot = true;
    private volatile StoragePolicy policy = StoragePolicy.DEFAULT;

    /**
     * @param freeBytes that the node may still write.
     * @param fitsSnapshot whether a snapshot fits there.
     */
    public void set(final long freeBytes, final Level level, final boolean fitsSnapshot) {
        this.freeBytes = freeBytes;
        this.level = level;
        this.fitsSnapshot = fitsSnapshot;
    }

    /** Returns how far the log is synced. */
    public Durability durability() {
        return durability;
    }

    long freeBytes() {
        return freeBytes;
    }

    Level level() {
        return level;
    }

    /** Returns what is damaged in the data of the running node, or null. */
    public String damage() {
        return damage;
    }

    /** Sets what is damaged, or null. */
    public void damage(final String reason) {
        damage = reason;
    }

    /** Sets how many files of code the node is known to lack. */
    public void missingCode(final int files) {
        missingCode = files;
    }

    /** Says how backups go. */
    public void backups(final Backups backups) {
        this.backups = backups;
    }

    void publish(final ServiceCounters counters) {
        counters.set(ServiceCounters.Kind.DAMAGED, damage == null ? 0 : 1);
        counters.set(ServiceCounters.Kind.MISSING_CODE, missingCode);
        counters.set(ServiceCounters.Kind.DISK_FREE, freeBytes);
        counters.set(ServiceCounters.Kind.DISK_LEVEL, level.ordinal());
        counters.set(ServiceCounters.Kind.BACKUP_TIME, backups.newestS);
        counters.set(ServiceCounters.Kind.BACKUP_INTERVAL, backups.intervalS);
        counters.set(ServiceCounters.Kind.BACKUP_FAILURES, backups.failures);
    }

    /** Whether the disk has room for a snapshot. */
    public boolean fitsSnapshot() {
        return fitsSnapshot;
    }

    /** The one in force. */
    public StoragePolicy policy() {
        return policy;
    }

    /** Sets the one in force; the service does so when the log says it. */
    public void policy(final StoragePolicy policy) {
        this.policy = policy;
    }
}
