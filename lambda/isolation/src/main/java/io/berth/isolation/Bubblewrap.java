package io.berth.isolation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Confines a sandbox in namespaces, using bubblewrap 0.8 or newer. */
final class Bubblewrap implements Confinement {
    /** The user ID inside the sandbox if the worker is not root. Lambda uses the same ID. */
    static final long USER = 1_051;

    private final String bwrap = Programs.require("bwrap", "bubblewrap");
    private final GuestFiles files;
    private final byte[] program = SystemCalls.filter();
    private final Path filter;

    /**
     * What a monitor gets beyond an ordinary guest.
     *
     * @param mounts options for bubblewrap.
     * @param group a supplementary group, or 0 for none. A worker that is not root passes on its
     *     own.
     */
    record Grants(List<String> mounts, int group) {}

    Bubblewrap(final GuestFiles files, final Path workspace) throws IOException {
        this.files = files;
        filter = workspace.resolve("seccomp");
    }

    /** Returns the seccomp filter's file, after writing it if it is missing or incomplete. */
    private synchronized Path filter() throws IOException {
        if (filter.toFile().length() != program.length) {
            Files.write(filter, program);
        }
        return filter;
    }

    @Override
    public boolean hasNamespaces() {
        return true;
    }

    @Override
    public String startScript(final GuestSpec spec, final long serial, final Path directory)
            throws IOException {
        return startScript(spec, serial, directory, new Grants(List.of(), 0));
    }

    GuestFiles files() {
        return files;
    }

    String startScript(
            final GuestSpec spec, final long serial, final Path directory, final Grants grants)
            throws IOException {
        final String groups = grants.group == 0 ? "--clear-groups" : "--groups " + grants.group;
        final long user = GuestUser.WORKER_IS_ROOT ? GuestUser.onHost(serial) : USER;
        final String switchUser =
                spec.image() == null
                        ? "setpriv --reuid %1$s --regid %1$s --inh-caps=-all " + groups
                        : BusyBox.become(user);
        // Root mounts before it switches user, as the guest's user may lack access to the sources.
        final String becomeUser =
                GuestUser.WORKER_IS_ROOT
                        ? "--cap-add CAP_SETUID --cap-add CAP_SETGID " + switchUser
                        : "--unshare-user --uid %1$s --gid %1$s";
        return String.join(
                " ",
                "exec",
                Programs.quote(bwrap),
                "--unshare-pid --as-pid-1 --unshare-ipc --unshare-cgroup-try --new-session",
                "--unshare-uts --hostname",
                GuestFiles.HOST_NAME,
                spec.image() == null ? "" : "--ro-bind " + Programs.quote(spec.code()) + " /",
                "--info-fd 3 --seccomp 4 --cap-drop ALL --chdir / --proc /proc --dev /dev",
                Programs.line(mounts(files.of(spec, serial, user, directory), grants)),
                becomeUser.formatted(user),
                Programs.line(files.entryShell(spec)),
                "3>" + Programs.quote(PidFile.in(directory).file()),
                "4<" + Programs.quote(filter()));
    }

    private static List<String> mounts(final List<GuestFiles.Entry> entries, final Grants grants) {
        final List<String> options = new ArrayList<>();
        final List<String> sealed = new ArrayList<>(List.of("/", "/dev"));
        final Set<Path> made = new HashSet<>(Set.of(Path.of("/")));
        for (final GuestFiles.Entry entry : entries) {
            final String target = entry.target().toString();
            // Parent directories that a mount creates implicitly are unreadable to other users.
            if (made.add(entry.target().getParent())) {
                options.addAll(List.of("--dir", entry.target().getParent().toString()));
            }
            options.addAll(
                    switch (entry.type()) {
                        case READ_ONLY -> List.of("--ro-bind", entry.source().toString(), target);
                        case DISK -> List.of("--bind", entry.source().toString(), target);
                        case LINK -> List.of("--symlink", entry.source().toString(), target);
                        case DIRECTORY -> List.of("--dir", target);
                        case SCRATCH ->
                                List.of(
                                        "--perms",
                                        "1777",
                                        "--size",
                                        Long.toString(entry.bytes()),
                                        "--tmpfs",
                                        target);
                        case COVER -> List.of("--tmpfs", target);
                    });
            if (entry.type() == GuestFiles.Type.COVER) {
                sealed.add(target);
            }
        }
        for (final Path masked : GuestFiles.MASKED) {
            if (Files.isDirectory(masked)) {
                options.addAll(List.of("--tmpfs", masked.toString()));
                sealed.add(masked.toString());
            } else {
                options.addAll(List.of("--dev-bind", "/dev/null", masked.toString()));
            }
        }
        options.addAll(grants.mounts);
        sealed.forEach(target -> options.addAll(List.of("--remount-ro", target)));
        return options;
    }
}
