package io.berth.wire;

import io.berth.storage.Sha256;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Handles the jar digest at the end of a function's code reference: {@code
 * path.jar#com.example.Handler@0123456789abcdef}. A changed jar thus gives a different reference,
 * and so a new revision. A reference without a digest accepts any content.
 */
public final class CodeContent {
    private static final int DIGEST_BYTES = 8;
    private static final char MARK = '@';

    private CodeContent() {}

    /** Returns the first bytes of the jar's SHA-256 digest, in hexadecimal. */
    public static String of(final Path jar) throws IOException {
        return Sha256.of(jar).substring(0, 2 * DIGEST_BYTES);
    }

    /** Appends a digest to a code reference. */
    public static String add(final String code, final String content) {
        return code + MARK + content;
    }

    /** Returns the digest in a code reference, or an empty string if it has none. */
    public static String in(final String code) {
        final int mark = mark(code);
        return mark < 0 ? "" : code.substring(mark + 1);
    }

    /** Returns the code reference without its digest. */
    public static String without(final String code) {
        final int mark = mark(code);
        return mark < 0 ? code : code.substring(0, mark);
    }

    /** Returns the index of the '@' before the digest, or -1. An '@' in the path is ignored. */
    private static int mark(final String code) {
        final int mark = code.lastIndexOf(MARK);
        return mark > code.lastIndexOf('#') ? mark : -1;
    }
}
