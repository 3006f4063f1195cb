package io.berth.ops.code;

import io.berth.config.TextFile;
import io.berth.errors.Errors;
import io.berth.errors.UserError;
import io.berth.packaging.EnvLines;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.util.Map;

/** Reads {@code .env} files. Variables in values are not expanded. */
public final class EnvFile {
    private static final int MAX_BYTES = 1 << 20;

    private EnvFile() {}

    /**
     * Reads the variables. If a name occurs twice, the last value wins.
     *
     * @throws UserError with the line number, but never a value, which may be a secret.
     */
    public static Map<String, String> read(final Path file) {
        try {
            return EnvLines.parse(
                    TextFile.lines(file, MAX_BYTES),
                    (line, what) -> new UserError(file + ", line " + line + ": " + what));
        } catch (final CharacterCodingException ex) {
            throw new UserError(file + " is not UTF-8 text: save it as UTF-8", ex);
        } catch (final IOException ex) {
            throw new UserError("cannot read " + file + ": " + Errors.reason(ex), ex);
        }
    }
}
