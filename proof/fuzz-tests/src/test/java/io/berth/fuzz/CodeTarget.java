package io.berth.fuzz;

import io.berth.code.BadCode;
import io.berth.code.FileTrees;
import io.berth.errors.UserError;
import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.Layer;
import io.berth.manifest.LogSettings;
import io.berth.manifest.Manifest;
import io.berth.manifest.SandboxOptions;
import io.berth.ops.apps.Glob;
import io.berth.ops.code.EnvFile;
import io.berth.packaging.Archive;
import io.berth.templates.project.ParameterOverrides;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.zip.UnixStat;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipArchiveOutputStream;

/**
 * Any bytes as a zip, a manifest, variables, parameters and a glob; and their lines as entries of a
 * zip.
 */
public final class CodeTarget {
    private static final Path FILE = ScratchFile.write("");
    private static final Path UNPACKED = Path.of(FILE + ".d");
    private static final byte[] ENTRIES =
            "a/b\nd/\nd/l>../a\nm>d/l/b\nd/u>..".getBytes(StandardCharsets.UTF_8);

    private CodeTarget() {}

    static List<byte[]> seeds() {
        final String digest = "0".repeat(64);
        final Manifest manifest =
                new Manifest(
                        "t",
                        FunctionRuntime.NODE,
                        digest,
                        1,
                        "a.b",
                        Map.of("A", "b"),
                        Map.of("c", "d"));
        final SandboxOptions options =
                new SandboxOptions(
                        "nodejs22.x",
                        "arm64",
                        1024,
                        new LogSettings(true, "WARN", "INFO", "g"),
                        List.of(new Layer("l", 2, digest, 3, 4)));
        return List.of(
                ENTRIES,
                zipOf(ENTRIES),
                "export A=b # c\nD=\"e\\n\nf\"\nG='h'".getBytes(StandardCharsets.UTF_8),
                manifest.toBytes(),
                manifest.with(options).toBytes());
    }

    public static void fuzzerTestOneInput(final byte[] input) {
        try {
            final Manifest manifest = Manifest.parse(input);
            Findings.check(
                    manifest.equals(Manifest.parse(manifest.toBytes())), "a manifest changes");
        } catch (final IOException refused) {
            Findings.checkOneLine(refused);
        }
        ScratchFile.rewrite(FILE, input);
        try {
            EnvFile.read(FILE);
        } catch (final UserError refused) {
            Findings.checkOneLine(refused);
        }
        try {
            ParameterOverrides.parse(new String(input, StandardCharsets.UTF_8));
        } catch (final UserError refused) {
            Findings.checkOneLine(refused);
        }
        try {
            new Glob(new String(input, 0, Math.min(input.length, 256), StandardCharsets.UTF_8))
                    .matches("a/b.js");
        } catch (final BadCode refused) {
            Findings.checkOneLine(refused);
        }
        try {
            unpack();
            ScratchFile.rewrite(FILE, zipOf(input));
            unpack();
        } catch (final IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    /** What is taken can be unpacked, and leads nowhere else. */
    private static void unpack() throws IOException {
        try {
            Archive.of(FILE);
        } catch (final BadCode refused) {
            Findings.checkOneLine(refused);
            return;
        }
        try {
            Archive.unpack(FILE, UNPACKED, bytes -> {});
            try (Stream<Path> files = Files.walk(UNPACKED)) {
                for (final Path file : files.filter(Files::exists).toList()) {
                    Findings.check(
                            file.toRealPath().startsWith(UNPACKED.toRealPath()),
                            file + " leads out");
                }
            }
        } finally {
            FileTrees.delete(UNPACKED);
        }
    }

    /** A line is a name, or {@code link>target}. */
    private static byte[] zipOf(final byte[] lines) {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipArchiveOutputStream zip = new ZipArchiveOutputStream(bytes)) {
            for (final String line :
                    new String(lines, 0, Math.min(lines.length, 2_048), StandardCharsets.UTF_8)
                            .split("\n")) {
                final String[] parts = line.split(">", 2);
                final ZipArchiveEntry entry = new ZipArchiveEntry(parts[0]);
                entry.setTime(0);
                entry.setUnixMode(parts.length == 2 ? UnixStat.LINK_FLAG : UnixStat.FILE_FLAG);
                zip.putArchiveEntry(entry);
                zip.write(parts[parts.length - 1].getBytes(StandardCharsets.UTF_8));
                zip.closeArchiveEntry();
            }
        } catch (final IOException ex) {
            throw new UncheckedIOException(ex);
        }
        return bytes.toByteArray();
    }
}
