package io.berth.packaging;

import io.berth.code.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;

/**
 * Combines unpacked layers into one directory of hard links, as if they were unpacked over each
 * other. Symbolic links are copied and never followed, so no layer can redirect another's files.
 */
final class LayerMerge {
    /** The most space that a name takes in a directory. */
    static final int NAME_BYTES = 264;

    private LayerMerge() {}

    /**
     * Creates the target from the sources, of which later ones override earlier ones.
     *
     * @return an upper bound for the disk space that this takes in addition to the sources.
     */
    static long merge(final List<Path> sources, final Path target) throws IOException {
        long bytes = 0;
        // One layer at a time, because the names of all layers together could fill the heap.
        for (final Path source : sources) {
            bytes += overlay(source, target);
        }
        return bytes;
    }

    private static long overlay(final Path source, final Path target) throws IOException {
        if (!isDirectory(source)) {
            FileTrees.delete(target);
            if (Files.isSymbolicLink(source)) {
                Files.createSymbolicLink(target, Files.readSymbolicLink(source));
                return ZipLayout.BLOCK;
            }
            Files.createLink(target, source);
            return NAME_BYTES;
        }
        long bytes = 0;
        if (!isDirectory(target)) {
            Files.deleteIfExists(target);
            FileTrees.createReadable(target);
            bytes += ZipLayout.BLOCK;
        }
        for (final Path child : FileTrees.list(source)) {
            bytes += overlay(child, target.resolve(child.getFileName()));
        }
        Files.setLastModifiedTime(target, Files.getLastModifiedTime(source));
        return bytes;
    }

    private static boolean isDirectory(final Path path) {
        return Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS);
    }
}
