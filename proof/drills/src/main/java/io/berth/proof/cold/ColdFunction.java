package io.berth.proof.cold;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.errors.Errors;
import io.berth.errors.UserError;
import io.berth.packaging.Archive;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * A function whose cold calls are measured.
 *
 * @param title its name in the report.
 * @param runtime Lambda's name of the runtime. Without a version, each build uses the same one.
 */
public record ColdFunction(
        String title, String runtime, String handler, int memoryMb, byte[] zip, byte[] event) {
    private static final int DEFAULT_MEMORY_MB = 128;
    private static final byte[] SMALL_EVENT = "{\"name\":\"a\"}".getBytes(UTF_8);

    /** Returns a small Python function. Each number gives different code. */
    static ColdFunction python(final int number) {
        final String source =
                """
                def handler(event: object, context: object) -> object:
                    return {"hello": event, "number": %d}
                """
                        .formatted(number);
        return small("Python", "python", "app.handler", "app.py", source.getBytes(UTF_8));
    }

    static ColdFunction node() {
        return node("exports.handler = async (event) => ({ hello: event.name });\n");
    }

    public static ColdFunction node(final String source) {
        return small("Node", "nodejs", "app.handler", "app.js", source.getBytes(UTF_8));
    }

    static ColdFunction java() {
        final String name = SmallHandler.class.getName();
        final String file = name.replace('.', '/') + ".class";
        try (InputStream in = SmallHandler.class.getResourceAsStream("/" + file)) {
            return small("Java", "java", name + "::handleRequest", file, in.readAllBytes());
        } catch (final IOException problem) {
            throw new UncheckedIOException(problem);
        }
    }

    private static ColdFunction small(
            final String title,
            final String runtime,
            final String handler,
            final String file,
            final byte[] content) {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            zip.putNextEntry(new ZipEntry(file));
            zip.write(content);
        } catch (final IOException problem) {
            throw new UncheckedIOException(problem);
        }
        return new ColdFunction(
                title, runtime, handler, DEFAULT_MEMORY_MB, bytes.toByteArray(), SMALL_EVENT);
    }

    /**
     * Reads the function that {@code ZIP,RUNTIME,HANDLER[,EVENT_FILE]} describes.
     *
     * @throws UserError if the text is malformed or a file cannot be read.
     */
    public static ColdFunction parse(final String text, final int memoryMb) {
        final String[] fields = text.strip().split("\\s*,\\s*");
        if (fields.length < 3 || fields.length > 4) {
            throw new UserError(
                    "--function: '"
                            + text
                            + "' is not of the form ZIP,RUNTIME,HANDLER[,EVENT_FILE]");
        }
        final byte[] zip = read(fields[0]);
        return new ColdFunction(
                Path.of(fields[0]).getFileName().toString(),
                fields[1],
                fields[2],
                memoryMb,
                zip,
                fields.length == 4 ? read(fields[3]) : SMALL_EVENT);
    }

    private static byte[] read(final String file) {
        try (InputStream in = Files.newInputStream(Path.of(file))) {
            final byte[] bytes = in.readNBytes((int) Archive.MAX_BYTES + 1);
            if (bytes.length > Archive.MAX_BYTES) {
                throw new UserError(
                        "--function: %s is larger than %d MB"
                                .formatted(file, Archive.MAX_BYTES >> 20));
            }
            return bytes;
        } catch (final IOException problem) {
            throw new UserError("--function: cannot read " + file + ": " + Errors.reason(problem));
        }
    }
}
