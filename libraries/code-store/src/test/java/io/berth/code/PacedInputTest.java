package io.berth.code;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PacedInputTest {
    private final byte[] content = new byte[200 * PacedInput.STEP_BYTES];
    private final List<Long> pausesNs = new ArrayList<>();
    private long nowNs;
    private long lateNs;

    private final PacedInput in =
            new PacedInput(
                    new ByteArrayInputStream(content),
                    () -> nowNs,
                    pauseNs -> {
                        pausesNs.add(pauseNs);
                        nowNs += pauseNs + lateNs;
                    });

    private void work(final int steps, final long stepNs) throws IOException {
        for (int i = 0; i < steps; i++) {
            nowNs += stepNs;
            assertEquals(PacedInput.STEP_BYTES, in.read(new byte[2 * PacedInput.STEP_BYTES]));
        }
    }

    @Test
    void shouldPassTheContentUnchanged() throws IOException {
        new Random(1).nextBytes(content);
        assertArrayEquals(content, in.readAllBytes());
    }

    @Test
    void shouldPauseBrieflyAndByTimeOnAnIdleHost() throws IOException {
        lateNs = 60_000;
        work(40, PacedInput.WORK_NS / 4);
        assertEquals(Collections.nCopies(10, PacedInput.SHORTEST_PAUSE_NS), pausesNs);
    }

    @Test
    void shouldLengthenThePausesUpToALimitWhileTheyEndLate() throws IOException {
        lateNs = 3_000_000;
        work(10, PacedInput.WORK_NS);
        assertEquals(PacedInput.LONGEST_PAUSE_NS, Collections.max(pausesNs));

        lateNs = 0;
        work(100, PacedInput.WORK_NS);
        assertEquals(PacedInput.SHORTEST_PAUSE_NS, pausesNs.get(pausesNs.size() - 1));
    }

    @Test
    void shouldPaceThePartsOfLayersButNoZips() {
        final InputStream file = InputStream.nullInputStream();
        assertInstanceOf(PacedInput.class, PacedInput.ifPart(CodeStore.PART_BYTES, file));
        assertSame(file, PacedInput.ifPart(50 << 20, file));
        assertSame(file, PacedInput.ifPart(1 << 20, file));
    }
}
