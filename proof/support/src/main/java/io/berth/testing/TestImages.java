package io.berth.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Builds small images from this host's Python and shell. Like AWS's base images, they have their
 * code in {@code /var/task} and take the handler from {@code CMD}. Each is a new OCI layout with
 * the tag {@code latest}.
 */
public final class TestImages {
    private static final String PYTHON = "/usr/bin/python3";
    private static final String CLIENT = "var/runtime/image_client.py";

    private TestImages() {}

    public static boolean isInstalled() {
        return Program.isInstalled(PYTHON, "umoci", "tar", "ldd");
    }

    /**
     * Builds the base image. Its layers are the same each time; image_files.py lists its modules.
     */
    public static Path pythonBase(final Path directory) throws IOException {
        final Path work =
                Files.createTempDirectory(Files.createDirectories(directory), "image")
                        .toAbsolutePath();
        Program.of("umoci init --layout layout").in(work).ok();
        Program.of("umoci new --image layout").in(work).ok();
        Files.writeString(
                work.resolve("files"),
                Program.of(PYTHON + " -I -S -c", resource("image_files.py")).in(work).ok());
        final Path layout = work.resolve("layout");
        addTar(layout, "--dereference", "-C", "/", "-T", work.resolve("files"));
        addLayer(layout, "", Map.of(CLIENT, resource("image_client.py"), "var/task/.keep", ""));
        Program.of(
                        "umoci config --image layout --config.workingdir /var/task --config.env LAMBDA_TASK_ROOT=/var/task --config.env PATH=/usr/bin:/bin",
                        "--config.entrypoint=" + PYTHON,
                        "--config.entrypoint=/" + CLIENT)
                .in(work)
                .ok();
        return layout;
    }

    /** Builds the base image with one more layer, which has these files in {@code /var/task}. */
    public static Path python(
            final Path directory, final Map<String, String> files, final String handler)
            throws IOException {
        final Path layout = pythonBase(directory);
        addLayer(layout, "var/task", files);
        Program.of("umoci config --image . --config.cmd", handler).in(layout).ok();
        return layout;
    }

    /** Adds a layer with these files, below a directory that is relative to the image's root. */
    public static void addLayer(
            final Path layout, final String under, final Map<String, String> files)
            throws IOException {
        final Path root = Files.createTempDirectory(layout.getParent(), "layer");
        for (final Map.Entry<String, String> file : files.entrySet()) {
            final Path path = root.resolve(under).resolve(file.getKey());
            Files.createDirectories(path.getParent());
            Files.writeString(path, file.getValue());
        }
        addTar(layout, "--mtime=@0", "--mode=755", "-C", root, ".");
    }

    private static void addTar(final Path layout, final Object... arguments) throws IOException {
        Program.of("tar -cf ../layer.tar --sort=name --owner=0 --group=0", arguments)
                .in(layout)
                .ok();
        Program.of("umoci raw add-layer --image . ../layer.tar").in(layout).ok();
    }

    private static String resource(final String name) throws IOException {
        try (InputStream in = TestImages.class.getResourceAsStream(name)) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }
}
