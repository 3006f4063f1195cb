package io.berth.config;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.MalformedInputException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads small text files in UTF-8 or UTF-16, with any line endings and an optional BOM. */
public final class TextFile {
    private static final char BYTE_ORDER_MARK = '\uFEFF';
    private static final int PROBE = 256;

    private TextFile() {}

    /**
     * @throws MalformedInputException if the file is not UTF-8 or UTF-16 text.
     * @throws IOException if the file cannot be read or is too long.
     */
    public static List<String> lines(final Path path, final int mostBytes) throws IOException {
        if (Files.size(path) > mostBytes) {
            throw new IOException("it is larger than " + (mostBytes >> 20) + " MiB");
        }
        return lines(Files.readAllBytes(path));
    }

    static List<String> lines(final byte[] bytes) throws CharacterCodingException {
        return text(bytes).lines().toList();
    }

    /** Returns the text without its byte order mark, and with its line endings as they are. */
    public static String text(final byte[] bytes) throws CharacterCodingException {
        final String text = encoding(bytes).newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        if (text.indexOf('\0') >= 0) {
            throw new MalformedInputException(1);
        }
        final boolean isMarked = !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK;
        return isMarked ? text.substring(1) : text;
    }

    /** Detects the encoding from the byte order mark, or from the zero bytes of ASCII in UTF-16. */
    private static Charset encoding(final byte[] bytes) {
        int evenZeros = 0;
        int oddZeros = 0;
        final int probed = Math.min(PROBE, bytes.length & ~1);
        for (int i = 0; i < probed; i += 2) {
            evenZeros += bytes[i] == 0 ? 1 : 0;
            oddZeros += bytes[i + 1] == 0 ? 1 : 0;
        }
        final int first = bytes.length < 2 ? 0 : (bytes[0] & 0xFF) << 8 | bytes[1] & 0xFF;
        if (first == 0xFFFE || evenZeros == 0 && oddZeros > probed / 4) {
            return StandardCharsets.UTF_16LE;
        }
        return first == 0xFEFF || oddZeros == 0 && evenZeros > probed / 4
                ? StandardCharsets.UTF_16BE
                : StandardCharsets.UTF_8;
    }
}
