package io.berth.ops.apps;

import io.berth.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Follows the dependencies of {@code package.json} as Node does, whichever tool installed them. */
final class NodePackages {
    static final String FILE = "package.json";

    private static final String MODULES = "node_modules";
    private static final List<String> AT_RUN_TIME =
            List.of("dependencies", "optionalDependencies", "peerDependencies");

    private NodePackages() {}

    /** Returns the paths, relative to the project, of the packages that only development needs. */
    static Set<String> onlyForDevelopment(final Path project) throws IOException {
        final Path root = project.toRealPath();
        final Set<Path> packages = needed(root, List.of("devDependencies"));
        packages.removeAll(needed(root, AT_RUN_TIME));
        // A package of a workspace is linked, and its files are also the project's own.
        return packages.stream()
                .map(path -> root.relativize(path).toString())
                .filter(path -> path.startsWith(MODULES + '/'))
                .collect(Collectors.toSet());
    }

    /** Returns the names in a field of a {@code package.json}. A malformed file has none. */
    static Stream<String> namesIn(final byte[] file, final String field) {

        return Json.objectOf(file).path(field).propertyStream().map(Map.Entry::getKey);
    }

    private static Set<Path> needed(final Path root, final List<String> fields) throws IOException {
        final Set<Path> found = new HashSet<>();
        final Set<Path> read = new HashSet<>(Set.of(root));
        final Deque<Path> open = new ArrayDeque<>(installed(root, root, fields));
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
        final Path file = dependent.resolve(FILE);
        final byte[] bytes = Files.isRegularFile(file) ? Files.readAllBytes(file) : new byte[0];
        return fields.stream()
                .flatMap(field -> namesIn(bytes, field))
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
