package io.berth.ops.secrets;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.config.TextFile;
import io.berth.errors.Errors;
import io.berth.errors.UserError;
import io.berth.ops.cli.Checks;
import io.berth.ops.output.ProgressLine;
import io.berth.requests.SecretClient;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads the value of a secret. Its messages never quote the value. */
final class SecretInput {
    /** The largest value, in UTF-16 with a byte order mark and a line ending. */
    private static final int MAX_INPUT_BYTES = 2 * (SecretClient.MAX_VALUE_BYTES + 3);

    private static final String TOO_LONG = "a secret has at most 64 KiB: split it into several";

    private SecretInput() {}

    /** Reads the file, or if it is null, the terminal or standard input. */
    static String read(final String name, final Path file, final boolean isExact) {
        final boolean isInput = file == null || file.toString().equals("-");
        if (file == null && ProgressLine.isTerminal()) {
            return prompt(name);
        }
        Checks.check(
                file != null || !isInputTerminal(),
                "the value cannot be hidden while you type it here: pipe it in, or use --from-file");
        try (InputStream in = isInput ? System.in : Files.newInputStream(file)) {
            return valueOf(in.readNBytes(MAX_INPUT_BYTES + 1), isExact);
        } catch (final IOException ex) {
            throw new UserError(
                    "cannot read " + (isInput ? "standard input" : file) + ": " + Errors.reason(ex),
                    ex);
        }
    }

    /** Java has no console if only the output is redirected, but the terminal would still echo. */
    private static boolean isInputTerminal() {
        try {
            return Path.of("/dev/stdin").toRealPath().toString().matches("/dev/(pts/|tty).*");
        } catch (final IOException pipe) {
            return false;
        }
    }

    private static String prompt(final String name) {
        final char[] typed =
                System.console().readPassword("Value of %s (one line, not shown): ", name);
        final String value = typed == null ? "" : new String(typed);
        Checks.check(
                !value.contains("\uFFFD"),
                "non-ASCII characters need a UTF-8 locale, or --from-file");
        Checks.check(
                !value.matches("-----BEGIN [^-]*-----|\\{"),
                "that is only the first line of a value: use --from-file");
        return checked(value);
    }

    /**
     * Removes what editors and {@code echo} add. Several lines keep their last ending, which a PEM
     * key needs.
     */
    static String valueOf(final byte[] bytes, final boolean isExact) {
        Checks.check(bytes.length <= MAX_INPUT_BYTES, TOO_LONG);
        try {
            if (isExact) {
                return checked(UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
            }
            final String text = TextFile.text(bytes).replace("\r\n", "\n");
            return checked(
                    text.matches("[^\r\n]*+[\r\n]*+") ? text.lines().findFirst().orElse("") : text);
        } catch (final CharacterCodingException binary) {
            throw new UserError(
                    "the value is not text in UTF-8: encode it, as with base64", binary);
        }
    }

    private static String checked(final String value) {
        Checks.check(
                !value.isEmpty(),
                "the value is empty: type it at the prompt, pipe it in, or use --from-file");
        Checks.check(value.indexOf(0) < 0, "the value has a zero byte: encode it, as with base64");
        Checks.check(value.getBytes(UTF_8).length <= SecretClient.MAX_VALUE_BYTES, TOO_LONG);
        return value;
    }
}
