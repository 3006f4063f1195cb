package io.berth.isolation;

import io.berth.kernel.KernelFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The file system of a guest: the host's programs and libraries and its code, or else its image.
 */
final class GuestFiles {
    static final String CODE = "/var/task";
    static final String LAYERS = "/opt";
    static final String RUNTIME = "/var/runtime";
    static final String HOST_NAME = "sandbox";

    /** The name of the guest's user and group, as in Lambda. */
    private static final String USER = "sbx_user1051";

    /** Bounds the mounts of one guest, because each takes time and kernel memory. */
    private static final int MAX_ENTRIES = 500;

    private static final Path NOTHING = Path.of("/dev/null");
    private static final Path BASH = Path.of("/bin/bash");
    private static final Path HOSTS = Path.of("/etc/hosts");
    private static final Path RESOLVER = Path.of("/etc/resolv.conf");

    /** Where the host's shell appears when bash covers it. It starts faster than bash. */
    static final Path HOST_SHELL = Path.of("/var/berth/sh");

    private static final List<String> SYSTEM =
            List.of("/usr", "/bin", "/sbin", "/lib", "/lib32", "/lib64");
    private static final List<String> CERTIFICATES =
            List.of(
                    "/etc/ssl/certs",
                    "/etc/ssl/cert.pem",
                    "/etc/ssl/openssl.cnf",
                    "/etc/pki/ca-trust",
                    "/etc/pki/java",
                    "/etc/pki/tls/certs",
                    "/etc/pki/tls/cert.pem",
                    "/etc/ca-certificates/extracted");

    /** The /proc paths that runc masks by default, plus the kernel's symbols and settings. */
    static final List<Path> MASKED =
            Stream.of(
                            "acpi",
                            "asound",
                            "cmdline",
                            "config.gz",
                            "kallsyms",
                            "kcore",
                            "key-users",
                            "keys",
                            "latency_stats",
                            "sched_debug",
                            "scsi",
                            "timer_list",
                            "timer_stats")
                    .map(name -> Path.of("/proc", name))
                    .filter(Files::exists)
                    .toList();

    /** The entries of /etc that guests may see. The rest may hold secrets. */
    private static final Pattern OF_ETC =
            Pattern.compile(
                    "alternatives|crypto-policies|fonts|java.*|ld\\.so\\.cache|mime\\.types|os-release|protocols|services");

    private final List<Entry> system = new ArrayList<>();
    private final List<Path> secrets;

    /** The mounts that make bash the guest's /bin/sh; empty if that is needless or impossible. */
    private final List<Entry> bashAsShell;

    /** The kind of mount or link at a path in the sandbox. */
    enum Type {
        READ_ONLY,
        /** A writable file system that is mounted on the host path. */
        DISK,
        LINK,
        /** An empty directory, which is read-only like the root. */
        DIRECTORY,
        /** A writable tmpfs. */
        SCRATCH,
        /** An empty directory that hides a host directory. */
        COVER
    }

    /**
     * One mount or link.
     *
     * @param source the host path of a mount, or the destination of a link.
     * @param bytes the size of a scratch mount.
     */
    public record Entry(Type type, Path target, Path source, long bytes) {
        static Entry readOnly(final Path target, final Path source) {
            return new Entry(Type.READ_ONLY, target, source, 0);
        }

        boolean hides() {
            return type == Type.COVER || NOTHING.equals(source);
        }
    }

    GuestFiles(final List<Path> secrets) throws IOException {
        this.secrets = secrets;
        // A mount covers the link's target, which must not be a program such as BusyBox.
        final Path shell = Path.of(Programs.SHELL).toRealPath();
        bashAsShell =
                shell.endsWith("dash") && Files.isExecutable(BASH)
                        ? List.of(
                                Entry.readOnly(shell, BASH.toRealPath()),
                                Entry.readOnly(HOST_SHELL, shell))
                        : List.of();
        for (final String name : SYSTEM) {
            final Path path = Path.of(name);
            if (Files.isSymbolicLink(path)) {
                system.add(new Entry(Type.LINK, path, Files.readSymbolicLink(path), 0));
            } else if (Files.exists(path)) {
                system.add(Entry.readOnly(path, path));
            }
        }
        publicConfiguration().forEach(path -> system.add(Entry.readOnly(path, path)));
    }

