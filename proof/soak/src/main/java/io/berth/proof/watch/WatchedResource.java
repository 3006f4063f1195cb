package io.berth.proof.watch;

/**
 * A resource that a process may leak. Growth counts as a leak only if it reaches both the
 * resource's hourly limit and its minimum total growth.
 */
public enum WatchedResource {
    /** Private memory outside of the Java heap: code, metadata, threads, buffers. */
    OFF_HEAP("memory outside of the heap", "offHeapBytes", true, 24 << 20, 6 << 20),

    /** What was left in the Java heap after its last collection. */
    HEAP("heap after a collection", "heapAfterGcBytes", true, 32 << 20, 6 << 20),

    /** All private memory of a process in a sandbox, whose heap is not known from outside. */
    PRIVATE_MEMORY("private memory", "privateBytes", true, 32 << 20, 12 << 20),

    /** The size of the media driver's files, which grows if streams are not closed. */
    SHARED_MEMORY("shared memory", "sharedMemoryBytes", true, 16 << 20, 4 << 20),

    /** The number of the media driver's files. */
    SHARED_FILES("files in shared memory", "sharedFiles", false, 6, 3),

    /** Open files, sockets and the like. */
    FILE_HANDLES("file handles", "fileHandles", false, 12, 4),

    /** Threads of the process. */
    THREADS("threads", "threads", false, 6, 3),

    /** Counters of the media driver that are in use: each stream has some. */
    COUNTERS("counters", "counters", false, 12, 6),

    /** Bytes in the process's directory, excluding the Raft log and the call history. */
    FILES("files beside the log", "fileBytes", true, 8 << 20, 1 << 20),

    /** Bytes of the replicated log and of snapshots; they grow with every call until purged. */
    LOG("log on disk", "logBytes", true, 64 << 20, 96 << 20);

    private final String label;
    private final String key;
    private final boolean bytes;
    private final long limitPerHour;
    private final long leastGrowth;

    WatchedResource(
            final String label,
            final String key,
            final boolean bytes,
            final long limitPerHour,
            final long leastGrowth) {
        this.label = label;
        this.key = key;
        this.bytes = bytes;
        this.limitPerHour = limitPerHour;
        this.leastGrowth = leastGrowth;
    }

    public String label() {
        return label;
    }

    /** Returns the JSON key, which includes the unit. */
    public String key() {
        return key;
    }

    public boolean isBytes() {
        return bytes;
    }

    /** Returns the hourly growth at or above which the resource counts as leaking. */
    public long limitPerHour() {
        return limitPerHour;
    }

    /** Returns the total growth below which any rise counts as noise. */
    public long leastGrowth() {
        return leastGrowth;
    }

    /** Formats an amount of this resource, in MB if it is measured in bytes. */
    public String text(final double amount) {
        return bytes
                ? String.format(java.util.Locale.ROOT, "%.1f MB", amount / (1 << 20))
                : String.format(java.util.Locale.ROOT, "%.0f", amount);
    }
}
