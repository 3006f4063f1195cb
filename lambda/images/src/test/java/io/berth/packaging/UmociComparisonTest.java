package io.berth.packaging;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Unpacks random layers with Berth and with umoci. {@code BERTH_IMAGE_SEEDS} sets their number. */
@Tag("long")
class UmociComparisonTest {
    private static final int SEEDS =
            Integer.parseInt(System.getenv().getOrDefault("BERTH_IMAGE_SEEDS", "30"));
    private static final List<String> DIRECTORIES = List.of("a", "b", "grün", "long".repeat(30));

    @TempDir private Path dir;

    @Test
    void shouldUnpackRandomLayersAsUmociDoes() throws Exception {
        Program.require("umoci");
        int compared = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            compared += compare(seed, Files.createDirectory(dir.resolve("seed-" + seed))) ? 1 : 0;
        }
        assertTrue(compared > SEEDS / 2, "umoci has accepted only " + compared + " images");
    }

    /** Returns false if umoci refuses the image, as it does for a file below a file. */
    private static boolean compare(final int seed, final Path work) throws Exception {
        final SplittableRandom random = new SplittableRandom(seed);
        final List<List<String>> entries = Stream.generate(() -> layer(random)).limit(4).toList();
        final byte[][] layers = new byte[entries.size()][];
        for (int i = 0; i < layers.length; i++) {
            layers[i] = Tars.of(entries.get(i).toArray(String[]::new));
            Files.write(work.resolve(i + ".tar"), layers[i]);
        }
        if (!run(
                work,
                "umoci init --layout oci; umoci new --image oci; for f in *.tar; do umoci raw add-layer --image oci $f; done; umoci raw unpack --rootless --image oci root")) {
            return false;
        }
        final MemoryImages nodes = new MemoryImages();
        final CodeCache cache = new CodeCache(work.resolve("code"), 0, 1 << 30, nodes);
        final String input = "seed " + seed + ": " + entries;
        final Path root =
                assertDoesNotThrow(() -> nodes.acquire(cache, "shop", nodes.upload(layers)), input)
                        .directory();
        assertEquals(describe(work.resolve("root")), describe(root), input);
        return true;
    }

    private static List<String> layer(final SplittableRandom random) {
        final List<String> entries = new ArrayList<>();
        while (entries.size() < 10) {
            final String parent = directory(random);
            final String name = DIRECTORIES.get(random.nextInt(DIRECTORIES.size()));
            final String file = "f" + random.nextInt(3);
            final String any = random.nextBoolean() ? name : file;
            final String content = (random.nextBoolean() ? " 755 " : " 644 ") + random.nextInt();
            entries.addAll(
                    switch (random.nextInt(12)) {
                        case 0, 1 -> List.of(parent + any + "/");
                        case 2, 3 -> List.of(parent + ".wh." + any);
                        case 4 -> List.of(parent + name + "/.wh..wh..opq");
                        case 5 -> List.of(parent + any + " -> /" + directory(random) + "d");
                        case 6 ->
                                List.of(
                                        parent
                                                + any
                                                + " -> "
                                                + "../".repeat(random.nextInt(4))
                                                + "d");
                        case 7 ->
                                List.of(
                                        parent + file + content,
                                        directory(random) + "h => " + parent + file);
                        default ->
                                List.of(parent + (random.nextInt(15) == 0 ? name : file) + content);
                    });
        }
        return entries;
    }

    private static String directory(final SplittableRandom random) {
        return random.ints(random.nextInt(3), 0, DIRECTORIES.size())
                .mapToObj(i -> DIRECTORIES.get(i) + "/")
                .collect(Collectors.joining());
    }

    /** Lists everything but the mount points, and names each file's first hard link. */
    private static List<String> describe(final Path root) throws IOException {
        final List<String> lines = new ArrayList<>();
        final Map<Object, String> firstNames = new HashMap<>();
        try (Stream<Path> all = Files.walk(root)) {
            for (final Path file : all.sorted().toList()) {
                final String name = Utf8Paths.text(root.relativize(file));
                final PosixFileAttributes about =
                        Files.readAttributes(file, PosixFileAttributes.class, NOFOLLOW_LINKS);
                if (about.isRegularFile()) {
                    lines.add(
                            "%s %s %s %s %s"
                                    .formatted(
                                            name,
                                            Files.readString(file),
                                            PosixFilePermissions.toString(about.permissions()),
                                            about.lastModifiedTime(),
                                            firstNames.computeIfAbsent(
                                                    about.fileKey(), key -> name)));
                } else {
                    lines.add(
                            name
                                    + (about.isDirectory()
                                            ? "/"
                                            : " -> " + Files.readSymbolicLink(file)));
                }
            }
        }
        lines.removeIf(line -> line.matches("(proc|sys|dev|tmp|etc|\\.berth)/.*"));
        return lines;
    }

    private static boolean run(final Path directory, final String script) throws Exception {
        return Program.of("sh -ec", script).in(directory).run().code() == 0;
    }
}
