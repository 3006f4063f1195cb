package io.berth.build;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lays out random graphs of packages that are linked as pnpm links them. */
class PackageTreeTest {
    private static final int NAMES = 8;
    private static final int VERSIONS = 3;

    @TempDir private Path root;

    private Path packageOf(final int name, final int version) {
        return root.resolve("store/p" + name + '@' + version + "/node_modules/p" + name);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void shouldLetEachPackageFindTheVersionsThatItWasInstalledWith(final long seed)
            throws IOException {
        root = root.toRealPath();
        final Random random = new Random(seed);
        final Map<Path, Map<String, Path>> needs = new HashMap<>();
        for (int name = 0; name < NAMES; name++) {
            for (int version = 0; version < VERSIONS; version++) {
                final Path own = Files.createDirectories(packageOf(name, version));
                needs.put(own, link(own.getParent(), name + 1, random));
                final Map<String, String> listed = new HashMap<>();
                needs.get(own).keySet().forEach(one -> listed.put(one, "*"));
                Files.write(
                        own.resolve("package.json"), Json.bytes(Map.of("dependencies", listed)));
            }
        }
        final Path project = Files.createDirectories(root.resolve("app/node_modules")).getParent();
        needs.put(project, link(project.resolve("node_modules"), 0, random));

        final Map<String, Path> files =
                PackageTree.of(
                        project,
                        needs.get(project).keySet(),
                        root,
                        NpmIgnore.of(null),
                        new NodePlatform("x64"));

        final Map<String, Path> places = new HashMap<>(Map.of("", project));
        files.forEach(
                (name, file) -> places.put(name.replace("package.json", ""), file.getParent()));
        places.forEach(
                (place, installed) ->
                        needs.get(installed)
                                .forEach(
                                        (name, wanted) ->
                                                assertEquals(
                                                        wanted,
                                                        resolve(places, place, name),
                                                        place + name)));
    }

    private Map<String, Path> link(final Path modules, final int first, final Random random)
            throws IOException {
        final Map<String, Path> needed = new HashMap<>();
        for (int name = first; name < NAMES; name++) {
            if (name == 0 || random.nextBoolean()) {
                needed.put("p" + name, packageOf(name, random.nextInt(VERSIONS)));
                Files.createSymbolicLink(modules.resolve("p" + name), needed.get("p" + name));
            }
        }
        return needed;
    }

    /** Node's rule: the nearest directory above the importer that has the package. */
    private static Path resolve(
            final Map<String, Path> places, final String from, final String name) {
        final List<String> parts =
                new ArrayList<>(from.isEmpty() ? List.of() : List.of(from.split("/")));
        while (true) {
            final String up = parts.isEmpty() ? "" : String.join("/", parts) + '/';
            final Path found = places.get(up + "node_modules/" + name + '/');
            if (found != null || parts.isEmpty()) {
                return found;
            }
            parts.remove(parts.size() - 1);
        }
    }
}
