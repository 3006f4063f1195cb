package io.berth.worker.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

class FunctionErrorTest {
    @Test
    void shouldKeepNothingOfWhatRuntimesHavePosted() {
        final long before = liveHeap();
        for (int i = 0; i < 2_000; i++) {
            final String posted = "{\"" + i + "n".repeat(20_000) + "\":1,\"errorType\":\"Odd\"}";
            assertEquals("Odd", FunctionError.posted(null, posted.getBytes(UTF_8)).type());
        }
        assertTrue(liveHeap() - before < 20 << 20);
    }

    private static long liveHeap() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
