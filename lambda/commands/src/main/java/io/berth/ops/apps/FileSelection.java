package io.berth.ops.apps;

import io.berth.packaging.SourceTree;
import io.berth.packaging.Utf8Paths;
import io.berth.templates.CodeSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Selects the files that the Serverless Framework packs, in its two steps. First, each including
 * pattern finds files, except where a later pattern excludes them. Then the last matching rule
 * decides on each file, with {@code exclude} first and the development dependencies last.
 */
final class FileSelection {
    private final Path root;
    private final Set<String> development;

    /** The last rule comes first. */
    private final List<Rule> rules = new ArrayList<>();

    private final SortedMap<String, Path> files = new TreeMap<>();

    private record Rule(Glob glob, boolean includes) {}

    private FileSelection(
            final Path root, final Set<String> development, final CodeSpec.Rules written) {
        this.root = root;
        this.development = development;
        written.excludes().forEach(pattern -> addRule(pattern, false));
        written.patterns().forEach(pattern -> addRule(pattern, true));
    }

    /** Creates a selection that only judges names. */
    FileSelection(final CodeSpec.Rules written) {
        this(null, Set.of(), written);
    }

    private static FileSelection in(final Path directory, final CodeSpec.Rules written)
            throws IOException {
        final FileSelection selection =
                new FileSelection(
                        directory.toRealPath(),
                        written.npmRoot() == null
                                ? Set.of()
                                : NodePackages.onlyForDevelopment(written.npmRoot()),
                        written);
        selection.search(written.patterns()).forEach(selection::offer);
        return selection;
    }

    /** Returns the selected files by their names in the zip. */
    static Map<String, Path> filesOf(final Path directory, final CodeSpec.Rules written)
            throws IOException {
        return in(directory, written).files;
    }

    static SourceTree of(final Path directory, final CodeSpec.Rules written) throws IOException {
        final FileSelection selection = in(directory, written);
        final Set<String> links = selection.linksToPackages();
        links.forEach(
                link -> {
                    selection.files.remove(link);
                    selection.below(link).clear();
                });
        return new SourceTree(selection.root, selection.files, links);
    }

    private void addRule(final String pattern, final boolean includes) {
        final boolean isReversed = pattern.startsWith("!");
        rules.add(
                0,
                new Rule(new Glob(pattern.substring(isReversed ? 1 : 0)), includes != isReversed));
    }

    private SortedMap<String, Path> search(final List<String> written) throws IOException {
        final List<String> patterns =
                Stream.concat(Stream.of("**"), written.stream()).distinct().toList();
        final SortedMap<String, Path> found = new TreeMap<>();
        final List<String> ignored = new ArrayList<>();
        for (int i = patterns.size() - 1; i >= 0; i--) {
            final String pattern = patterns.get(i);
            if (pattern.startsWith("!")) {
                ignored.add(pattern.substring(1));
            } else {
                found.putAll(
                        new FileSearch(root, ignored, name -> !development.contains(name))
                                .find(pattern));
            }
        }
        return found;
    }

    boolean keeps(final String name) {
        return rules.stream()
                .filter(rule -> rule.glob.matches(name))
                .map(Rule::includes)
                .findFirst()
                .orElse(true);
    }

    /** Of two files with one name in the zip, the service's own wins. */
    private void offer(final String name, final Path file) {
        if (pathsTo(name).noneMatch(development::contains) && keeps(name)) {
            final String inZip =
                    name.contains("./") || name.startsWith("/")
                            ? Utf8Paths.text(Utf8Paths.of(name.replaceFirst("^/+", "")).normalize())
                                    .replaceFirst("^(\\.\\./)+", "")
                            : name;
            files.merge(inZip, file, (first, second) -> first.startsWith(root) ? first : second);
        }
    }

    /** Returns the directories above a file, from the top, and then the file. */
    private static Stream<String> pathsTo(final String name) {
        return IntStream.rangeClosed(1, name.length())
                .filter(end -> end == name.length() || name.charAt(end) == '/')
                .mapToObj(end -> name.substring(0, end));
    }

    /**
     * Returns the links into {@code node_modules} that show the same files as a copy would. They
     * stay links, because a copy of a package that pnpm installed cannot find its dependencies.
     */
    private Set<String> linksToPackages() throws IOException {
        final Set<String> links = new HashSet<>();
        for (final String name :
                files.keySet().stream().flatMap(FileSelection::pathsTo).distinct().toList()) {
            final Path path = root.resolve(Utf8Paths.of(name));
            if (Files.isSymbolicLink(path)
                    && Files.exists(path)
                    && path.getParent().toRealPath().equals(path.getParent())) {
                final String target = Utf8Paths.text(root.relativize(path.toRealPath()));
                if (target.contains("node_modules/")
                        && files.containsKey(name) == files.containsKey(target)
                        && namesBelow(name).equals(namesBelow(target))) {
                    links.add(name);
                }
            }
        }
        return links;
    }

    private SortedMap<String, Path> below(final String directory) {
        return files.subMap(directory + '/', directory + (char) ('/' + 1));
    }

    private List<String> namesBelow(final String directory) {
        return below(directory).keySet().stream()
                .map(name -> name.substring(directory.length()))
                .toList();
    }
}
