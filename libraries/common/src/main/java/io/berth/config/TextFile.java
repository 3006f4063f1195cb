package io.berth.config;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.MalformedInputException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

/** Turns bytes into text. They are UTF-8, unless a byte order mark says that they are UTF-16. */
public final class TextFile {

    private TextFile() {}

    /**
     * @throws MalformedInputException if the file is not such text.
     * @throws IOException if the file cannot be read or is too long.
     */
    public static List<String> lines(final Path path, final int mostBytes) throws IOException {
        if (Files.size(path) > mostBytes) {
            throw new IOException("it is larger than " + (mostBytes >> 20) + " MiB");
        }
        return text(Files.readAllBytes(path)).lines().toList();
    }

    /** Returns the text without its byte order mark, and with its line endings as they are. */
    public static String text(final byte[] bytes) throws CharacterCodingException {
        final StringWriter text = new StringWriter(bytes.length);
        try (Reader reader = reader(new ByteArrayInputStream(bytes))) {
            reader.transferTo(text);
        } catch (final CharacterCodingException notText) {
            throw notText;
        } catch (final IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        // UTF-16 without a mark is valid UTF-8, but nobody types a zero.
        if (text.getBuffer().indexOf("\0") >= 0) {
            throw new MalformedInputException(1);
        }
        return text.toString();
    }

    /**
     * Returns a reader that omits the mark, and throws {@link CharacterCodingException} for invalid
     * bytes.
     */
    public static Reader reader(final InputStream bytes) throws IOException {
        final BOMInputStream in =
                BOMInputStream.builder()
                        .setInputStream(bytes)
                        .setByteOrderMarks(
                                ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
                        .get();
        return new InputStreamReader(
                in, Charset.forName(in.hasBOM() ? in.getBOMCharsetName() : "UTF-8").newDecoder());
    }
}
