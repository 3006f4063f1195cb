package io.berth.packaging;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.berth.code.BadCode;
import io.berth.code.FileTrees;
import io.berth.storage.Sha256;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Builds the root file system of an image from its layers, by the rules of the OCI image format.
 */
final class ImageRoot {
    private static final String WHITEOUT = ".wh.";
    private static final String OPAQUE = ".wh..wh..opq";

    /** Keeps the time linear, whatever links and whiteouts an image has. */
    private static final int STEPS_PER_ENTRY = 64;

    private static final int FREE_STEPS = 100_000;

    private final ImagePaths paths;
    private final Space space;

    /** Hashes of the paths that the present layer has written, which its whiteouts leave alone. */
    private final Set<Long> written = new HashSet<>();

    private long entries;
    private long listed;
    private int directories;

    /** Accounts for disk space before it is used. */
    interface Space {
        void take(long bytes) throws IOException;
    }

    /** Creates an empty root. Nothing else may write to it. */
    ImageRoot(final Path root, final Space space) throws IOException {
        this.space = space;
        paths = new ImagePaths(root);
        FileTrees.createReadable(root);
    }

    void add(final UnpackedLayer layer) throws IOException {
        written.clear();
        space.take((long) layer.entries() * LayerMerge.NAME_BYTES);
        layer.forEach(this::apply);
    }

    /**
     * Replaces the paths that launchers mount over. A link there would be followed on the host, and
     * nothing can be created once the root is read-only.
     */
    void addMountPoints() throws IOException {
        for (final String name : List.of("proc", "sys", "dev", "tmp", ".berth")) {
            FileTrees.createReadable(cleared(name));
        }
        makeDirectory("etc");
        for (final String name : List.of("hosts", "resolv.conf", "passwd", "group")) {
            Files.createFile(cleared("etc/" + name));
        }
        // With this file, the launcher's BusyBox would load the image's libraries to look up users.
        cleared("etc/busybox.conf");
    }

    private void apply(final LayerEntry entry, final Path content) throws IOException {
        if (paths.steps() + listed > FREE_STEPS + ++entries * STEPS_PER_ENTRY) {
            throw new BadCode(
                    "the image's links or whiteouts are nested too deeply: flatten the image");
        }
        final String parent = paths.resolve(ImagePaths.parentOf(entry.name()));
        final String name = ImagePaths.nameOf(entry.name());
        if (name.equals(OPAQUE)) {
            hideChildren(parent);
        } else if (name.startsWith(WHITEOUT)) {
            final String hidden = name.substring(WHITEOUT.length());
            if (hidden.matches("\\.{0,2}")) {
                throw new BadCode(
                        "the image's whiteout '%s' names no file: build the image again"
                                .formatted(entry.name()));
            }
            hide(ImagePaths.join(parent, hidden));
        } else if (!name.isEmpty()) {
            makeParents(parent);
            String path = ImagePaths.join(parent, name);
            create(entry, path, content);
            while (!path.isEmpty() && written.add(hash(path))) {
                path = ImagePaths.parentOf(path);
            }
        }
    }

    private void create(final LayerEntry entry, final String path, final Path content)
            throws IOException {
        switch (entry.kind()) {
            case DIRECTORY -> makeDirectory(path);
            case FILE -> Files.createLink(cleared(path), content);
            case SPECIAL -> cleared(path);
            case SYMBOLIC_LINK -> {
                space.take(ZipLayout.BLOCK);
                Files.createSymbolicLink(cleared(path), destinationOf(entry.target()));
            }
            case HARD_LINK -> {
                final Path link = cleared(path);
                final String parent = paths.resolve(ImagePaths.parentOf(entry.target()));
                final Path original =
                        paths.onHost(ImagePaths.join(parent, ImagePaths.nameOf(entry.target())));
                if (!Files.isSymbolicLink(original)
                        && !Files.isRegularFile(original, NOFOLLOW_LINKS)) {
                    throw new BadCode(
                            "the image's hard link '%.100s' names no file: build the image again"
                                    .formatted(entry.name()));
                }
                Files.createLink(link, original);
            }
        }
    }

    private static Path destinationOf(final String target) {
        final String names = target.replaceAll("/+", "/").replaceAll("^/|/$", "");
        final Path start = Path.of(target.startsWith("/") ? "/" : "");
        return names.isEmpty() ? start : start.resolve(Utf8Paths.of(names));
    }

    /** Creates the directories that a layer uses without listing them. */
    private void makeParents(final String path) throws IOException {
        if (!path.isEmpty() && !isDirectory(path)) {
            makeParents(ImagePaths.parentOf(path));
            makeDirectory(path);
        }
    }

    private void makeDirectory(final String path) throws IOException {
        if (!isDirectory(path)) {
            StoredImage.checkSize(0, ++directories);
            space.take(ZipLayout.BLOCK);
            FileTrees.createReadable(cleared(path));
        }
    }

    private void hide(final String path) throws IOException {
        if (written.contains(hash(path))) {
            hideChildren(path);
        } else if (isDirectory(ImagePaths.parentOf(path))) {
            cleared(path);
        }
    }

    private void hideChildren(final String path) throws IOException {
        if (isDirectory(path)) {
            try (DirectoryStream<Path> children = Files.newDirectoryStream(paths.onHost(path))) {
                for (final Path child : children) {
                    listed++;
                    hide(ImagePaths.join(path, Utf8Paths.text(child.getFileName())));
                }
            }
        }
    }

    private boolean isDirectory(final String path) {
        return Files.isDirectory(paths.onHost(path), NOFOLLOW_LINKS);
    }

    /** Deletes what is at the path, and returns its place on the host. */
    private Path cleared(final String path) throws IOException {
        final Path file = paths.onHost(path);
        FileTrees.delete(file);
        return file;
    }

    /**
     * A million paths could fill the heap. A collision would only keep a file of the same image.
     */
    private static long hash(final String path) {
        return ByteBuffer.wrap(Sha256.bytesOf(path.getBytes(StandardCharsets.UTF_8))).getLong();
    }
}
