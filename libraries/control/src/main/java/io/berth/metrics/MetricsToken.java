package io.berth.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.config.TextFile;
import io.berth.storage.DurableFiles;
import io.berth.storage.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;

/**
 * The bearer token with which a scrape gets the series that name tenants. Its file is read at each
 * use, so it can be added or replaced without a restart.
 */
public record MetricsToken(Path file) {
    public static final String KEY = "berth.metrics.token";

    /** The default name of the file, next to the settings. */
    public static final String FILE = "metrics.token";

    private static final String SCHEME = "Bearer ";
    private static final int RANDOM_BYTES = 32;
    private static final int MAX_FILE_BYTES = 4 << 10;

    public static String generate() {
        final byte[] bytes = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /** Returns the token, or an empty string if there is no readable one. */
    public String read() {
        try {
            return String.join("", TextFile.lines(file, MAX_FILE_BYTES)).strip();
        } catch (final IOException none) {
            return "";
        }
    }

    /** Writes a file that only its owner can read. */
    public void write(final String token) throws IOException {
        if (Files.notExists(file)) {
            PrivateFiles.createFile(file, "rw-------");
        }
        DurableFiles.write(file, (token + '\n').getBytes(UTF_8));
        PrivateFiles.closeToGroupAndOthers(file);
    }

    /** Returns whether this Authorization header, which may be null, has the token. */
    boolean isIn(final String header) {
        if (header == null || !header.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
            return false;
        }
        final String token = read();
        return !token.isEmpty()
                && MessageDigest.isEqual(
                        token.getBytes(UTF_8),
                        header.substring(SCHEME.length()).strip().getBytes(UTF_8));
    }
}
