package io.berth.build;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.berth.packaging.Archive;
import io.berth.packaging.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/** What a build has made: files by their names in the zip, or a finished zip. */
final class Product {
    /** A program may contain a shorter text by chance. */
    private static final int MIN_EMBEDDED_BYTES = 12;

    private final Map<String, Path> files = new HashMap<>();
    private Path zip;

    static Product ofZip(final Path zip) {
        final Product product = new Product();
        product.zip = zip;
        return product;
    }

    /** Adds files, which replace those of the same names. */
    Product add(final String prefix, final Map<String, Path> more) {
        more.forEach((name, file) -> files.put(prefix + name, file));
        return this;
    }

    /** Adds all files below a directory, if it exists. */
    Product addTree(final String prefix, final Path directory) throws IOException {
        return add(prefix, FileListing.of(directory, any -> false));
    }

    /**
     * Removes the copies of secrets, and returns their names. Throws {@link BuildFailure} if a zip,
     * jar or executable has one within it.
     *
     * @param others files that stay even if they are equal to a secret.
     */
    List<String> removeCopiesOf(final List<Path> secrets, final Set<Path> others)
            throws IOException {
        final List<String> names = new ArrayList<>();
        for (final Path secret : secrets) {
            // A file such as secrets/__init__.py is known only by its directory.
            final int parts =
                    IgnoredSecrets.isSecretName(secret.getFileName().toString())
                                    || IgnoredSecrets.hasKey(secret)
                            ? 1
                            : 2;
            final Path end = secret.subpath(secret.getNameCount() - parts, secret.getNameCount());
            for (final Map.Entry<String, Path> file : files.entrySet()) {
                final Path copy = file.getValue();
                if (copy.endsWith(end)
                        && !others.contains(copy)
                        && Files.mismatch(secret, copy) < 0) {
                    names.add(file.getKey());
                }
            }
            names.forEach(files::remove);
        }
        if (!secrets.isEmpty()) {
            for (final Path file : zip == null ? files.values() : List.of(zip)) {
                if (!others.contains(file) && !file.toString().contains(NodeProject.MODULES)) {
                    refuseSecretsIn(file, secrets);
                }
            }
        }
        return names;
    }

    private static void refuseSecretsIn(final Path file, final List<Path> secrets)
            throws IOException {
        final String name = file.getFileName().toString();
        final boolean isZip = name.matches("(?s).*\\.(zip|jar)");
        if (!isZip && (name.contains(".") || !Files.isExecutable(file))) {
            return;
        }
        final String program = isZip ? "" : Files.readString(file, ISO_8859_1);
        for (final Path secret : secrets) {
            if (isZip
                    ? hasEntryFor(file, secret)
                    : Files.size(secret) >= MIN_EMBEDDED_BYTES
                            && program.contains(Files.readString(secret, ISO_8859_1))) {
                throw IgnoredSecrets.refusal(secret, name);
            }
        }
    }

    private static boolean hasEntryFor(final Path zip, final Path secret) throws IOException {
        final byte[] content = Files.readAllBytes(secret);
        try (ZipFile entries = new ZipFile(zip.toFile(), ISO_8859_1)) {
            for (final ZipEntry entry : Collections.list(entries.entries())) {
                if (content.length > 0
                        && entry.getSize() == content.length
                        && ('/' + entry.getName()).endsWith("/" + secret.getFileName())
                        && Arrays.equals(
                                content,
                                entries.getInputStream(entry).readNBytes(content.length))) {
                    return true;
                }
            }
        } catch (final ZipException noZip) {
            // Only its name is that of a zip.
        }
        return false;
    }

    Archive pack(final Path target) throws IOException {
        if (zip != null) {
            return Archive.of(Files.copy(zip, target, StandardCopyOption.REPLACE_EXISTING));
        }
        if (files.isEmpty()) {
            throw new BuildFailure("the build has produced no file");
        }
        final SourceTree tree = new SourceTree(target.getParent(), files, Set.of());
        final Map<Path, String> places = new HashMap<>();
        new TreeMap<>(files).forEach((name, file) -> places.put(file, name));
        // A copy of a package's command would not find the package's other files.
        files.forEach(
                (name, file) -> {
                    if (name.contains(PackageTree.COMMANDS) && !places.get(file).equals(name)) {
                        tree.link(
                                name,
                                Path.of(name)
                                        .getParent()
                                        .relativize(Path.of(places.get(file)))
                                        .toString());
                    }
                });
        return tree.pack(target);
    }
}
