package io.berth.storage;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/** SHA-256 digests as 64 hexadecimal digits. */
public final class Sha256 {
    private static final Pattern FORM = Pattern.compile("[0-9a-f]{64}");

    private Sha256() {}

    public static boolean isDigest(final String text) {
        return text != null && FORM.matcher(text).matches();
    }

    /** Returns the digest of the joined parts, as bytes. */
    public static byte[] bytesOf(final byte[]... parts) {
        final MessageDigest digest = start();
        List.of(parts).forEach(digest::update);
        return digest.digest();
    }

    public static String of(final byte[] bytes) {
        return HexFormat.of().formatHex(start().digest(bytes));
    }

    public static String of(final Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return copy(in, OutputStream.nullOutputStream(), Long.MAX_VALUE);
        }
    }

    /** Copies a stream and returns its digest. Throws if it exceeds {@code mostBytes}. */
    public static String copy(final InputStream in, final OutputStream out, final long mostBytes)
            throws IOException {
        final MessageDigest digest = start();
        final byte[] buffer = new byte[1 << 16];
        long total = 0;
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
            total += count;
            if (total > mostBytes) {
                throw new IOException("it has more than " + mostBytes + " bytes");
            }
            digest.update(buffer, 0, count);
            out.write(buffer, 0, count);
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    public static MessageDigest start() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (final NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }
}
