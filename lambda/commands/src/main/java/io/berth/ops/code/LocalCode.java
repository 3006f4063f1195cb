package io.berth.ops.code;

import io.berth.build.IgnoredSecrets;
import io.berth.build.JavaRecipe;
import io.berth.code.BadCode;
import io.berth.code.FileTrees;
import io.berth.errors.Errors;
import io.berth.errors.UserError;
import io.berth.manifest.FunctionRuntime;
import io.berth.packaging.Archive;
import io.berth.packaging.SourceTree;
import io.berth.text.PlainText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A local directory, zip, jar or script as a code archive, which is valid until closed. */
public final class LocalCode implements AutoCloseable {
    private final Path scratch = Files.createTempDirectory("berth-code");
    private Archive archive;
    private EntryPoint entry;

    private LocalCode() throws IOException {}

    /**
     * Packs the code, and detects the runtime or handler if it is null in {@code given}.
     *
     * @param hasLayers whether the function has layers, which may hold its handler or bootstrap.
     * @param notes receives warnings for the user.
     * @throws UserError if the path is not usable as function code.
     */
    public static LocalCode of(
            final Path path,
            final EntryPoint given,
            final boolean hasLayers,
            final Consumer<String> notes) {
        LocalCode code = null;
        try {
            code = new LocalCode();
            code.load(requireNoProject(path), given, hasLayers, notes);
            return code;
        } catch (final IOException | BadCode ex) {
            if (code != null) {
                code.close();
            }
            final Object file = ex instanceof FileSystemException known ? known.getFile() : path;
            throw new UserError(PlainText.printable(file + ": " + Errors.reason(ex)), ex);
        }
    }

    public Archive archive() {
        return archive;
    }

    public EntryPoint entry() {
        return entry;
    }

    /** Resolves a Maven or Gradle project to its newest jar, since fat jars are built last. */
    public static Path built(final Path path) throws IOException {
        final boolean isMaven = Files.exists(path.resolve("pom.xml"));
        if (Files.exists(path.resolve(Archive.BOOTSTRAP))
                || !isMaven
                        && Stream.of("build.gradle", "build.gradle.kts")
                                .map(path::resolve)
                                .noneMatch(Files::exists)) {
            return path;
        }
        final String output = isMaven ? "target" : "build/libs";
        return JavaRecipe.newestJarOf(path)
                .orElseThrow(
                        () ->
                                new BadCode(
                                        "this Java project has no jar in "
                                                + output
                                                + ": build it first, with "
                                                + (isMaven ? "mvn package" : "gradle build")));
    }

    /** A jar's time may be that of a copy, so nothing shows that it has the current sources. */
    private static Path requireNoProject(final Path path) throws IOException {
        final Path built = built(path);
        if (!built.equals(path)) {
            throw new BadCode(
                    "this command builds nothing, and the project's jar may be outdated: build it, and name "
                            + built);
        }
        return path;
    }

    private void load(
            final Path path,
            final EntryPoint given,
            final boolean hasLayers,
            final Consumer<String> notes)
            throws IOException {
        final Path zip = scratch.resolve("code.zip");
        // Clean up after Ctrl-C. The JVM deletes these in reverse order.
        scratch.toFile().deleteOnExit();
        zip.toFile().deleteOnExit();
        if (isZip(path)) {
            archive = Archive.of(path);
            final String folder = folderAround(given);
            if (folder != null) {
                final Path unpacked = scratch.resolve("unpacked");
                Archive.unpack(path, unpacked, bytes -> {});
                final Path inner =
                        FileTrees.list(unpacked).stream()
                                .filter(one -> one.toUri().getPath().endsWith('/' + folder))
                                .findFirst()
                                .orElseThrow();
                archive = new SourceTree(inner).packWithTimes(zip);
                notes.accept(
                        "all files of the zip are in "
                                + PlainText.printable(folder)
                                + ", so that directory is used as the code");
            }
        } else {
            archive = pack(path, zip, notes);
        }
        entry = EntryPoints.complete(given, archive);
        if (hasLayers && !entry.isIn(archive.names())) {
            return;
        }
        if (entry.runtime() == FunctionRuntime.PROVIDED) {
            checkBootstrap(archive);
        } else if (!entry.isIn(archive.names())
                && archive.names().stream().noneMatch(name -> name.endsWith(".jar"))) {
            notes.accept(
                    PlainText.printable(
                            "no file in the code matches "
                                    + entry
                                    + ": the function may not start"));
        }
    }

    /** Packs a directory or a single file, without the secrets that nobody has asked for. */
    public static Archive pack(final Path path, final Path zip, final Consumer<String> notes)
            throws IOException {
        final SourceTree tree = new SourceTree(path);
        IgnoredSecrets.in(path, List.of())
                .removeFrom(tree)
                .map(PlainText::printable)
                .ifPresent(notes);
        return tree.pack(zip);
    }

    /** Whether the path is a zip or jar. Throws {@link BadCode} for a file that cannot be code. */
    public static boolean isZip(final Path path) throws IOException {
        if (!Files.isRegularFile(path)) {
            return false;
        }
        final String name = path.getFileName().toString().toLowerCase(Locale.ROOT);
        if (name.matches(".*\\.(tar|tgz|gz|xz|7z|rar|java|ts|go|rs)")) {
            throw new BadCode(
                    "code must be a directory, a zip, a jar or a script: unpack or compile this first");
        }
        try (InputStream in = Files.newInputStream(path)) {
            return name.matches(".*\\.(zip|jar)")
                    || Arrays.equals(in.readNBytes(4), new byte[] {'P', 'K', 3, 4});
        }
    }

    /** Returns the folder that wraps the zip's files, as "Compress" creates it, or null if none. */
    private String folderAround(final EntryPoint given) {
        final List<String> names = archive.names();
        final String folder = names.get(0).substring(0, names.get(0).indexOf('/') + 1);
        if (folder.isEmpty() || !names.stream().allMatch(name -> name.startsWith(folder))) {
            return null;
        }
        final List<String> within =
                names.stream().map(name -> name.substring(folder.length())).toList();
        final boolean isAround =
                given.handler() == null
                        ? within.stream().noneMatch(name -> name.endsWith(".class"))
                        : !given.isIn(names) && given.isIn(within);
        return isAround ? folder : null;
    }

    /** Rejects a bootstrap file for which the kernel would report only "file not found". */
    public static void checkBootstrap(final Archive archive) throws IOException {
        if (!archive.names().contains(Archive.BOOTSTRAP)) {
            throw new BadCode(
                    "the runtime 'provided' needs a file 'bootstrap' at the top of the code, and there is none");
        }
        archive.read(
                Archive.BOOTSTRAP::equals,
                (name, content) -> {
                    final String firstLine =
                            new String(content, StandardCharsets.UTF_8).split("\n", 2)[0];
                    if (!firstLine.startsWith("\177ELF")
                            && (!firstLine.startsWith("#!") || firstLine.contains("\r"))) {
                        throw new BadCode(
                                "'bootstrap' must be a Linux executable, or a script that begins with #! and is saved with LF line ends and no byte order mark");
                    }
                });
    }

    @Override
    public void close() {
        FileTrees.discard(scratch);
    }
}
