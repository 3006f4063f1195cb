package io.berth.build;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Lays out the packages that code needs at run time as a plain {@code node_modules}, in which each
 * finds the versions that it found as installed. That leaves out development dependencies, and
 * replaces the links of pnpm and of workspaces, which may lead anywhere.
 */
final class PackageTree {
    private static final String MODULES = NodeProject.MODULES + '/';
    static final String COMMANDS = MODULES + ".bin/";
    private static final int MAX_DEPTH = 30;

    /** The installed directory of each package, by its place such as {@code node_modules/a/}. */
    private final Map<String, Path> placed = new HashMap<>();

    private final Deque<String> open = new ArrayDeque<>();
    private final Path boundary;
    private final NpmIgnore ignored;
    private final NodePlatform platform;

    private PackageTree(final Path boundary, final NpmIgnore ignored, final NodePlatform platform) {
        this.platform = platform;
        this.ignored = ignored;
        this.boundary = boundary;
    }

    /**
     * Returns the files of the named packages and of all that they need on the platform.
     *
     * @param boundary the directory above which no package is looked for.
     */
    static Map<String, Path> of(
            final Path project,
            final Collection<String> names,
            final Path boundary,
            final NpmIgnore ignored,
            final NodePlatform platform)
            throws IOException {
        final PackageTree tree = new PackageTree(boundary, ignored, platform);
        tree.place("", project, names);
        while (!tree.open.isEmpty()) {
            final String place = tree.open.remove();
            final Path installed = tree.placed.get(place);
            tree.place(place, installed, neededBy(SourceIndex.readManifest(installed)));
        }
        return tree.files();
    }

    /** An optional peer is left out, since it is often a tool such as TypeScript. */
    static List<String> neededBy(final JsonNode manifest) {
        return Stream.of("dependencies", "optionalDependencies", "peerDependencies")
                .flatMap(
                        field ->
                                NodeProject.namesIn(manifest, field).stream()
                                        .filter(
                                                name ->
                                                        !field.startsWith("peer")
                                                                || !isOptionalPeer(manifest, name)))
                .toList();
    }

    private static boolean isOptionalPeer(final JsonNode manifest, final String name) {
        return manifest.path("peerDependenciesMeta").path(name).path("optional").asBoolean();
    }

    private void place(final String dependent, final Path installed, final Collection<String> names)
            throws IOException {
        if (dependent.split(MODULES).length > MAX_DEPTH) {
            throw new BuildFailure(
                    "the versions of %s and its dependencies conflict in a cycle: bundle the code with esbuild"
                            .formatted(installed.getFileName()));
        }
        for (final String name : names) {
            final Optional<Path> wanted = resolve(installed, name);
            final Path visible = visibleFrom(dependent, name);
            if (wanted.isEmpty()
                    || wanted.get().equals(visible)
                    || !platform.suits(SourceIndex.readManifest(wanted.get()))) {
                continue;
            }
            final String place = (visible == null ? "" : dependent) + MODULES + name + '/';
            placed.put(place, wanted.get());
            open.add(place);
        }
    }

    private Path visibleFrom(final String dependent, final String name) {
        for (String up = dependent; ; up = up.substring(0, up.lastIndexOf(MODULES))) {
            final Path found = placed.get(up + MODULES + name + '/');
            if (found != null || up.isEmpty()) {
                return found;
            }
        }
    }

    private Optional<Path> resolve(final Path from, final String name) throws IOException {
        for (Path up = from; up != null && up.startsWith(boundary); up = up.getParent()) {
            final Path candidate = up.resolve(MODULES).resolve(name);
            if (Files.isDirectory(candidate)) {
                return Optional.of(candidate.toRealPath());
            }
        }
        return Optional.empty();
    }

    private Map<String, Path> files() throws IOException {
        final Map<String, Path> files = new HashMap<>();
        for (final Map.Entry<String, Path> one : new TreeMap<>(placed).entrySet()) {
            final Path installed = one.getValue();
            add(files, one.getKey(), installed);
            if (one.getKey().lastIndexOf(MODULES) == 0) {
                addCommands(files, one.getKey(), SourceIndex.readManifest(installed));
            }
            // A package may generate code into a hidden neighbour, as .prisma is for @prisma.
            final String scope = installed.getParent().getFileName().toString();
            if (scope.startsWith("@")) {
                final String hidden = '.' + scope.substring(1);
                add(files, MODULES + hidden + '/', installed.getParent().resolveSibling(hidden));
            }
        }
        return files;
    }

    private static void addCommands(
            final Map<String, Path> files, final String place, final JsonNode manifest) {
        final JsonNode listed = manifest.path("bin");
        final Set<Map.Entry<String, JsonNode>> commands =
                listed.isTextual()
                        ? Set.of(Map.entry(manifest.path("name").asText(), listed))
                        : listed.properties();
        for (final Map.Entry<String, JsonNode> command : commands) {
            final String name = command.getKey().replaceFirst(".*/", "");
            final Path file =
                    files.get(place + command.getValue().asText().replaceFirst("^\\./", ""));
            if (file != null && name.matches("\\w[\\w.-]*")) {
                files.putIfAbsent(COMMANDS + name, file);
            }
        }
    }

    private void add(final Map<String, Path> files, final String place, final Path directory)
            throws IOException {
        final Path nested = directory.resolve(MODULES);
        final boolean isLinked = !boundary.relativize(directory).toString().contains(MODULES);
        final Map<String, Path> found = FileListing.of(directory, nested::equals);
        found.keySet().removeIf(ignored.ofPackage(directory, isLinked)::excludes);
        found.forEach((name, file) -> files.put(place + name, file));
        if (files.size() > FileListing.MAX_FILES) {
            throw new BuildFailure(
                    "its packages have more than %d files: bundle the code with esbuild"
                            .formatted(FileListing.MAX_FILES));
        }
    }
}
