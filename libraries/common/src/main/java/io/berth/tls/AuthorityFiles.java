package io.berth.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.config.TextFile;
import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;

/** Puts a cluster's new CA into the files that have its former one. */
final class AuthorityFiles {
    private static final int MAX_BYTES = 1 << 20;

    private AuthorityFiles() {}

    /** Keeps the file's other lines. A user has a copy for each node's address, and all change. */
    static void replace(final Path file, final X509Certificate former, final X509Certificate next)
            throws IOException {
        replaceIn(file, former, next);
        final Path directory = file.toAbsolutePath().getParent();
        if (directory.endsWith("berth/ca")) {
            try (Stream<Path> copies = Files.list(directory)) {
                for (final Path copy :
                        copies.filter(one -> one.toString().endsWith(".crt")).toList()) {
                    replaceIn(copy, former, next);
                }
            }
        }
    }

    private static void replaceIn(
            final Path file, final X509Certificate former, final X509Certificate next)
            throws IOException {
        final String text = String.join("\n", TextFile.lines(file, MAX_BYTES)) + '\n';
        try {
            if (new PemFile(text).certificates().equals(List.of(former))) {
                DurableFiles.write(
                        file,
                        text.replaceFirst(
                                        "(?s)-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----",
                                        PemFile.format(next).strip())
                                .getBytes(UTF_8));
            }
        } catch (final GeneralSecurityException damaged) {
            // The file is not this cluster's, or another process is writing the same CA into it.
        }
    }
}
