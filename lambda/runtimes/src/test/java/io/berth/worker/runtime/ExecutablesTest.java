package io.berth.worker.runtime;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ExecutablesTest {
    private static final String LOADER = "/lib/ld-musl-x86_64.so.1";

    /** Returns the start of a program whose second segment has this type. */
    private static byte[] elf(final int segmentType) {
        return ByteBuffer.allocate(256)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put("\u007fELF\2\1".getBytes(ISO_8859_1))
                .putLong(32, 64)
                .putShort(54, (short) 56)
                .putShort(56, (short) 2)
                .putInt(120, segmentType)
                .putLong(128, 200)
                .put(200, LOADER.getBytes(ISO_8859_1))
                .array();
    }

    private static Optional<String> interpreterIn(final byte[] head) {
        return Executables.interpreterIn(new String(head, ISO_8859_1));
    }

    @Test
    void shouldFindTheLoaderOnlyOfADynamicProgram() {
        assertEquals(Optional.of(LOADER), interpreterIn(elf(3)));
        assertEquals(Optional.empty(), interpreterIn(elf(1)));
    }

    @Test
    void shouldFindTheInterpreterOfAScript() {
        assertEquals(Optional.of("/bin/sh"), Executables.interpreterIn("#! /bin/sh -e\n"));
        assertEquals(Optional.empty(), Executables.interpreterIn("#!sh\n"));
        assertEquals(Optional.empty(), Executables.interpreterIn("echo /bin/sh\n"));
    }

    @Test
    void shouldFindAPathOrNothingInADamagedProgram() {
        final Random random = new Random(52);
        for (int round = 0; round < 20_000; round++) {
            final byte[] head = elf(3);
            random.ints(8, 6, head.length).forEach(at -> head[at] = (byte) random.nextInt());
            final String start = new String(head, 0, 1 + random.nextInt(head.length), ISO_8859_1);
            assertTrue(Executables.interpreterIn(start).orElse("/").matches("/[!-~]*"), start);
        }
    }
}
