package io.berth.proof.disk;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;

/** The ways in which the drill corrupts a file. */
enum FileFault {
    FLIPPED_BIT,
    ZEROED_PAGE,
    TRUNCATION;

    private static final int PAGE = 4096;

    /** Damages a file at a random place of its used part, and returns the offset. */
    long applyTo(final Path file, final Random random) throws IOException {
        final byte[] content = Files.readAllBytes(file);
        int used = content.length;
        while (used > 1 && content[used - 1] == 0) {
            used--;
        }
        final int at = random.nextInt(used);
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            switch (this) {
                case FLIPPED_BIT -> {
                    out.seek(at);
                    out.write(content[at] ^ 1 << random.nextInt(Byte.SIZE));
                }
                case ZEROED_PAGE -> {
                    final int page = at / PAGE * PAGE;
                    out.seek(page);
                    out.write(new byte[Math.min(PAGE, content.length - page)]);
                }
                case TRUNCATION -> out.setLength(at);
            }
        }
        return at;
    }
}
