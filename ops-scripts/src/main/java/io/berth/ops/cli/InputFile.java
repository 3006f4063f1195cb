package io.berth.ops.cli;

import io.berth.errors.Errors;
import io.berth.errors.UserError;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads a whole input as bytes, up to a size limit. */
public final class InputFile {
    private InputFile() {}

    /** Reads a file or pipe. {@code what} names the content in errors, such as "a payload". */
    public static byte[] read(final Path file, final int mostBytes, final String what) {
        final byte[] bytes;
        final long length;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(mostBytes + 1);
            length = Math.max(bytes.length, Files.size(file));
        } catch (final IOException ex) {
            throw new UserError("cannot read " + file + ": " + Errors.reason(ex), ex);
        }
        if (bytes.length > mostBytes) {
            throw new UserError(
                    String.format(
                            "%s has at most %s bytes; %s has %s",
                            what, mostBytes, file, length > bytes.length ? length : "more"));
        }
        return bytes;
    }

    /** Reads standard input. */
    public static byte[] readInput(final int mostBytes, final String what) {
        try {
            final byte[] bytes = System.in.readNBytes(mostBytes + 1);
            Checks.check(
                    bytes.length <= mostBytes,
                    what + " has at most " + mostBytes + " bytes; standard input has more");
            return bytes;
        } catch (final IOException ex) {
            throw new UserError("cannot read standard input: " + Errors.reason(ex), ex);
        }
    }
}
