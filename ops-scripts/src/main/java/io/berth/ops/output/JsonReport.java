package io.berth.ops.output;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.berth.errors.Errors;
import io.berth.errors.UserError;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Writes a command's result as JSON. Keys include their unit. */
public final class JsonReport {
    private JsonReport() {}

    /** A lazy holder, because creating the mapper takes as long as many commands do. */
    private static final class Mapper {
        private static final ObjectMapper INSTANCE =
                new ObjectMapper()
                        .enable(SerializationFeature.INDENT_OUTPUT)
                        .registerModule(
                                new SimpleModule()
                                        .addSerializer(Double.class, new WholeNumbers())
                                        .addSerializer(double.class, new WholeNumbers()));
    }

    /** Writes 30000.0 as 30000, in the range where a double holds every integer. */
    private static final class WholeNumbers extends JsonSerializer<Double> {
        @Override
        public void serialize(
                final Double value, final JsonGenerator json, final SerializerProvider unused)
                throws IOException {
            if (value == Math.rint(value) && Math.abs(value) < 1L << 53) {
                json.writeNumber(value.longValue());
            } else {
                json.writeNumber(value);
            }
        }
    }

    /** Returns a report as UTF-8, with a line break at its end. */
    public static byte[] bytes(final Object report) {
        try {
            return (Mapper.INSTANCE.writeValueAsString(report) + System.lineSeparator())
                    .getBytes(StandardCharsets.UTF_8);
        } catch (final JsonProcessingException ex) {
            throw new IllegalArgumentException("not a report: " + ex.getOriginalMessage(), ex);
        }
    }

    /** Atomically writes a report, or a list of reports. Does nothing if the file is null. */
    public static void write(final Path file, final Object report) {
        if (file == null) {
            return;
        }
        final Path target = file.toAbsolutePath();
        final Path part = target.resolveSibling(target.getFileName() + ".part");
        try {
            Files.write(part, bytes(report));
            move(part, target);
        } catch (final IOException ex) {
            throw new UserError("cannot write " + file + ": " + Errors.reason(ex), ex);
        }
    }

    /** Throws if the file cannot be written. Does nothing if the file is null. */
    public static void checkWritable(final Path file) {
        if (file == null) {
            return;
        }
        final Path directory = file.toAbsolutePath().getParent();
        if (Files.isDirectory(file)) {
            throw new UserError("cannot write " + file + ": it is a directory");
        }
        // The report is renamed over the target, which would destroy a device file.
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new UserError("cannot write " + file + ": it is not a regular file");
        }
        if (directory == null || !Files.isDirectory(directory) || !Files.isWritable(directory)) {
            throw new UserError(
                    "cannot write " + file + ": its directory is missing or not writable");
        }
    }

    private static void move(final Path from, final Path to) throws IOException {
        try {
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        } catch (final AtomicMoveNotSupportedException ex) {
            Files.move(from, to, StandardCopyOption.REPLACE_EXISTING);
        }
    }
}
