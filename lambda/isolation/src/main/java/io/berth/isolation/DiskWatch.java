package io.berth.isolation;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Keeps guests from filling the host's disk. Their images are sparse, so together they may promise
 * more than the disk has. When space runs short, the guest with the fullest /tmp is killed.
 */
final class DiskWatch implements AutoCloseable {
    private static final long MAX_RESERVE_BYTES = 2L << 30;

    /** A guest that has written less is not the cause of a full disk. */
    private static final long HARMLESS_BYTES = 16L << 20;

    /** The write rate for which the next check comes in time. */
    private static final long BYTES_PER_MS = 4L << 20;

    private static final long MIN_INTERVAL_MS = 100;
    private static final long MAX_INTERVAL_MS = 5_000;

    private final File disk;
    private final String name;
    private final long reserveBytes;
    private final Consumer<String> warnings;
    private final Map<Guest, Tmp> guests = new ConcurrentHashMap<>();
    private final ScheduledExecutorService timer =
            new ScheduledThreadPoolExecutor(
                    1,
                    new DefaultThreadFactory("berth-disk-watch", true),
                    new ThreadPoolExecutor.DiscardPolicy());

    /** The guest that was killed last. Its space is free once it has ended. */
    private Guest killed;

    private record Tmp(String tenant, String function, LongSupplier usedBytes) {}

    /**
     * @param name what warnings call the directory.
     */
    DiskWatch(final Path directory, final String name, final Consumer<String> warnings) {
        this.name = name;
        this.warnings = warnings;
        disk = directory.toFile();
        reserveBytes = Math.min(MAX_RESERVE_BYTES, disk.getTotalSpace() / 10);
        timer.execute(this::check);
    }

    /** Returns whether a /tmp of the default size would fit on the disk if it were full. */
    boolean hasRoom() {
        return spareBytes() >= (long) GuestSpec.DEFAULT_TMP_MB << 20;
    }

    /** Watches a guest until it ends. {@code root} leads to the file system of its /tmp. */
    void add(final Guest guest, final GuestSpec spec, final File root) {
        watch(
                guest,
                spec,
                () -> {
                    final long freeBytes = root.getFreeSpace();
                    return root.getTotalSpace() - freeBytes;
                });
    }

    /** Watches a guest whose /tmp is a sparse file that the host does not mount. */
    void addImage(final Guest guest, final GuestSpec spec, final Path image) {
        watch(guest, spec, () -> allocatedBytes(image));
    }

    private static long allocatedBytes(final Path file) {
        try {
            return 512
                    * Long.parseLong(
                            Programs.run(List.of("stat", "-c", "%b", file.toString()), ""));
        } catch (final IOException gone) {
            return 0;
        }
    }

    private void watch(final Guest guest, final GuestSpec spec, final LongSupplier usedBytes) {
        guests.put(guest, new Tmp(spec.tenant(), spec.function(), usedBytes));
        guest.end().thenRun(() -> guests.remove(guest));
    }

    /** Names the function that a spare has been given, if that guest is watched. */
    void rename(final Guest guest, final GuestSpec spec) {
        guests.computeIfPresent(
                guest, (same, tmp) -> new Tmp(spec.tenant(), spec.function(), tmp.usedBytes()));
    }

    String shortage() {
        return "the disk of " + name + " is nearly full";
    }

    private long spareBytes() {
        return disk.getUsableSpace() - reserveBytes;
    }

    private void check() {
        final boolean isSettled = killed == null || killed.end().isDone();
        final long spareBytes = spareBytes();
        // A directory that was deleted reports no space at all.
        if (spareBytes < 0 && isSettled && disk.exists()) {
            killFullest();
        }
        timer.schedule(
                this::check,
                Math.max(MIN_INTERVAL_MS, Math.min(MAX_INTERVAL_MS, spareBytes / BYTES_PER_MS)),
                TimeUnit.MILLISECONDS);
    }

    private void killFullest() {
        Map.Entry<Guest, Tmp> fullest = null;
        long mostBytes = HARMLESS_BYTES;
        for (final Map.Entry<Guest, Tmp> guest : guests.entrySet()) {
            final long usedBytes = guest.getValue().usedBytes().getAsLong();
            if (usedBytes > mostBytes) {
                fullest = guest;
                mostBytes = usedBytes;
            }
        }
        if (fullest != null) {
            warnings.accept(
                    "%s: killing a sandbox of %s/%s, which has %d MB in /tmp"
                            .formatted(
                                    shortage(),
                                    fullest.getValue().tenant(),
                                    fullest.getValue().function(),
                                    mostBytes >> 20));
            killed = fullest.getKey();
            killed.kill();
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
