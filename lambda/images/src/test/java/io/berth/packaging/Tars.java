package io.berth.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;

/** Makes the layers of images, sound or not. */
final class Tars {
    private Tars() {}

    /**
     * An entry is {@code directory/}, {@code file}, {@code file MODE CONTENT}, {@code link ->
     * target}, {@code hard-link => target}, {@code name device} or {@code name attribute VALUE}.
     */
    static byte[] of(final String... entries) throws IOException {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (TarArchiveOutputStream tar = new TarArchiveOutputStream(bytes, "UTF-8")) {
            tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
            for (final String text : entries) {
                final String[] words = (text + " 644 x").split(" ");
                final byte type =
                        switch (words[1]) {
                            case "->" -> TarConstants.LF_SYMLINK;
                            case "=>" -> TarConstants.LF_LINK;
                            case "device", "attribute" -> TarConstants.LF_CHR;
                            default ->
                                    words[0].endsWith("/")
                                            ? TarConstants.LF_DIR
                                            : TarConstants.LF_NORMAL;
                        };
                final TarArchiveEntry entry = new TarArchiveEntry(words[0], type, true);
                final byte[] content =
                        (type == TarConstants.LF_NORMAL ? words[2] : "").getBytes(UTF_8);
                entry.setSize(content.length);
                entry.setModTime(1_000L * (text.hashCode() >>> 2));
                if (type == TarConstants.LF_NORMAL) {
                    entry.setMode(Integer.parseInt(words[1], 8));
                } else if (words[1].equals("attribute")) {
                    entry.addPaxHeader("note", words[2]);
                } else if (words[1].endsWith(">")) {
                    entry.setLinkName(words[2]);
                }
                tar.putArchiveEntry(entry);
                tar.write(content);
                tar.closeArchiveEntry();
            }
        }
        return bytes.toByteArray();
    }

    static byte[] gzip(final byte[] plain) throws IOException {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(plain);
        }
        return bytes.toByteArray();
    }
}
