package io.berth.worker.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.util.List;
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

    @Test
    void shouldNameBothVersionsOnlyWhenAModuleFailsToLoad() {
        final String json =
                "{\"errorType\":\"%s\",\"errorMessage\":\"no%s\",\"cause\":{\"errorMessage\":\"x\"}}";
        for (final String type : List.of("ImportError", "ValueError")) {
            final FunctionError error =
                    FunctionError.posted(null, json.formatted(type, "").getBytes(UTF_8));
            assertEquals(
                    json.formatted(type, type.equals("ImportError") ? " (3.12)" : ""),
                    new String(error.withVersions(" (3.12)").body(), UTF_8));
        }
    }
}
