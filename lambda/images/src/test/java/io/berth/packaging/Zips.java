package io.berth.packaging;

import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.Manifest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.commons.compress.archivers.zip.UnixStat;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipArchiveOutputStream;

/** Makes zips as they come, sound or not. */
final class Zips {
    private Zips() {}

    /** An entry is {@code name}, {@code name 755} or {@code name -> target}; a file holds "x". */
    static Path of(final Path directory, final String... entries) throws IOException {
        final Path file = Files.createTempFile(directory, "made", ".zip");
        try (ZipArchiveOutputStream out = new ZipArchiveOutputStream(file)) {
            for (final String text : entries) {
                final String[] words = text.split(" ");
                final ZipArchiveEntry entry = new ZipArchiveEntry(words[0]);
                if (words.length > 1) {
                    entry.setUnixMode(
                            words.length == 3 ? UnixStat.LINK_FLAG : Integer.parseInt(words[1], 8));
                }
                out.putArchiveEntry(entry);
                out.write((words.length == 3 ? words[2] : "x").getBytes(StandardCharsets.UTF_8));
                out.closeArchiveEntry();
            }
        }
        return file;
    }

    static Manifest manifest(final String tenant, final String archive) {
        return new Manifest(
                tenant,
                FunctionRuntime.PYTHON,
                archive,
                1,
                "app.handler",
                Map.of("TOKEN", "s\u00e9cret\n\""),
                Map.of("role", "r"));
    }
}
