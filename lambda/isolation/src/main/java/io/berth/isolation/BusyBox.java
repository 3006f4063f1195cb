package io.berth.isolation;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The host's statically linked BusyBox, which starts a guest that has an image. Any other program
 * would load the image's libraries, and might do so before the guest has lost its privileges.
 */
final class BusyBox {
    /** The program's path in the guest. */
    static final String IN_GUEST = GuestImage.OWN + "/busybox";

    // From the 64-bit ELF format.
    private static final int MAGIC = 0x464c457f;
    private static final int CLASS_AT = 4;
    private static final int SEGMENTS_AT = 32;
    private static final int SEGMENT_SIZE_AT = 54;
    private static final int SEGMENT_COUNT_AT = 56;
    private static final int INTERPRETER = 3;

    private BusyBox() {}

    /** Looks anew each time, because a package can replace the program with a dynamic one. */
    static Optional<Path> find() {
        return Stream.of("busybox", "busybox.static")
                .flatMap(name -> Programs.find(name).stream())
                .map(Path::of)
                .filter(BusyBox::isStatic)
                .findFirst();
    }

    static Path require() throws IOException {
        return find().orElseThrow(
                        () ->
                                new IOException(
                                        "images need a statically linked BusyBox on the worker (package busybox-static)"));
    }

    static boolean isStatic(final Path program) {
        try (InputStream in = Files.newInputStream(program)) {
            final ByteBuffer head =
                    ByteBuffer.wrap(in.readNBytes(4_096)).order(ByteOrder.LITTLE_ENDIAN);
            for (int i = 0; i < head.getChar(SEGMENT_COUNT_AT); i++) {
                if (head.getInt(head.getInt(SEGMENTS_AT) + i * head.getChar(SEGMENT_SIZE_AT))
                        == INTERPRETER) {
                    return false;
                }
            }
            return head.getInt(0) == MAGIC && head.get(CLASS_AT) == 2;
        } catch (final IOException | IndexOutOfBoundsException other) {
            return false;
        }
    }

    /**
     * Returns the command prefix that changes from root to a user. It takes numbers, so it reads no
     * file.
     */
    static String become(final long user) {
        return "%1$s nsenter -F -S %2$s -G %2$s -- %1$s setpriv --inh-caps=-setuid,-setgid"
                .formatted(IN_GUEST, user);
    }
}
