package io.berth.document;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.config.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Loads a YAML or JSON file. Every fault is a {@link DocumentException}. */
public final class Documents {
    public static final int MAX_FILE_MIB = 4;

    private static final int MAX_BYTES = MAX_FILE_MIB << 20;

    private Documents() {}

    /**
     * Reads a file as CloudFormation does, with short tags such as {@code !Ref} in their long form.
     */
    public static Node load(final Path file) {
        return parse(file, text(file));
    }

    /** Like {@link #load}, for text that is already in memory. */
    public static Node parse(final Path file, final String text) {
        return parse(file, text, Dialect.CLOUDFORMATION);
    }

    public static Node parse(final Path file, final String text, final Dialect dialect) {
        final String start = text.stripLeading();
        if (!start.startsWith("{") && !start.startsWith("[") && !start.startsWith("//")) {
            return YamlTree.parse(file, text, dialect);
        }
        // JSON may be indented with tabs, which YAML forbids, but YAML may also begin with a brace.
        try {
            return JsonTree.parse(file, text, dialect);
        } catch (final DocumentException ex) {
            if (file.toString().endsWith(".json")) {
                throw ex;
            }
            return YamlTree.parse(file, text, dialect);
        }
    }

    /** Returns a file in UTF-8 or UTF-16 as text, without byte order mark and carriage returns. */
    public static String text(final Path file) {
        return textWithReturns(file).replace("\r\n", "\n").replace('\r', '\n');
    }

    /** Like {@link #text}, but keeps the line endings. */
    public static String textWithReturns(final Path file) {
        final Position position = new Position(file, 0);
        if (!Files.isRegularFile(file)) {
            throw new DocumentException(
                    position, Files.exists(file) ? "this is not a file" : "there is no such file");
        }
        final byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(MAX_BYTES + 1);
        } catch (final IOException ex) {
            throw new DocumentException(position, "the file cannot be read: check its permissions");
        }
        if (bytes.length > MAX_BYTES) {
            throw new DocumentException(
                    position, "the file is larger than the limit of " + MAX_FILE_MIB + " MiB");
        }
        try {
            return TextFile.text(bytes);
        } catch (final CharacterCodingException notText) {
            final String valid = new String(bytes, UTF_8).split("[\\x00\\uFFFD]", 2)[0];
            final int line = 1 + (int) valid.chars().filter(one -> one == '\n').count();
            throw new DocumentException(
                    new Position(file, line), "this is not text in UTF-8: save the file as UTF-8");
        }
    }

    static DocumentException duplicate(
            final Position position, final String key, final Node first) {
        return new DocumentException(
                position,
                "the key '%s' is already set in line %s: remove one of them"
                        .formatted(key, first.position().line()));
    }
}
