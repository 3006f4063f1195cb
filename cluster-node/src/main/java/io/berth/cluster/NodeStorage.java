package io.berth.cluster;

/** The state shared by a node's storage threads and its clustered service. Thread-safe. */
public final class NodeStorage {

    /** How much free disk space is left. */
    public enum Level {
        AMPLE,
        /** Space is left for a few hours of Raft log at most, so an operator should act. */
        SHORT,
        /** Clients should pause new calls, to leave space for snapshots. */
        LOW
    }

    /**
     * The status of the node's automatic backups.
     *
     * @param newestS the time of the newest backup's state in seconds since 1970, or 0 if none.
     * @param intervalS the seconds between backups, or 0 if backups are disabled.
     */
    public record Backups(long newestS, long intervalS, long failures) {}

    private final Durability durability = new Durability();
    private final SnapshotExchange snapshots = new SnapshotExchange();
    private volatile Backups backups = new Backups(0, 0, 0);
    private volatile String damage;
    private volatile int missingCode;
    private volatile long freeBytes = -1;
    private volatile Level level = Level.AMPLE;
    private volatile boolean fitsSnapshot = true;

    private volatile StoragePolicy policy = StoragePolicy.DEFAULT;

    /** Publishes the result of a disk space check. */
    public void set(final long freeBytes, final Level level, final boolean fitsSnapshot) {
        this.freeBytes = freeBytes;
        this.level = level;
        this.fitsSnapshot = fitsSnapshot;
    }

    public Durability durability() {
        return durability;
    }

    long freeBytes() {
        return freeBytes;
    }

    Level level() {
        return level;
    }

    /** Returns a description of the damage to the node's data, or null if none is known. */
    public String damage() {
        return damage;
    }

    public void damage(final String reason) {
        damage = reason;
    }

    /** Sets how many function code files the node is known to lack. */
    public void missingCode(final int files) {
        missingCode = files;
    }

    public Backups backups() {
        return backups;
    }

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

    public boolean fitsSnapshot() {
        return fitsSnapshot;
    }

    public SnapshotExchange snapshots() {
        return snapshots;
    }

    public StoragePolicy policy() {
        return policy;
    }

    public void policy(final StoragePolicy policy) {
        this.policy = policy;
    }
}
