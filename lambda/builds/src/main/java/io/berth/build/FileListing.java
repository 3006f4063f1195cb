package io.berth.build;

import io.berth.code.FileTrees;
import io.berth.packaging.SourceTree;
import io.berth.packaging.Utf8Paths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Lists the files below a directory, through links, without those that are never code. */
final class FileListing {
    static final int MAX_FILES = 200_000;

    private final SortedMap<String, Path> files = new TreeMap<>();
    private final Set<Path> ancestors = new HashSet<>();
    private final Predicate<Path> isSkipped;
    private final Path top;
    private int entries;

    private FileListing(final Path top, final Predicate<Path> isSkipped) {
        this.top = top;
        this.isSkipped = isSkipped;
    }

    /** Returns the files by their relative names, or none if the directory does not exist. */
    static SortedMap<String, Path> of(final Path directory, final Predicate<Path> isSkipped)
            throws IOException {
        final FileListing listing = new FileListing(directory, isSkipped);
        if (Files.isDirectory(directory)) {
            listing.walk(directory, "");
        }
        return listing.files;
    }

    private void walk(final Path directory, final String prefix) throws IOException {
        final Path real = directory.toRealPath();
        if (!ancestors.add(real)) {
            return;
        }
        for (final Path child : FileTrees.list(directory)) {
            if (++entries > MAX_FILES) {
                throw new BuildFailure(
                        "%s has more than %d files: move the code into a directory of its own"
                                .formatted(top, MAX_FILES));
            }
            if (SourceTree.isLeftOut(child)) {
                continue;
            }
            final String name = prefix + Utf8Paths.text(child.getFileName());
            if (Files.isRegularFile(child)) {
                files.put(name, child);
            } else if (Files.isDirectory(child) && !isSkipped.test(child)) {
                walk(child, name + '/');
            }
        }
        ancestors.remove(real);
    }
}
