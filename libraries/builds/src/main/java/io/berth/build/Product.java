package io.berth.build;

import io.berth.code.Archive;
import io.berth.code.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** What a build has made: files by their names in the zip, or a finished zip. */
final class Product {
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
     * Removes the copies of secrets, and returns their names. A finished zip stays as it is.
     *
     * @param others files that stay even if they are equal to a secret.
     */
    List<String> removeCopiesOf(final List<Path> secrets, final Set<Path> others)
            throws IOException {
        final List<String> names = new ArrayList<>();
        for (final Path secret : secrets) {
            // A file such as secrets/__init__.py is known only by its directory.
            final int parts = IgnoredSecrets.isSecretName(secret.getFileName().toString()) ? 1 : 2;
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
        return names;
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
