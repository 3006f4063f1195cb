package io.berth.code;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Combines unpacked layers into one directory of hard links, as if they were unpacked over each
 * other. Symbolic links are copied and never followed, so no layer can redirect another's files.
 */
final class LayerMerge {
    /** The most space that a name takes in a directory. */
    private static final int NAME_BYTES = 264;

    private LayerMerge() {}

    /**
     * Creates the target from the sources, of which later ones override earlier ones.
     *
     * @return an upper bound for the disk space that this takes in addition to the sources.
     */
    static long merge(final List<Path> sources, final Path target) throws IOException {
        final Path last = sources.get(sources.size() - 1);
        if (Files.isSymbolicLink(last)) {
            Files.createSymbolicLink(target, Files.readSymbolicLink(last));
            return ZipLayout.BLOCK;
        }
        if (!isDirectory(last)) {
            Files.createLink(target, last);
            return NAME_BYTES;
        }
        final Map<Path, List<Path>> children = new HashMap<>();
        for (final Path source : sources) {
            if (isDirectory(source)) {
                for (final Path child : FileTrees.list(source)) {
                    children.computeIfAbsent(child.getFileName(), name -> new ArrayList<>())
                            .add(child);
                }
            } else {
                children.clear();
            }
        }
        FileTrees.createReadable(target);
        long bytes = ZipLayout.BLOCK;
        for (final Map.Entry<Path, List<Path>> child : children.entrySet()) {
            bytes += merge(child.getValue(), target.resolve(child.getKey()));
        }
        Files.setLastModifiedTime(target, Files.getLastModifiedTime(last));
        return bytes;
    }

    private static boolean isDirectory(final Path path) {
        return Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS);
    }
}
