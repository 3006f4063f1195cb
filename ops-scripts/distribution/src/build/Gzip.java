import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/**
 * Does what {@code gzip -9n} does, as Debian wants it for changelog and manual, on any machine.
 * Arguments: the version to fill in, the directory to write to, the files.
 */
public final class Gzip {
    private static final int EXTRA_FLAGS = 8;
    private static final byte BEST = 2;

    public static void main(final String[] args) throws IOException {
        final String version = args[0].replace('-', '~').toLowerCase(Locale.ROOT);
        final Path target = Files.createDirectories(Path.of(args[1]));
        for (int i = 2; i < args.length; i++) {
            final Path file = Path.of(args[i]);
            final String text = Files.readString(file).replace("@VERSION@", version);
            final ByteArrayOutputStream packed = new ByteArrayOutputStream();
            try (OutputStream out =
                    new GZIPOutputStream(packed) {
                        {
                            def.setLevel(Deflater.BEST_COMPRESSION);
                        }
                    }) {
                out.write(text.getBytes(StandardCharsets.UTF_8));
            }
            final byte[] bytes = packed.toByteArray();
            bytes[EXTRA_FLAGS] = BEST;
            Files.write(target.resolve(file.getFileName() + ".gz"), bytes);
        }
    }
}
