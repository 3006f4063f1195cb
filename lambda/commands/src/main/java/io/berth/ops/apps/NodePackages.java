package io.berth.ops.apps;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.code.FileTrees;
import io.berth.json.Json;
import io.berth.packaging.Utf8Paths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Follows the dependencies of {@code package.json} as Node does, whichever tool installed them. */
final class NodePackages {
    private static final String FILE = "package.json";

    private static final String MODULES = "node_modules";
    private static final List<String> AT_RUN_TIME =
            List.of("dependencies", "optionalDependencies", "peerDependencies");

    private NodePackages() {}

    /**
     * Returns the relative paths of the packages and commands that only development needs, for
     * every npm project in a service.
     */
    static Set<String> onlyForDevelopment(final Path service) throws IOException {
        final Path root = service.toRealPath();
        final boolean hasWorkspaces = manifestOf(root).has("workspaces");
        final Set<Path> packages = new HashSet<>();
        final Set<Path> kept = new HashSet<>();
        final List<Path> unlisted = new ArrayList<>();
        final FileSearch search =
                new FileSearch(
                        root,
                        List.of("**/" + MODULES),
                        name -> Files.isReadable(root.resolve(Utf8Paths.of(name))));
        for (final Path file : search.find("**/" + FILE).values()) {
            final Path project = file.getParent().toRealPath();
            final Path top = hasWorkspaces ? root : project;
            final List<Path> tools = installed(top, project, List.of("devDependencies"));
            packages.addAll(needed(top, tools));
            unlisted.addAll(packagesIn(project.resolve(MODULES)));
            // For npm, a package in both lists is a development dependency.
            kept.addAll(
                    needed(
                            top,
                            installed(top, project, AT_RUN_TIME).stream()
                                    .filter(one -> !tools.contains(one))
                                    .toList()));
        }
        // A package that nothing lists is packed, and so is what it needs.
        unlisted.removeIf(one -> packages.contains(one) || kept.contains(one));
        kept.addAll(needed(root, unlisted));
        packages.removeAll(kept);
        for (final Path one : List.copyOf(packages)) {
            packages.addAll(commandsOf(one));
        }
        // A package of a workspace is linked, and its files are also the project's own.
        return packages.stream()
                .filter(path -> path.startsWith(root))
                .map(path -> Utf8Paths.text(root.relativize(path)))
                .filter(path -> path.contains(MODULES + '/'))
                .collect(Collectors.toSet());
    }

    private static List<Path> packagesIn(final Path modules) throws IOException {
        final List<Path> packages = new ArrayList<>();
        for (final Path entry : FileTrees.list(modules)) {
            packages.addAll(
                    entry.getFileName().toString().startsWith("@")
                            ? FileTrees.list(entry)
                            : List.of(entry));
        }
        return packages.stream().filter(Files::isDirectory).toList();
    }

    /** The framework looks next to a package, so it keeps the commands of one with a scope. */
    private static List<Path> commandsOf(final Path directory) throws IOException {
        final JsonNode bin = manifestOf(directory).path("bin");
        final Stream<String> names =
                bin.isTextual()
                        ? Stream.of(directory.getFileName().toString())
                        : bin.propertyStream().map(Map.Entry::getKey);
        return names.filter(name -> name.matches("\\w[\\w.-]*"))
                .map(directory.resolveSibling(".bin")::resolve)
                .toList();
    }

    private static JsonNode manifestOf(final Path directory) throws IOException {
        final Path file = directory.resolve(FILE);
        return Json.objectOf(Files.isRegularFile(file) ? Files.readAllBytes(file) : new byte[0]);
    }

    private static Set<Path> needed(final Path root, final List<Path> direct) throws IOException {
        final Set<Path> found = new HashSet<>();
        final Set<Path> read = new HashSet<>(Set.of(root));
        final Deque<Path> open = new ArrayDeque<>(direct);
        while (!open.isEmpty()) {
            final Path path = open.pop();
            final Path real = path.toRealPath();
            found.addAll(List.of(path, real));
            if (real.startsWith(root) && read.add(real)) {
                open.addAll(installed(root, real, AT_RUN_TIME));
            }
        }
        return found;
    }

    private static List<Path> installed(
            final Path root, final Path dependent, final List<String> fields) throws IOException {
        final JsonNode manifest = manifestOf(dependent);
        return fields.stream()
                .flatMap(field -> manifest.path(field).propertyStream())
                .map(Map.Entry::getKey)
                .filter(name -> name.matches("(@[\\w.-]+/)?\\w[\\w.-]*"))
                .flatMap(
                        name ->
                                Stream.iterate(
                                                dependent,
                                                up -> up != null && up.startsWith(root),
                                                Path::getParent)
                                        .map(up -> up.resolve(MODULES).resolve(name))
                                        .filter(Files::isDirectory)
                                        .limit(1))
                .toList();
    }
}
