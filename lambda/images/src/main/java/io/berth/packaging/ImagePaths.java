package io.berth.packaging;

import io.berth.code.BadCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Follows the links of an unpacked image as its sandbox would, so that no path leaves its root. */
public final class ImagePaths {
    /** The kernel's limit for one path. */
    private static final int MAX_LINKS = 40;

    private final Path root;
    private long steps;

    public ImagePaths(final Path root) {
        this.root = root;
    }

    /**
     * Returns the host's file for a path in the image. It need not exist.
     *
     * @throws BadCode if the path is too long or its links form a loop.
     */
    public Path locate(final String path) throws IOException {
        return onHost(resolve(path));
    }

    /** Returns the path from the root that has no links. Missing names are kept. */
    String resolve(final String path) throws IOException {
        final Deque<String> remaining = new ArrayDeque<>(List.of(path.split("/")));
        String resolved = "";
        for (int links = 0; !remaining.isEmpty(); steps++) {
            final String name = remaining.remove();
            if (name.equals("..")) {
                resolved = parentOf(resolved);
            } else if (!name.isEmpty() && !name.equals(".")) {
                final String next = join(resolved, name);
                final Path file = onHost(next);
                if (!Files.isSymbolicLink(file)) {
                    resolved = next;
                } else if (++links > MAX_LINKS) {
                    throw new BadCode(
                            "the links in the image's path '%.100s' form a loop".formatted(path));
                } else {
                    final Path target = Files.readSymbolicLink(file);
                    for (int i = target.getNameCount() - 1; i >= 0; i--) {
                        remaining.addFirst(Utf8Paths.text(target.getName(i)));
                    }
                    resolved = target.isAbsolute() ? "" : resolved;
                }
            }
        }
        return resolved;
    }

    /** Returns the number of names that have been looked up. */
    long steps() {
        return steps;
    }

    /** Returns the host's file for a path whose parent is a result of {@link #resolve}. */
    Path onHost(final String resolved) {
        return resolved.isEmpty() ? root : root.resolve(Utf8Paths.of(resolved));
    }

    static String parentOf(final String path) {
        return path.substring(0, Math.max(0, path.lastIndexOf('/')));
    }

    static String nameOf(final String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    static String join(final String parent, final String name) {
        return LayerEntry.check(parent.isEmpty() ? name : parent + '/' + name);
    }
}