    /** Returns the paths in /etc that guests may see. Some may not exist. */
    static Stream<Path> publicConfiguration() {
        return Stream.concat(
                CERTIFICATES.stream().map(Path::of),
                KernelFiles.list(Path.of("/etc")).stream()
                        .filter(path -> OF_ETC.matcher(path.getFileName().toString()).matches()));
    }

    /**
     * Returns the guest's mounts and links except an image's root, /proc and /dev, parents first.
     *
     * @param directory receives the files that are generated for this guest.
     */
    List<Entry> of(final GuestSpec spec, final long serial, final long user, final Path directory)
            throws IOException {
        final List<Entry> entries = new ArrayList<>();
        entries.add(tmp(spec, TmpDisks.mountPoint(directory)));
        entries.add(new Entry(Type.SCRATCH, Path.of("/dev/shm"), null, spec.memoryBytes() / 8));

        if (spec.image() == null) {
            showHost(spec, entries);
        } else {
            showImage(spec, entries);
        }
        for (final Map.Entry<String, String> file : etc(spec, serial, user).entrySet()) {
            final Path source =
                    Files.writeString(directory.resolve(file.getKey()), file.getValue());
            Files.setPosixFilePermissions(source, PosixFilePermissions.fromString("rw-r--r--"));
            entries.add(Entry.readOnly(Path.of("/etc", file.getKey()), source));
        }
        entries.sort(Comparator.comparing(Entry::target));
        return entries;
    }

    private static void showImage(final GuestSpec spec, final List<Entry> entries)
            throws IOException {
        entries.add(new Entry(Type.COVER, Path.of(GuestImage.OWN), null, 0));
        entries.add(Entry.readOnly(Path.of(BusyBox.IN_GUEST), BusyBox.require()));
        for (final Path path : spec.readOnly()) {
            entries.add(Entry.readOnly(Path.of(GuestImage.pathOf(path)), path));
        }
    }

    private void showHost(final GuestSpec spec, final List<Entry> entries) throws IOException {
        for (final Entry entry : system) {
            if (entry.type == Type.LINK) {
                entries.add(entry);
            } else {
                show(entry.target, entries);
            }
        }
        for (final Path path : new TreeSet<>(spec.readOnly())) {
            show(path, entries);
        }
        entries.addAll(bashAsShell);
        entries.add(Entry.readOnly(Path.of(CODE), spec.code()));
        if (spec.runtime() != null) {
            entries.add(Entry.readOnly(Path.of(RUNTIME), spec.runtime()));
        }
        showLayers(spec.layers(), entries);
    }

    /** Returns the command that runs the {@link EntryScript}, as the guest sees it. */
    List<String> entryShell(final GuestSpec spec) {
        if (spec.image() != null) {
            return List.of(BusyBox.IN_GUEST, "sh", "-s");
        }
        return List.of(bashAsShell.isEmpty() ? Programs.SHELL : HOST_SHELL.toString(), "-s");
    }

    private static Entry tmp(final GuestSpec spec, final Path disk) {
        final Path target = Path.of("/tmp");
        // A tmpfs counts as memory. Cap it, so that filling it gives ENOSPC, not an OOM kill.
        return Files.isDirectory(disk)
                ? new Entry(Type.DISK, target, disk, 0)
                : new Entry(
                        Type.SCRATCH,
                        target,
                        null,
                        Math.min((long) spec.tmpMb() << 20, spec.memoryBytes() / 2));
    }

    private static void showLayers(final Path layers, final List<Entry> entries)
            throws IOException {
        final Path target = Path.of(LAYERS);
        final List<Path> taken = entries.stream().map(Entry::target).toList();
        if (layers != null) {
            showAround(taken, layers, target, entries);
        } else if (!taken.contains(target)) {
            entries.add(new Entry(Type.DIRECTORY, target, null, 0));
        }
    }

