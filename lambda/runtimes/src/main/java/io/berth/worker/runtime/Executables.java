package io.berth.worker.runtime;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Detects common mistakes in programs, for which the kernel or shell gives misleading errors. */
final class Executables {
    private static final Pattern SCRIPT = Pattern.compile("#![ \\t]*(/[!-~]*)\\s");
    private static final Pattern LOADER = Pattern.compile("(/[!-~]*)\\x00");

    /** The start of a 64-bit, little-endian ELF file. */
    private static final String ELF = "\u007fELF\2\1";

    private static final int PT_INTERP = 3;
    private static final int HEAD_BYTES = 4_096;

    private Executables() {}

    /**
     * Returns the absolute path of the interpreter or dynamic loader that a program names at its
     * start. Without that file, the kernel reports that the program itself does not exist.
     */
    static Optional<String> interpreterOf(final Path file) throws IOException {
        return interpreterIn(HostPrograms.head(file, HEAD_BYTES));
    }

    /** {@code head} has one character for each byte. */
    static Optional<String> interpreterIn(final String head) {
        if (!head.startsWith(ELF)) {
            return match(SCRIPT, head);
        }
        final ByteBuffer elf =
                ByteBuffer.wrap(head.getBytes(StandardCharsets.ISO_8859_1))
                        .order(ByteOrder.LITTLE_ENDIAN);
        try {
            // These are the offsets of e_phnum, e_phoff, e_phentsize and p_offset.
            for (int i = 0; i < elf.getChar(56); i++) {
                final int segment = Math.toIntExact(elf.getLong(32) + (long) i * elf.getChar(54));
                if (elf.getInt(segment) == PT_INTERP) {
                    return match(LOADER, head.substring(Math.toIntExact(elf.getLong(segment + 8))));
                }
            }
        } catch (final IndexOutOfBoundsException | ArithmeticException ignored) {
            // The name lies further into the file, or the file is damaged. The kernel decides.
        }
        return Optional.empty();
    }

    private static Optional<String> match(final Pattern pattern, final String text) {
        final Matcher matcher = pattern.matcher(text);
        return matcher.lookingAt() ? Optional.of(matcher.group(1)) : Optional.empty();
    }

    /** Returns the mistake and its remedy, to follow the file's name in a sentence, or null. */
    static String faultOf(final Path file) throws IOException {
        final String start = HostPrograms.head(file, 256);
        if (start.matches("(?s)(\\xEF\\xBB\\xBF|\\xFF\\xFE|\\xFE\\xFF).*")) {
            return "begins with a byte order mark: save it as UTF-8 without one";
        }
        if (start.matches("(?s)#![^\n]*\r.*")) {
            return "has Windows line endings (CRLF): save it with LF";
        }
        if (start.matches("(?s)(MZ|\\xCF\\xFA\\xED\\xFE).*")
                && System.getProperty("os.name").equals("Linux")) {
            return "is a program for Windows or macOS: build it for Linux";
        }
        return Files.isExecutable(file)
                ? null
                : "is not executable: run chmod +x before packing it";
    }
}
