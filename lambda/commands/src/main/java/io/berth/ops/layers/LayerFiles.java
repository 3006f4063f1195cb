package io.berth.ops.layers;

import io.berth.code.BadCode;
import io.berth.code.FileTrees;
import io.berth.errors.Errors;
import io.berth.errors.UserError;
import io.berth.ops.code.LocalCode;
import io.berth.packaging.Archive;
import io.berth.text.PlainText;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** A local directory or zip as the archive of a layer, which is valid until closed. */
public final class LayerFiles implements AutoCloseable {
    private static final Pattern SEARCHED =
            Pattern.compile(
                    "(python|nodejs/(node\\d+/)?node_modules|java/lib|ruby|bin|lib|extensions)/.+|bootstrap");

    private Path scratch;
    private final Archive archive;

    /**
     * @throws UserError if the path is not usable as a layer.
     */
    LayerFiles(final Path path, final Consumer<String> notes) {
        try {
            archive = Files.isDirectory(path) ? pack(path, notes) : Archive.of(path);
        } catch (final IOException | BadCode ex) {
            close();
            final Object file = ex instanceof FileSystemException known ? known.getFile() : path;
            throw new UserError(PlainText.printable(file + ": " + Errors.reason(ex)), ex);
        }
    }

    private Archive pack(final Path directory, final Consumer<String> notes) throws IOException {
        if (Files.exists(directory.resolve("python/pyvenv.cfg"))) {
            throw new BadCode(
                    "python is a virtual environment, which works only on this machine: fill the directory with 'pip install --target python'");
        }
        scratch = Files.createTempDirectory("berth-layer");
        final Path zip = scratch.resolve("layer.zip");
        // Clean up after Ctrl-C. The JVM deletes these in reverse order.
        scratch.toFile().deleteOnExit();
        zip.toFile().deleteOnExit();
        return LocalCode.pack(directory, zip, notes);
    }

    Archive archive() {
        return archive;
    }

    /** Returns a warning for the common mistake of packing one directory too many or too few. */
    public static Optional<String> warning(final Archive archive) {
        if (archive.names().stream().anyMatch(SEARCHED.asMatchPredicate())) {
            return Optional.empty();
        }
        return Optional.of(
                PlainText.printable(
                        ("no runtime searches this layer, whose files appear as /opt/%s and so on: libraries belong in"
                                        + " python/, nodejs/node_modules/, java/lib/, ruby/ or lib/, and programs in bin/ or extensions/")
                                .formatted(archive.names().get(0))));
    }

    @Override
    public void close() {
        FileTrees.discard(scratch);
    }
}