    /**
     * Shows a file or directory of the layers. A read-only mount has no room for the mount points
     * of an interpreter from the host's /opt, so a directory above one is shown entry by entry.
     */
    private static void showAround(
            final List<Path> taken, final Path source, final Path target, final List<Entry> entries)
            throws IOException {
        if (taken.stream().noneMatch(path -> path.startsWith(target))) {
            // A link is recreated, because a mount would resolve it on the host.
            entries.add(
                    Files.isSymbolicLink(source)
                            ? new Entry(Type.LINK, target, Files.readSymbolicLink(source), 0)
                            : Entry.readOnly(target, source));
        } else if (!taken.contains(target)
                && Files.isDirectory(source, LinkOption.NOFOLLOW_LINKS)) {
            // Each child is or becomes an entry, so the limit is exceeded before any is left out.
            final List<Path> children;
            try (Stream<Path> all = Files.list(source)) {
                children = all.limit(MAX_ENTRIES + 1).toList();
            }
            for (final Path child : children) {
                showAround(taken, child, target.resolve(child.getFileName()), entries);
                if (entries.size() > MAX_ENTRIES) {
                    throw new IOException(
                            "its layers have too many files directly in "
                                    + target
                                    + ", which also holds the interpreter: move them into a directory, or install the interpreter elsewhere");
                }
            }
        }
    }

    /**
     * Returns the mounts that show these paths of the host, and those that hide secrets in them.
     */
    List<Entry> shown(final List<Path> paths) throws IOException {
        final List<Entry> entries = new ArrayList<>();
        for (final Path path : new TreeSet<>(paths)) {
            show(path, entries);
        }
        return entries;
    }

    private void show(final Path path, final List<Entry> entries) throws IOException {
        if (!Files.exists(path) || isShown(path, entries)) {
            return;
        }
        final Path source = path.toRealPath();
        entries.add(Entry.readOnly(path, source));
        for (final Path secret : secrets) {
            final Path real = Files.exists(secret) ? secret.toRealPath() : source;
            if (real.startsWith(source) && !real.equals(source)) {
                // Hide the whole directory if possible, as it may contain other keys.
                final Path hidden =
                        Files.isDirectory(real) || real.getParent().equals(source)
                                ? real
                                : real.getParent();
                final Path target = path.resolve(source.relativize(hidden));
                if (isShown(target, entries)) {
                    entries.removeIf(entry -> entry.target.startsWith(target));
                    entries.add(
                            Files.isDirectory(hidden)
                                    ? new Entry(Type.COVER, target, null, 0)
                                    : Entry.readOnly(target, NOTHING));
                }
            }
        }
    }

    private static boolean isShown(final Path path, final List<Entry> entries) {
        return entries.stream()
                .filter(entry -> path.startsWith(entry.target))
                .max(Comparator.comparing(Entry::target))
                .filter(nearest -> nearest.type == Type.READ_ONLY || nearest.type == Type.LINK)
                .isPresent();
    }

    /** Returns the modification times of the host's files of which each guest gets a copy. */
    static List<Long> timesOfCopiedFiles() {
        return List.of(HOSTS.toFile().lastModified(), RESOLVER.toFile().lastModified());
    }

    /** Returns the files that are generated for a guest's /etc, by name. */
    static Map<String, String> etc(final GuestSpec spec, final long serial, final long user) {
        // Telemetry reaches an extension only at the sandbox's own address.
        final String address = Family.IPV4.guest((int) (serial % Network.MAX_GUESTS));
        final Map<String, String> files =
                new HashMap<>(
                        Map.of(
                                "passwd",
                                USER
                                        + ":x:"
                                        + user
                                        + ":"
                                        + user
                                        + "::/tmp:/bin/sh\nroot:x:0:0::/root:/bin/false\n",
                                "group",
                                USER + ":x:" + user + ":\nroot:x:0:\n",
                                "hosts",
                                "127.0.0.1 localhost\n%1$s %2$s %2$s.localdomain\n"
                                                .formatted(address, HOST_NAME)
                                        + Family.IPV4.host
                                        + " host.berth.internal\n"
                                        + KernelFiles.read(HOSTS)
                                        + "\n",
                                "resolv.conf",
                                KernelFiles.read(RESOLVER)
                                                .replaceAll(
                                                        "(?m)^nameserver\\s+(127\\.\\S+|::1\\b)",
                                                        "nameserver " + Family.NAME_SERVER)
                                        + "\n"));
        if (spec.image() == null) {
            files.put("nsswitch.conf", "passwd: files\ngroup: files\nhosts: files dns\n");
        }
        return files;
    }
}
