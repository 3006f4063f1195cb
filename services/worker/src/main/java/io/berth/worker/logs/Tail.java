package io.berth.worker.logs;

import java.util.Arrays;

/** The last bytes of what was printed during a call. */
final class Tail {
    static final int BYTES = 4_096;

    private final byte[] kept = new byte[BYTES];
    private int length;

    void add(final byte[] bytes, final int offset, final int count) {
        final int taken = Math.min(count, BYTES);
        final int staying = Math.min(length, BYTES - taken);
        System.arraycopy(kept, length - staying, kept, 0, staying);
        System.arraycopy(bytes, offset + count - taken, kept, staying, taken);
        length = staying + taken;
    }

    void endLine() {
        if (length > 0 && kept[length - 1] != '\n') {
            add(new byte[] {'\n'}, 0, 1);
        }
    }

    /** Without the rest of a character that was cut. */
    byte[] bytes() {
        int first = 0;
        while (length == BYTES && first < 3 && continuesCharacter(kept[first])) {
            first++;
        }
        return Arrays.copyOfRange(kept, first, length);
    }

    static boolean continuesCharacter(final byte utf8) {
        return (utf8 & 0xC0) == 0x80;
    }
}
