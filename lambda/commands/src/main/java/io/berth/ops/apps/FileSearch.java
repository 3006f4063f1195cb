package io.berth.ops.apps;

import io.berth.code.BadCode;
import io.berth.packaging.SourceTree;
import io.berth.packaging.Utf8Paths;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Finds the files that one pattern matches, and follows links, as fast-glob 3 does for the
 * framework.
 */
final class FileSearch {
    /** The output of other deployment tools, which holds copies of the code. */
    static final Set<String> TOOL_OUTPUT = Set.of(".aws-sam", ".serverless");

    private static final int MAX_ENTRIES = 2_000_000;
    private static final Pattern WILDCARD = Pattern.compile("[*?\\\\]|\\[.*]|[!+@]\\(|\\(.*\\|");

    private final Path root;
    private final List<Glob> ignoredFiles = new ArrayList<>();
    private final List<Glob> ignoredDirectories = new ArrayList<>();
    private final Predicate<String> isNeeded;
    private final Set<Path> ancestors = new HashSet<>();
    private int entries;

    /** A pattern without braces, and the most parts that a path can have to match it. */
    private record Wanted(Glob glob, int depth, Map<String, Path> found) {}

    /**
     * @param ignored patterns of files to skip. One that ends in a plain name skips directories
     *     too.
     * @param isNeeded whether the caller may use anything in a directory.
     */
    FileSearch(final Path root, final List<String> ignored, final Predicate<String> isNeeded) {
        this.root = root;
        this.isNeeded = isNeeded;
        for (final String pattern :
                ignored.stream().flatMap(one -> alternativesOf(one).stream()).toList()) {
            final Glob glob = new Glob(pattern, true);
            final String last = pattern.substring(pattern.lastIndexOf('/') + 1);
            ignoredFiles.add(glob);
            if (last.equals("**") || !WILDCARD.matcher(last).find()) {
                ignoredDirectories.add(glob);
            }
        }
    }

    private static List<String> alternativesOf(final String pattern) {
        return Braces.expand(pattern.replaceAll("//+", "/"));
    }

    /**
     * Returns files by their paths, which start as the pattern does, for example with {@code ../}.
     */
    Map<String, Path> find(final String written) throws IOException {
        final Map<String, Path> found = new HashMap<>();
        for (final String pattern : alternativesOf(written)) {
            final int depth =
                    pattern.matches("(?s).*(\\*\\*|\\([^)]*/).*")
                            ? Integer.MAX_VALUE
                            : depthOf(pattern);
            final Wanted wanted = new Wanted(new Glob(pattern, true), depth, found);
            if (WILDCARD.matcher(pattern).find()) {
                // The framework takes a ? in the leading directories literally.
                final String plain =
                        pattern.substring(
                                0,
                                WILDCARD.split(pattern.replaceAll("\\?(?!\\()", "_"), 2)[0]
                                        .length());
                final String base = plain.substring(0, plain.lastIndexOf('/') + 1);
                walk(pathOf(base), base.equals("./") ? "" : base, wanted);
            } else {
                offer(pathOf(pattern), pattern, wanted);
            }
        }
        return found;
    }

    private Path pathOf(final String name) {
        if (name.contains("\0")) {
            throw new BadCode("the pattern '" + name + "' has the character NUL: remove it");
        }
        final Path start = name.startsWith("/") ? root.getRoot() : root;
        final String rest = name.replaceFirst("^/+", "");
        return rest.isEmpty() ? start : start.resolve(Utf8Paths.of(rest)).normalize();
    }

    private void walk(final Path directory, final String prefix, final Wanted wanted)
            throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        final Path real = directory.toRealPath();
        if (!ancestors.add(real)) {
            return;
        }
        try (DirectoryStream<Path> children = Files.newDirectoryStream(directory)) {
            for (final Path child : children) {
                if (++entries > MAX_ENTRIES) {
                    throw new BadCode(
                            "a pattern searches more than "
                                    + MAX_ENTRIES
                                    + " files: exclude directories that the code does not need");
                }
                final String own = Utf8Paths.text(child.getFileName());
                final String name = prefix + own;
                if (TOOL_OUTPUT.contains(own) || SourceTree.isLeftOut(child)) {
                    continue;
                }
                if (!Files.isDirectory(child)) {
                    offer(child, name, wanted);
                } else if (depthOf(name) < wanted.depth
                        && isNeeded.test(name)
                        && !anyMatches(ignoredDirectories, name)) {
                    walk(child, name + '/', wanted);
                }
            }
        }
        ancestors.remove(real);
    }

    private void offer(final Path file, final String name, final Wanted wanted) {
        if (anyMatches(List.of(wanted.glob), name)
                && !anyMatches(ignoredFiles, name)
                && Files.isRegularFile(file)) {
            wanted.found.put(name, file);
        }
    }

    private static boolean anyMatches(final List<Glob> globs, final String name) {
        final String plain = name.startsWith("./") ? name.substring(2) : name;
        return globs.stream().anyMatch(glob -> glob.matches(plain));
    }

    private static int depthOf(final String name) {
        return name.split("/").length;
    }
}
