package io.berth.kernel;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Reads and writes /proc and cgroup files, which can disappear at any time. */
public final class KernelFiles {
    /**
     * The load meter reads many small files each second, and a buffer for each would fill the heap.
     */
    private static final ThreadLocal<byte[]> BUFFER =
            ThreadLocal.withInitial(() -> new byte[8 << 10]);

    private KernelFiles() {}

    /** Returns the file's trimmed text, or an empty string if the file cannot be read. */
    public static String read(final Path file) {
        // Files.readString first reads one byte, and a sysctl file answers only the first read.
        try (InputStream stream = new FileInputStream(file.toFile())) {
            final byte[] buffer = BUFFER.get();
            final int length = stream.readNBytes(buffer, 0, buffer.length);
            if (length < buffer.length) {
                return new String(buffer, 0, length, UTF_8).strip();
            }
            final ByteArrayOutputStream text = new ByteArrayOutputStream();
            text.writeBytes(buffer);
            stream.transferTo(text);
            return text.toString(UTF_8).strip();
        } catch (final IOException gone) {
            return "";
        }
    }

    public static List<String> words(final Path file) {
        final String text = read(file);
        return text.isEmpty() ? List.of() : List.of(text.split("\\s+"));
    }

    /** Returns the number that the file contains, or 0. */
    public static long number(final Path file) {
        return ProcFiles.numbers(read(file), 1)[0];
    }

    /**
     * Returns the number after the last {@code name}, or 0. A process name can fake earlier ones.
     */
    public static long field(final List<String> words, final String name) {
        final int at = words.lastIndexOf(name) + 1;
        return at > 0 && at < words.size() && words.get(at).matches("\\d{1,18}")
                ? Long.parseLong(words.get(at))
                : 0;
    }

    public static void write(final Path file, final Object value) throws IOException {
        try {
            Files.writeString(file, value.toString());
        } catch (final IOException refused) {
            throw new IOException("can't write " + value + " to " + file + ": " + refused, refused);
        }
    }

    public static void writeIfThere(final Path file, final Object value) throws IOException {
        if (Files.exists(file)) {
            write(file, value);
        }
    }

    /** Returns the directory's sorted entries, or an empty list if it cannot be read. */
    public static List<Path> list(final Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        } catch (final IOException | UncheckedIOException gone) {
            return List.of();
        }
    }

    public static boolean isRoot(final Path process) {
        final List<String> status = words(process.resolve("status"));
        return !status.isEmpty() && field(status, "Uid:") == 0;
    }
}
