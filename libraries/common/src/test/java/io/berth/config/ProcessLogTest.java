package io.berth.config;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class ProcessLogTest {
    @Test
    void shouldWriteOneLineWithDateTimeAndProcess() {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new ProcessLog(new PrintStream(bytes, true, StandardCharsets.UTF_8), "berth node 0")
                .accept("it failed:\n\tno disk\n");
        final String text = bytes.toString(StandardCharsets.UTF_8);
        assertTrue(
                text.matches(
                        "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}Z"
                                + " berth node 0: it failed: \\| no disk\\R"),
                text);
    }
}
