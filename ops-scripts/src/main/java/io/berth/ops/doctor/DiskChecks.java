package io.berth.ops.doctor;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Checks the disk that holds the Raft log. */
final class DiskChecks {
    private static final Set<String> REMOTE =
            Set.of("nfs", "nfs4", "cifs", "smb3", "9p", "fuse.sshfs");
    private static final Set<String> VOLATILE = Set.of("tmpfs", "ramfs");
    private static final long SLOW_SYNC_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long STALLING_SYNC_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Disk disk;

    private DiskChecks(final Disk disk) {
        this.disk = disk;
    }

    static List<Check> all(final Disk disk) {
        final DiskChecks checks = new DiskChecks(disk);
        return List.of(
                Check.of("node directory", checks::directory),
                Check.of("file system", DiskChecks::fileSystem),
                Check.of("disk space", checks::space),
                Check.of("disk sync", checks::sync),
                Check.of("write-back", DiskChecks::writeBack));
    }

    /** Returns the path, or its nearest ancestor that exists on the host. */
    static String existing(final Host host, final Path path) {
        Path at = path.toAbsolutePath().normalize();
        while (at.getParent() != null && !host.exists(at.toString())) {
            at = at.getParent();
        }
        return at.toString();
    }

    private Finding directory(final Host host, final Wanted wanted) {
        for (final Path path : List.of(wanted.needs().nodeDir(), wanted.needs().aeronDir())) {
            final String existing = existing(host, path);
            if (!disk.isWritable(host.path(existing))) {
                return Finding.fail(
                        existing + " is not writable",
                        path + " can be created and written by the node's user",
                        "chown, or berth.node.dir and berth.aeron.dir");
            }
        }
        return Finding.ok(wanted.needs().nodeDir() + " can be written");
    }

    private static Finding fileSystem(final Host host, final Wanted wanted) {
        final Mounts.Mount mount = Mounts.of(host).at(existing(host, wanted.needs().nodeDir()));
        final String found =
                String.format(
                        "%s on %s%s, %s",
                        mount.type(),
                        mount.source(),
                        kind(host, mount.source()),
                        String.join(",", mount.options()));
        if (REMOTE.contains(mount.type())) {
            return Finding.fail(
                    found,
                    "a local disk: the Raft log is memory-mapped and locked",
                    "berth.node.dir");
        }
        if (VOLATILE.contains(mount.type())) {
            return Finding.warning(
                    found,
                    "a disk: a Raft log in memory is lost when the host restarts",
                    "berth.node.dir");
        }
        final boolean forced =
                mount.options().contains("sync") || mount.options().contains("dirsync");
        return Finding.okOrWarning(
                !forced && !mount.options().contains("strictatime"),
                found,
                "neither sync nor strictatime among the options",
                "mount -o remount,async,noatime " + mount.directory());
    }

    private static String kind(final Host host, final String source) {
        final String name = source.substring(source.lastIndexOf('/') + 1);
        for (String at = name; !at.isEmpty(); at = at.substring(0, at.length() - 1)) {
            final String file = "/sys/class/block/" + at + "/queue/rotational";
            if (host.exists(file)) {
                return host.number(file).orElse(0) == 1 ? " (rotational)" : " (non-rotational)";
            }
        }
        return "";
    }

    private Finding space(final Host host, final Wanted wanted) {
        final Path directory = host.path(existing(host, wanted.needs().nodeDir()));
        final long usable;
        try {
            usable = disk.usableBytes(directory);
        } catch (final IOException ex) {
            return Finding.fail("can't be read", "a local disk", "berth.node.dir");
        }
        final long least = wanted.needs().lowStorageBytes();
        final String found = Text.bytes(usable) + " free";
        if (usable <= least) {
            return Finding.fail(
                    found,
                    "more than berth.archive.low.storage, "
                            + Text.bytes(least)
                            + ": below that, clients hold back new calls",
                    "free up space, or use another disk");
        }
        return Finding.okOrWarning(
                usable >= 16 * least,
                found,
                Text.bytes(16 * least),
                "free up space, or use another disk");
    }

    private Finding sync(final Host host, final Wanted wanted) {
        final long[] times;
        try {
            times = disk.syncTimesNs(host.path(existing(host, wanted.needs().nodeDir())));
        } catch (final IOException ex) {
            return Finding.fail(
                    "cannot be tested: " + ex.getMessage(), "a writable disk", "berth.node.dir");
        }
        final long median = times[times.length / 2];
        final long p99 = times[Math.min(times.length - 1, times.length * 99 / 100)];
        final String found =
                String.format(
                        "of %s synced writes of 256 B the median took %s, the 99th percentile %s",
                        times.length, Text.ms(median), Text.ms(p99));
        if (wanted.needs().fileSyncLevel() == 0) {
            return Finding.ok(found + "; berth.file.sync.level 0 does not wait for syncs");
        }
        final String how = "a disk with a cache that survives a power loss";
        if (p99 > STALLING_SYNC_NS) {
            return Finding.fail(
                    found, "below the heartbeat timeout: a sync blocks the node's thread", how);
        }
        return Finding.okOrWarning(
                p99 <= SLOW_SYNC_NS, found, "the 99th percentile within 10 ms", how);
    }

    /** Checks the dirty page threshold, because a large write-back stalls writers. */
    private static Finding writeBack(final Host host, final Wanted wanted) {
        final long ratio = host.number("/proc/sys/vm/dirty_background_ratio").orElse(0);
        final long bytes = host.number("/proc/sys/vm/dirty_background_bytes").orElse(0);
        return Finding.okOrWarning(
                bytes > 0 || ratio <= 5 || !wanted.lowLatency(),
                bytes > 0
                        ? "starts at " + Text.bytes(bytes)
                        : "starts at " + ratio + " % of the memory",
                "vm.dirty_background_ratio at most 5, to keep each write-back small",
                "sysctl vm.dirty_background_ratio=5 vm.dirty_ratio=40");
    }
}
