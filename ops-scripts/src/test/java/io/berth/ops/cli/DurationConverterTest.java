package io.berth.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.TypeConversionException;

class DurationConverterTest {
    @ParameterizedTest
    @CsvSource({
        "off, 0",
        "0, 0",
        "5ms, 5",
        "2 s, 2000",
        "30 seconds, 30000",
        "15min, 900000",
        "5 minutes, 300000",
        "1 hour, 3600000"
    })
    void shouldReadDurationsAsPeopleTypeThem(final String text, final long milliseconds) {
        assertEquals(Duration.ofMillis(milliseconds), new DurationConverter.OrOff().convert(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"300", "5M", "5 months", "off", "25 hours"})
    void shouldRefuseAnAmbiguousOrExcessiveDuration(final String text) {
        assertThrows(TypeConversionException.class, () -> new DurationConverter().convert(text));
    }
}
