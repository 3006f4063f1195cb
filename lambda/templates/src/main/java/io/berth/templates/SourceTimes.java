package io.berth.templates;

import io.berth.packaging.SourceTree;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Tells whether the sources may have changed since another tool has built them. Only the time of a
 * directory shows a deleted or renamed file, and only a file's change time shows one that was
 * copied with its old modification time.
 */
public final class SourceTimes {
    private static final Set<String> GENERATED =
            Set.of(".aws-sam", ".serverless", ".gradle", "node_modules", "__pycache__");

    /** Moving a result into place can stamp its directory a few clock ticks later than the file. */
    private static final Duration RENAME_TIME = Duration.ofMillis(50);

    private SourceTimes() {}

    /** Returns whether a file in {@code sources} has changed since {@code result} was written. */
    public static boolean isOutdated(final Path result, final Path sources) {
        // A function may read any other file, and sam deploy writes its settings later.
        return isOutdated(
                result,
                sources,
                file -> !file.toString().matches("(?s).*/(README[^/]*|samconfig\\.toml)"));
    }

    /** Looks only at the files and directories that {@code isSource} accepts. */
    public static boolean isOutdated(
            final Path result, final Path sources, final Predicate<Path> isSource) {
        try {
            final Search search = new Search(result, sources.toRealPath(), isSource);
            Files.walkFileTree(
                    search.top, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, search);
            return search.hasFound;
        } catch (final IOException unknown) {
            return false;
        }
    }

    /** Returns whether a directory holds what Maven, Gradle or a deployment tool has written. */
    public static boolean isGenerated(final Path directory) {
        final String name = String.valueOf(directory.getFileName());
        return GENERATED.contains(name)
                || name.equals("target") && Files.exists(directory.resolveSibling("pom.xml"))
                || name.equals("build")
                        && (Files.exists(directory.resolveSibling("build.gradle"))
                                || Files.exists(directory.resolveSibling("build.gradle.kts")));
    }

    private static Instant changeTimeOf(final Path file) throws IOException {
        return ((FileTime) Files.getAttribute(file, "unix:ctime")).toInstant();
    }

    private static final class Search extends SimpleFileVisitor<Path> {
        private final FileTime modified;
        private final Instant built;
        private final Path place;
        private final Path top;
        private final Predicate<Path> isSource;
        private boolean hasFound;

        Search(final Path result, final Path top, final Predicate<Path> isSource)
                throws IOException {
            modified = Files.getLastModifiedTime(result);
            final Instant changed = changeTimeOf(result);
            built = changed.isAfter(modified.toInstant()) ? changed : modified.toInstant();
            place = result.toRealPath().getParent();
            this.top = top;
            this.isSource = isSource;
        }

        @Override
        public FileVisitResult preVisitDirectory(
                final Path directory, final BasicFileAttributes attributes) throws IOException {
            if (!directory.equals(top)
                    && (isGenerated(directory) || SourceTree.isLeftOut(directory))) {
                return FileVisitResult.SKIP_SUBTREE;
            }
            final Instant limit = directory.equals(place) ? built.plus(RENAME_TIME) : built;
            hasFound =
                    attributes.lastModifiedTime().toInstant().isAfter(limit)
                            && isSource.test(directory);
            return hasFound ? FileVisitResult.TERMINATE : FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFile(final Path file, final BasicFileAttributes attributes)
                throws IOException {
            hasFound =
                    attributes.isRegularFile()
                            && isSource.test(file)
                            && !SourceTree.isLeftOut(file)
                            && (attributes.lastModifiedTime().compareTo(modified) > 0
                                    || changeTimeOf(file).isAfter(built));
            return hasFound ? FileVisitResult.TERMINATE : FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFileFailed(final Path file, final IOException failure) {
            return FileVisitResult.CONTINUE;
        }
    }
}
