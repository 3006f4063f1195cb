package io.berth.isolation;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.berth.kernel.CgroupMounts;
import io.berth.kernel.ProcFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Confines a sandbox in an OCI container, using runc 1.1 or newer. */
final class Runc implements Confinement {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final String runc = Programs.require("runc", "runc");
    private final String unshare = Programs.require("unshare", "util-linux");
    private final GuestFiles files;

    Runc(final GuestFiles files) throws IOException {
        this.files = files;
    }

    @Override
    public boolean hasNamespaces() {
        return true;
    }

    @Override
    public String startScript(final GuestSpec spec, final long serial, final Path directory)
            throws IOException {
        JSON.writeValue(
                directory.resolve("config.json").toFile(), configuration(spec, serial, directory));
        // Remount cgroups read-only, or rootless runc would move the guest out of its cgroup.
        final StringBuilder script = new StringBuilder();
        for (final CgroupMounts.Hierarchy hierarchy :
                new CgroupMounts(ProcFiles.PROC).hierarchies()) {
            script.append(
                    "mount -n -o remount,bind,ro " + Programs.quote(hierarchy.mountPoint()) + "\n");
        }
        script.append(
                "exec "
                        + Programs.line(
                                List.of(
                                        runc,
                                        "--rootless=true",
                                        "--root",
                                        directory.resolve("state").toString(),
                                        "run",
                                        "--no-new-keyring",
                                        "--bundle",
                                        directory.toString(),
                                        "--pid-file",
                                        PidFile.in(directory).file().toString(),
                                        "berth-" + serial)));
        return "exec "
                + Programs.line(
                        List.of(
                                unshare,
                                "--mount",
                                "--propagation",
                                "private",
                                Programs.SHELL,
                                "-ec",
                                script.toString()));
    }

    private Map<String, Object> configuration(
            final GuestSpec spec, final long serial, final Path directory) throws IOException {
        // A non-root worker has one user ID, which runc must map to 0. It gets no capabilities.
        final long user = GuestUser.WORKER_IS_ROOT ? GuestUser.onHost(serial) : 0;
        final Path root = Files.createDirectory(directory.resolve("root"));
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
        return Map.of(
                "ociVersion", "1.0.2",
                "hostname", GuestFiles.HOST_NAME,
                "root",
                        Map.of(
                                "path",
                                (spec.image() == null ? root : spec.code()).toString(),
                                "readonly",
                                true),
                "mounts", mounts(files.of(spec, serial, user, directory), root),
                "linux", linux(),
                "process",
                        Map.of(
                                "args",
                                files.entryShell(spec),
                                "cwd",
                                "/",
                                "user",
                                Map.of("uid", user, "gid", user),
                                "capabilities",
                                Map.of(),
                                "noNewPrivileges",
                                true));
    }

    private static List<Object> mounts(final List<GuestFiles.Entry> entries, final Path root)
            throws IOException {
        final List<Object> mounts = new ArrayList<>();
        mounts.add(mount("proc", "proc", "/proc", "nodev,noexec"));
        mounts.add(mount("tmpfs", "tmpfs", "/dev", "ro,mode=755,size=64k"));
        mounts.add(mount("devpts", "devpts", "/dev/pts", "newinstance,ptmxmode=0666"));
        for (final GuestFiles.Entry entry : entries) {
            switch (entry.type()) {
                case READ_ONLY ->
                        mounts.add(mount("bind", entry.source(), entry.target(), "rbind,rro"));
                case DISK ->
                        mounts.add(
                                mount("bind", entry.source(), entry.target(), "bind,nosuid,nodev"));
                case LINK ->
                        Files.createSymbolicLink(
                                createDirectories(root, entry.target().getParent())
                                        .resolve(entry.target().getFileName()),
                                entry.source());
                case DIRECTORY -> createDirectories(root, entry.target());
                case SCRATCH ->
                        mounts.add(
                                mount(
                                        "tmpfs",
                                        "tmpfs",
                                        entry.target(),
                                        "nodev,mode=1777,size=" + entry.bytes()));
                case COVER ->
                        mounts.add(
                                mount("tmpfs", "tmpfs", entry.target(), "nodev,mode=755,size=4k"));
            }
        }
        return mounts;
    }

    /** Creates a directory of the guest, world-readable whatever the worker's umask is. */
    private static Path createDirectories(final Path root, final Path target) throws IOException {
        Path directory = root;
        for (final Path name : target) {
            directory = Files.createDirectories(directory.resolve(name));
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        return directory;
    }

    private static Object mount(
            final String type, final Object source, final Object target, final String options) {
        return Map.of(
                "type",
                type,
                "source",
                source.toString(),
                "destination",
                target.toString(),
                "options",
                options.split(","));
    }

    private static Object linux() {
        final Map<String, Object> linux = new HashMap<>();
        final List<String> namespaces =
                new ArrayList<>(List.of("pid", "mount", "ipc", "uts", "cgroup"));
        if (!GuestUser.WORKER_IS_ROOT) {
            final Object same = List.of(Map.of("containerID", 0, "hostID", 0, "size", 1));
            namespaces.add("user");
            linux.put("uidMappings", same);
            linux.put("gidMappings", same);
        }
        linux.put("namespaces", namespaces.stream().map(type -> Map.of("type", type)).toList());
        linux.put("maskedPaths", GuestFiles.MASKED.stream().map(Path::toString).toList());
        linux.put(
                "readonlyPaths",
                List.of("/proc/sys", "/proc/sysrq-trigger", "/proc/irq", "/proc/bus"));
        linux.put(
                "seccomp",
                Map.of(
                        "defaultAction",
                        "SCMP_ACT_ALLOW",
                        "syscalls",
                        SystemCalls.REFUSED.stream().map(Runc::rule).toList()));
        return linux;
    }

    private static Object rule(final SystemCalls.Refusal refusal) {
        final Object argument =
                Map.of(
                        "index",
                        0,
                        "op",
                        "SCMP_CMP_MASKED_EQ",
                        "value",
                        Integer.toUnsignedLong(refusal.mask()),
                        "valueTwo",
                        refusal.value());
        return Map.of(
                "names",
                List.of(refusal.name()),
                "action",
                "SCMP_ACT_ERRNO",
                "errnoRet",
                refusal.errno(),
                "args",
                refusal.mask() == 0 ? List.of() : List.of(argument));
    }
}
