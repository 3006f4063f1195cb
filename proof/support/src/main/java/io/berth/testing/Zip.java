package io.berth.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Builds a zip or jar file. The same entries always give the same bytes. */
public final class Zip {
    private final Map<String, byte[]> entries = new LinkedHashMap<>();

    /** Returns a zip with one text file. */
    public static Zip of(final String name, final String text) {
        return new Zip().add(name, text);
    }

    public Zip add(final String name, final String text) {
        return add(name, text.getBytes(UTF_8));
    }

    public Zip add(final String name, final Path file) {
        try {
            return add(name, Files.readAllBytes(file));
        } catch (final IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    public Zip add(final String name, final byte[] content) {
        entries.put(name, content);
        return this;
    }

    public byte[] bytes() {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            for (final Map.Entry<String, byte[]> file : entries.entrySet()) {
                final ZipEntry entry = new ZipEntry(file.getKey());
                entry.setTime(0);
                zip.putNextEntry(entry);
                zip.write(file.getValue());
            }
        } catch (final IOException ex) {
            throw new UncheckedIOException(ex);
        }
        return bytes.toByteArray();
    }

    /** Returns the zip as Lambda's JSON carries it. */
    public String base64() {
        return Base64.getEncoder().encodeToString(bytes());
    }

    /** Writes the zip, and returns the file. */
    public Path writeTo(final Path file) {
        try {
            return Files.write(file, bytes());
        } catch (final IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }
}
