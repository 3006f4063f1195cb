package io.berth.isolation;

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

/** Files of /proc and of cgroups, which come and go with what they describe. */
public final class KernelFiles {
    private KernelFiles() {}

    /** Empty if it can't be read. */
    public static String read(final Path file) {
        // Files.readString begins with one byte, and a sysctl answers only the first read.
        try (InputStream stream = new FileInputStream(file.toFile())) {
            final ByteArrayOutputStream text = new ByteArrayOutputStream();
            stream.transferTo(text);
            return text.toString(UTF_8).strip();
        } catch (final IOException gone) {
            return "";
        }
    }

    static List<String> words(final Path file) {
        final String text = read(file);
        return text.isEmpty() ? List.of() : List.of(text.split("\\s+"));
    }

    /** The number that is all of a file, or 0. */
    static long number(final Path file) {
        return ProcFiles.numbers(read(file), 1)[0];
    }

    /**
     * The number after a word, or 0. The last counts: a process chooses its name, which is first.
     */
    static long field(final List<String> words, final String name) {
        final int at = words.lastIndexOf(name) + 1;
        return at > 0 && at < words.size() && words.get(at).matches("\\d{1,18}")
                ? Long.parseLong(words.get(at))
                : 0;
    }

    static void write(final Path file, final Object value) throws IOException {
        try {
            Files.writeString(file, value.toString());
        } catch (final IOException refused) {
            throw new IOException("can't write " + value + " to " + file + ": " + refused, refused);
        }
    }

    /** For what not every kernel has. */
    static void writeIfThere(final Path file, final Object value) throws IOException {
        if (Files.exists(file)) {
            write(file, value);
        }
    }

    /** Empty if it can't be listed. */
    static List<Path> list(final Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        } catch (final IOException | UncheckedIOException gone) {
            return List.of();
        }
    }

    static boolean isRoot(final Path process) {
        final List<String> status = words(process.resolve("status"));
        return !status.isEmpty() && field(status, "Uid:") == 0;
    }
}
