package io.berth.isolation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The kernel and root file system that micro-VMs boot. The root is a copy of packages that are
 * installed on the host, so an interpreter has the same path and version in both. It holds nothing
 * of Berth, and so outlasts upgrades. Immutable.
 */
public final class MicroVmGuest {
    static final String KERNEL = "kernel";
    static final String INITRD = "initrd";
    static final String ROOT = "root";

    private static final String PACKAGES = "packages";
    private static final String PATHS = "paths";
    private static final List<String> PARTS = List.of(KERNEL, INITRD, ROOT, PATHS, PACKAGES);
    private static final List<String> BASE =
            List.of(
                    "base-files",
                    "bash",
                    "busybox-static",
                    "coreutils",
                    "dash",
                    "findutils",
                    "grep",
                    "gzip",
                    "iproute2",
                    "libc-bin",
                    "libstdc++6",
                    "perl-base",
                    "sed",
                    "tar",
                    "util-linux");
    private static final String EXTRAS = "awk|ca-certificates|curl|tzdata";
    private static final String INTERPRETERS =
            "python3(\\.\\d+|-boto3)?|nodejs|ruby(\\d\\.\\d+)?|openjdk-\\d+-jre-headless";

    private final Path directory;
    private final Set<String> paths;
    private final List<String> packages;

    private MicroVmGuest(final Path directory) throws IOException {
        this.directory = directory;
        paths = Set.copyOf(Files.readAllLines(directory.resolve(PATHS)));
        packages = Files.readAllLines(directory.resolve(PACKAGES));
    }

    public static boolean isBuilt(final Path directory) {
        return PARTS.stream().map(directory::resolve).allMatch(Files::isReadable);
    }

    /**
     * Reads the description of a guest.
     *
     * @throws IOException with a one-line message, if the directory has none.
     */
    public static MicroVmGuest in(final Path directory) throws IOException {
        if (!isBuilt(directory)) {
            throw new IOException(
                    directory
                            + " has no guest for micro-VMs: "
                            + howToBuild(directory)
                            + ", or set "
                            + MicroVmSettings.GUEST);
        }
        return new MicroVmGuest(directory);
    }

    private static String howToBuild(final Path directory) {
        return "run 'berth worker build-guest%s'"
                .formatted(
                        directory.equals(MicroVmSettings.DEFAULT_GUEST)
                                ? ""
                                : " --dir " + directory);
    }

    /** Returns the host's packages of Python, Node, Ruby and Java. */
    public static List<String> interpreterPackages() throws IOException {
        return new HostPackages().namesLike(INTERPRETERS);
    }

    /**
     * Builds or replaces a guest, without privileges. Running workers keep the one that they have.
     *
     * @param packages installed packages to include beside a shell and the basic tools.
     * @param kernel a kernel's Debian package, or null to download the distribution's with APT.
     * @param progress receives a line for each step.
     * @throws IOException with a one-line message. An earlier guest is then unchanged.
     */
    public static void build(
            final Path directory,
            final List<String> packages,
            final Path kernel,
            final Consumer<String> progress)
            throws IOException {
        requireArchitecture();
        Programs.require("mkfs.erofs", "erofs-utils");
        final HostPackages host = new HostPackages();
        final Set<HostPackages.Installed> all =
                host.withDependencies(
                        Stream.of(BASE, host.namesLike(EXTRAS), packages)
                                .flatMap(List::stream)
                                .toList());
        final Path work = createWorkDirectory(directory.toAbsolutePath());
        try {
            progress.accept(kernel == null ? "Downloading the kernel" : "Unpacking " + kernel);
            unpackKernel(kernel, work);
            progress.accept("Copying " + all.size() + " packages of this host");
            final Path tree = work.resolve("tree");
            Files.write(work.resolve(PATHS), VmRootTree.copy(host.filesOf(all), tree));
            VmDrives.format(tree, List.of(), work.resolve(ROOT));
            Files.write(work.resolve(PACKAGES), all.stream().map(Object::toString).toList());
            for (final String part : PARTS) {
                Files.move(
                        VmDrives.permit(work.resolve(part), "rw-r--r--"),
                        directory.resolve(part),
                        StandardCopyOption.ATOMIC_MOVE);
            }
        } finally {
            Workspace.remove(work);
        }
    }

    static void requireArchitecture() throws IOException {
        if (!System.getProperty("os.arch").equals("amd64")) {
            throw new IOException("micro-VMs need Linux on x86-64");
        }
    }

    private static Path createWorkDirectory(final Path directory) throws IOException {
        try {
            if (!Files.isDirectory(directory)) {
                VmDrives.permit(Files.createDirectories(directory), "rwxr-xr-x");
            }
            return Files.createTempDirectory(directory, ".build-");
        } catch (final IOException refused) {
            throw new IOException(
                    "this user cannot write to "
                            + directory
                            + ": run as root, or choose another directory",
                    refused);
        }
    }

    private static void unpackKernel(final Path kernel, final Path work) throws IOException {
        final ProcessBuilder script =
                Programs.builder(
                        List.of(
                                Programs.SHELL,
                                "-c",
                                Programs.resource("vm-kernel.sh"),
                                "vm-kernel",
                                kernel == null ? "" : kernel.toAbsolutePath().toString()));
        System.getenv().keySet().stream()
                .filter(name -> name.endsWith("_proxy"))
                .forEach(name -> script.environment().put(name, System.getenv(name)));
        Programs.linesOf(script.directory(work.toFile()));
    }

    /**
     * Returns whether micro-VMs can run an interpreter of the host. One in /usr/bin must be part of
     * the guest, and any other is attached as a drive.
     */
    public boolean canRun(final Path program) {
        return has(program) || !has(program.getParent());
    }

    /** Returns whether the guest has its own copy of a path of the host. */
    boolean has(final Path path) {
        return paths.contains(path.toString())
                || paths.contains("/usr" + path) && VmRootTree.isMerged(path);
    }

    /** Reports whether the host has since got other versions of the guest's packages. */
    Protection protection() {
        final String name = "micro-VM guest";
        try {
            final HostPackages host = new HostPackages();
            return packages.stream()
                    .filter(
                            line ->
                                    host.find(line)
                                            .filter(now -> !line.equals(now.toString()))
                                            .isPresent())
                    .findFirst()
                    .map(
                            line ->
                                    new Protection(
                                            name,
                                            "it has " + line + ", unlike the host",
                                            howToBuild(directory)))
                    .orElse(new Protection(name, packages.size() + " packages", ""));
        } catch (final IOException failed) {
            return new Protection(
                    name,
                    "its packages cannot be compared with the host's: " + failed.getMessage(),
                    "run micro-VMs on Debian");
        }
    }
}
