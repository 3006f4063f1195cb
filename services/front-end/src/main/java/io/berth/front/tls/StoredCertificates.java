package io.berth.front.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.berth.errors.Errors;
import io.berth.storage.DurableFiles;
import io.berth.storage.PrivateFiles;
import io.berth.tls.IssuedCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The files that keep issued certificates across a restart. A failure is only logged, since nodes
 * can issue new ones.
 */
final class StoredCertificates {
    private static final String SUFFIX = ".pem";
    private final Path directory;
    private final Consumer<String> log;

    StoredCertificates(final Path directory, final Consumer<String> log) {
        this.directory = directory;
        this.log = log;
    }

    /** Returns the usable certificates by name. */
    Map<String, IssuedCertificate> load(final Predicate<IssuedCertificate> isUsable) {
        final Map<String, IssuedCertificate> all = new HashMap<>();
        final String[] files = directory.toFile().list((parent, name) -> name.endsWith(SUFFIX));
        for (final String file : files == null ? new String[0] : files) {
            try {
                final IssuedCertificate stored =
                        IssuedCertificate.parse(
                                Files.readString(directory.resolve(file), ISO_8859_1));
                if (isUsable.test(stored)) {
                    all.put(
                            file.substring(0, file.length() - SUFFIX.length()).replace('_', '*'),
                            stored);
                }
            } catch (final IOException ex) {
                log.accept(
                        "warning: ignores " + directory.resolve(file) + ": " + Errors.reason(ex));
            }
        }
        return all;
    }

    void save(final String name, final IssuedCertificate certificate) {
        try {
            PrivateFiles.createDirectory(directory);
            DurableFiles.write(
                    PrivateFiles.createFile(fileOf(name), "rw-------"),
                    certificate.text().getBytes(ISO_8859_1));
        } catch (final IOException ex) {
            log.accept(
                    "warning: cannot write %s (%s), so a restart needs a node: let the front end's user write to that directory"
                            .formatted(fileOf(name), Errors.reason(ex)));
        }
    }

    void delete(final String name) {
        try {
            Files.deleteIfExists(fileOf(name));
        } catch (final IOException ex) {
            log.accept("warning: cannot delete " + fileOf(name) + ": " + Errors.reason(ex));
        }
    }

    private Path fileOf(final String name) {
        return directory.resolve(name.replace('*', '_') + SUFFIX);
    }
}
