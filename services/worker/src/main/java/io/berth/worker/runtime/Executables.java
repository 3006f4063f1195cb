package io.berth.worker.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Detects common mistakes in programs, for which the kernel or shell gives misleading errors. */
final class Executables {
    private Executables() {}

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
