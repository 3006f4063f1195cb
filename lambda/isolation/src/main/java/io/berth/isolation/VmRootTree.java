package io.berth.isolation;

import io.berth.kernel.KernelFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Copies the files of a {@link MicroVmGuest}'s root from the host. */
final class VmRootTree {
    private static final List<String> MERGED = List.of("/bin", "/sbin", "/lib", "/lib64");
    private static final Pattern WANTED =
            Pattern.compile("/usr/(?!(local|include|src|share/(doc|info|locale|man))(/|$)).*");

    private VmRootTree() {}

    /** Returns whether the path leads into /usr through a link in the root directory. */
    static boolean isMerged(final Path path) {
        return MERGED.stream().anyMatch(path::startsWith);
    }

    /** Copies what any sandbox may read of these files and of /etc, and returns the paths. */
    static List<String> copy(final List<String> ofPackages, final Path tree) throws IOException {
        if (!Files.isSymbolicLink(Path.of("/lib"))) {
            throw new IOException("/lib is not a link into /usr: install the package usrmerge");
        }
        VmDrives.permit(Files.createDirectory(tree), "rwxr-xr-x");
        final List<String> copied = new ArrayList<>();
        for (final Path path : select(ofPackages)) {
            final Path copy = Path.of(tree + path.toString());
            if (Files.isDirectory(copy.getParent(), LinkOption.NOFOLLOW_LINKS)
                    && VmDrives.isPublic(path)) {
                Files.copy(
                        path, copy, LinkOption.NOFOLLOW_LINKS, StandardCopyOption.COPY_ATTRIBUTES);
                copied.add(path.toString());
            }
        }
        return copied;
    }

    private static Set<Path> select(final List<String> ofPackages) throws IOException {
        final Set<Path> paths = new TreeSet<>();
        MERGED.forEach(link -> paths.add(Path.of(link)));
        for (final String name : new HashSet<>(ofPackages)) {
            // Unlike Path, File accepts a name that the JVM's locale cannot encode.
            if (new File(name).exists() && !name.equals("/.")) {
                final Path listed = Path.of(name);
                final Path path = listed.getParent().toRealPath().resolve(listed.getFileName());
                if (WANTED.matcher(path.toString()).matches()) {
                    paths.add(path);
                    // Bytecode is compiled during the installation, so no package lists it.
                    if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
                        paths.addAll(KernelFiles.list(path.resolve("__pycache__")));
                    }
                }
            }
        }
        // Nor does a package list alternatives, such as awk.
        for (final Path program : KernelFiles.list(Path.of("/usr/bin"))) {
            if (Files.exists(program) && paths.contains(program.toRealPath())) {
                paths.add(program);
            }
        }
        GuestFiles.publicConfiguration().forEach(path -> addTree(path, paths));
        for (final Path path : List.copyOf(paths)) {
            Stream.iterate(path, above -> above.getParent() != null, Path::getParent)
                    .forEach(paths::add);
        }
        return paths;
    }

    private static void addTree(final Path path, final Set<Path> paths) {
        if (Files.exists(path)) {
            paths.add(path);
        }
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            KernelFiles.list(path).forEach(child -> addTree(child, paths));
        }
    }
}
