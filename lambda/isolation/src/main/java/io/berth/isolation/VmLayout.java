package io.berth.isolation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The drives of one function's micro-VM, and the orders that make its sandbox from them. */
final class VmLayout {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int SEED_BYTES = 64;
    private static final Path LAYERS = Path.of(GuestFiles.LAYERS);

    private final GuestSpec spec;

    /** By mount point, parents first. They follow /tmp in the monitor's slots. */
    private final Map<Path, VmDrives.Source> drives = new TreeMap<>();

    VmLayout(final GuestSpec spec, final MicroVmGuest guest, final GuestFiles files)
            throws IOException {
        this.spec = spec;
        if (spec.image() == null) {
            add(GuestFiles.CODE, spec.code());
            add(GuestFiles.LAYERS, spec.layers());
            add(GuestFiles.RUNTIME, spec.runtime());
            addShown(
                    files.shown(
                            spec.readOnly().stream().filter(path -> !guest.has(path)).toList()));
        } else {
            add("/", spec.code());
            spec.readOnly().forEach(path -> add(GuestImage.pathOf(path), path));
        }
        if (drives.size() >= Monitor.SLOTS) {
            throw new IOException(
                    "the function needs "
                            + drives.size()
                            + " read-only drives, and a micro-VM has "
                            + (Monitor.SLOTS - 1)
                            + ": use an interpreter from 'berth runtimes install'");
        }
    }

    private void add(final String target, final Path source) {
        if (source != null) {
            drives.put(Path.of(target), new VmDrives.Source(source, List.of()));
        }
    }

    private void addShown(final List<GuestFiles.Entry> entries) {
        for (final GuestFiles.Entry entry : entries) {
            if (!entry.hides()) {
                final Path target = entry.target();
                final List<Path> hidden =
                        entries.stream()
                                .filter(GuestFiles.Entry::hides)
                                .map(GuestFiles.Entry::target)
                                .filter(secret -> isBelow(secret, target))
                                .map(target::relativize)
                                .toList();
                drives.put(target, new VmDrives.Source(entry.source(), hidden));
            }
        }
    }

    private static boolean isBelow(final Path path, final Path parent) {
        return path.startsWith(parent) && !path.equals(parent);
    }

    Collection<VmDrives.Source> sources() {
        return drives.values();
    }

    /** Returns the orders that start the function with its complete environment. */
    VmOrders orders(final long serial, final Map<String, String> environment) throws IOException {
        final byte[] seed = new byte[SEED_BYTES];
        RANDOM.nextBytes(seed);
        final VmOrders orders =
                new VmOrders()
                        .add("clock", System.currentTimeMillis())
                        .add("seed", HexFormat.of().formatHex(seed))
                        .add("hostname", GuestFiles.HOST_NAME)
                        .add("limit", "memory.max", spec.memoryBytes())
                        .add("limit", "pids.max", GuestLimits.MAX_TASKS)
                        .add(
                                Stream.concat(Stream.of("mask"), GuestFiles.MASKED.stream())
                                        .toArray());
        final List<String> shell = spec.image() == null ? mountBase(orders) : mountImage(orders);
        orders.add("tmp", device(0)).add("devices", spec.memoryBytes() / 8);
        mountDrives(orders);
        GuestFiles.etc(spec, serial, Bubblewrap.USER)
                .forEach((name, text) -> orders.add("text", "/etc/" + name, text));
        final String directory =
                spec.image() == null ? GuestFiles.CODE : spec.image().workingDirectory();
        final Map<String, String> variables = new TreeMap<>(environment);
        variables.put("PWD", spec.environment().getOrDefault("PWD", directory));
        final String script = EntryScript.of(spec, variables, directory, false);
        final String filter = HexFormat.of().formatHex(SystemCalls.filter());
        return orders.add(
                Stream.concat(Stream.of("run", Bubblewrap.USER, filter, script), shell.stream())
                        .toArray());
    }

    /** Returns the command of the first shell. */
    private List<String> mountBase(final VmOrders orders) {
        orders.add("base").add("bind", "/bin/dash", GuestFiles.HOST_SHELL);
        orders.add("bind", "/bin/bash", "/bin/dash");
        if (!drives.containsKey(LAYERS)) {
            orders.add("empty", LAYERS);
        }
        return List.of(GuestFiles.HOST_SHELL.toString(), "-s");
    }

    /** Returns the command of the first shell. */
    private static List<String> mountImage(final VmOrders orders) {
        orders.add("overlay", device(1), "/")
                .add("empty", GuestImage.OWN)
                .add("bind", "/busybox", BusyBox.IN_GUEST);
        return List.of(BusyBox.IN_GUEST, "sh", "-s");
    }

    private void mountDrives(final VmOrders orders) {
        final List<Path> targets = List.copyOf(drives.keySet());
        for (int index = spec.image() == null ? 0 : 1; index < targets.size(); index++) {
            final Path target = targets.get(index);
            final String ofDirectory =
                    targets.stream().anyMatch(other -> isBelow(other, target))
                            ? "overlay"
                            : "directory";
            orders.add(
                    Files.isDirectory(drives.get(target).path()) ? ofDirectory : "file",
                    device(index + 1),
                    target);
        }
    }

    private static String device(final int slot) {
        return "vd" + (char) ('b' + slot);
    }
}
