package io.berth.ops.doctor;

import java.util.Optional;
import java.util.OptionalLong;

/** Reads the limits of this process's cgroup (v1 or v2). */
final class OwnCgroup {
    private static final String ROOT = "/sys/fs/cgroup";
    private static final long UNLIMITED = 1L << 60;

    private final Host host;
    private final String path;
    private final boolean unified;

    private OwnCgroup(final Host host, final String path, final boolean unified) {
        this.host = host;
        this.path = path;
        this.unified = unified;
    }

    static OwnCgroup of(final Host host) {
        final boolean unified = host.exists(ROOT + "/cgroup.controllers");
        String path = "";
        for (final String line : host.lines("/proc/self/cgroup")) {
            if (line.startsWith("0::")) {
                path = line.substring(3);
            }
        }
        return new OwnCgroup(host, path.equals("/") ? "" : path, unified);
    }

    String path() {
        return path;
    }

    /** Reads a file of this cgroup, or of the nearest ancestor that has it. */
    private Optional<String> text(final String controller, final String file) {
        if (!unified) {
            final Optional<String> own =
                    host.text(ROOT + "/" + controller + ownPath(controller) + "/" + file);
            return own.isPresent() ? own : host.text(ROOT + "/" + controller + "/" + file);
        }
        String at = path;
        while (true) {
            final Optional<String> text = host.text(ROOT + at + "/" + file);
            if (text.isPresent() || at.isEmpty()) {
                return text;
            }
            at = at.substring(0, Math.max(0, at.lastIndexOf('/')));
        }
    }

    private String ownPath(final String controller) {
        for (final String line : host.lines("/proc/self/cgroup")) {
            final String[] fields = line.split(":", 3);
            if (fields.length == 3
                    && java.util.List.of(fields[1].split(",")).contains(controller)) {
                return fields[2].equals("/") ? "" : fields[2];
            }
        }
        return "";
    }

    /** Returns the CPU quota in CPUs, or -1 if there is none. */
    double cpuQuota() {
        if (unified) {
            final String[] max = text("cpu", "cpu.max").orElse("max").split("\\s+");
            return max[0].equals("max") || max.length < 2
                    ? -1
                    : Double.parseDouble(max[0]) / Double.parseDouble(max[1]);
        }
        final double quota = number("cpu", "cpu.cfs_quota_us", -1);
        final double period = number("cpu", "cpu.cfs_period_us", 100_000);
        return quota < 0 ? -1 : quota / period;
    }

    /** Returns the number of periods in which the cgroup was throttled, or 0 if unknown. */
    long throttledPeriods() {
        final Optional<String> stat = text("cpu", "cpu.stat");
        if (stat.isPresent()) {
            for (final String line : stat.get().lines().toList()) {
                if (line.startsWith("nr_throttled ")) {
                    return Long.parseLong(line.substring("nr_throttled ".length()).strip());
                }
            }
        }
        return 0;
    }

    /** Returns the memory limit in bytes, or empty if there is none. */
    OptionalLong memoryLimit() {
        final long limit =
                unified
                        ? number("memory", "memory.max", UNLIMITED)
                        : number("memory", "memory.limit_in_bytes", UNLIMITED);
        return limit >= UNLIMITED ? OptionalLong.empty() : OptionalLong.of(limit);
    }

    /** Returns the limit on processes and threads, or empty if there is none. */
    OptionalLong taskLimit() {
        final long limit = number("pids", "pids.max", UNLIMITED);
        return limit >= UNLIMITED ? OptionalLong.empty() : OptionalLong.of(limit);
    }

    private long number(final String controller, final String file, final long otherwise) {
        try {
            return Long.parseLong(text(controller, file).orElse(""));
        } catch (final NumberFormatException ex) {
            return otherwise;
        }
    }
}
