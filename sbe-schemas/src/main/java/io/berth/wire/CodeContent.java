package io.berth.wire;

import io.berth.storage.Sha256;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Handles the jar digest at the end of a function's code reference: {@code
 * path.jar#com.example.Handler@0123456789abcdef}. A changed jar thus gives a different reference,
 * and so a new revision. A reference without a digest accepts any content.
 *
 * <p>The digest may be followed by {@code +} and the SHA-256 of a manifest in the code store, which
 * has the jar and the function's environment. With variables, {@code =} replaces {@code +}.
 */
public final class CodeContent {
    /**
     * The only file in the archive of such a manifest. A jar inside a zip keeps its own features.
     */
    public static final String STORED_JAR = "function.jar";

    private static final int DIGEST_BYTES = 8;
    private static final char MARK = '@';
    private static final char STORED = '+';
    private static final char STORED_WITH_VARIABLES = '=';
    private static final int MANIFEST_DIGITS = 64;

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
        return mark < 0 ? "" : withoutManifest(code).substring(mark + 1);
    }

    /** Makes a reference that has a digest name this manifest, instead of any other. */
    public static String withManifest(
            final String code, final String manifest, final boolean hasVariables) {
        return withoutManifest(code) + (hasVariables ? STORED_WITH_VARIABLES : STORED) + manifest;
    }

    /**
     * Returns the digest of the manifest in a code reference, or an empty string if it has none.
     */
    public static String manifestIn(final String code) {
        final int at = code.length() - MANIFEST_DIGITS - 1;
        final int mark = mark(code);
        return mark >= 0
                        && at > mark
                        && (code.charAt(at) == STORED || code.charAt(at) == STORED_WITH_VARIABLES)
                ? code.substring(at + 1)
                : "";
    }

    /** Returns the reference without the manifest that it names. */
    public static String withoutManifest(final String code) {
        return manifestIn(code).isEmpty()
                ? code
                : code.substring(0, code.length() - MANIFEST_DIGITS - 1);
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
