package io.berth.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.TypeConversionException;

class TimeConverterTest {
    private final TimeConverter times = new TimeConverter();

    @Test
    void shouldReadTimesAsPeopleWriteThem() {
        for (final String text :
                List.of(
                        "2026-03-01",
                        " 2026-03-01 00:00 ",
                        "2026-03-01t00:00:00z",
                        "2026-03-01T02:00+02:00")) {
            assertEquals(Instant.parse("2026-03-01T00:00:00Z"), times.convert(text), text);
        }
        assertEquals(7 * 24, Duration.between(times.convert("7d"), Instant.now()).toHours());
        for (final String text : List.of("", "7", "yesterday", "2026-02-30", "+999999999-01-01")) {
            assertThrows(TypeConversionException.class, () -> times.convert(text), text);
        }
    }
}
