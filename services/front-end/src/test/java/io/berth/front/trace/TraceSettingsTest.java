package io.berth.front.trace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import java.net.URI;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TraceSettingsTest {
    private static TraceSettings read(final String key, final String value) {
        final Properties file = new Properties();
        file.setProperty("berth.front.trace." + key, value);
        return TraceSettings.read(new ProcessProperties(file, Map.of(), new Properties()));
    }

    @Test
    void shouldBeOffWithoutAnEndpoint() {
        assertEquals(new TraceSettings(null, Map.of(), 0.01, true), read("endpoint", ""));
        assertFalse(read("endpoint", "Off").isOn());
    }

    @ParameterizedTest
    @CsvSource({
        "localhost:4318, http://localhost:4318/v1/traces",
        "HTTP://[::1]:4318/, http://[::1]:4318/v1/traces",
        "https://collector.example/otlp, https://collector.example/otlp/v1/traces",
        "\"http://127.0.0.1:4318/v1/traces/\", http://127.0.0.1:4318/v1/traces"
    })
    void shouldCompleteAnEndpoint(final String typed, final URI expected) {
        assertEquals(expected, read("endpoint", typed).endpoint());
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.005", ".005", "0,005", "0.5%", "0.5 %"})
    void shouldReadAShareAsAFractionOrAPercentage(final String typed) {
        assertEquals(0.005, read("sample", typed).share());
    }

    @Test
    void shouldReadHeadersAsVendorsGiveThem() {
        assertEquals(
                Map.of("Authorization", "Basic a+b==", "x-team", "1,2"),
                read("headers", "Authorization=Basic%20a+b==, x-team = 1%2C2").headers());
    }

    @ParameterizedTest
    @CsvSource({
        "endpoint, true",
        "endpoint, grpc://localhost:4317",
        "endpoint, http://localhost:99999",
        "endpoint, http://user:secret@localhost",
        "sample, 5",
        "sample, 101%",
        "sample, -1",
        "sample, NaN",
        "headers, secret",
        "headers, a=secret%",
        "headers, a=secret%0D%0Ab: c"
    })
    void shouldRefuseAValueInOneLineWithoutItsSecret(final String key, final String value) {
        final String message =
                assertThrows(ConfigurationException.class, () -> read(key, value)).getMessage();
        assertTrue(
                message.startsWith("berth.front.trace." + key) && !message.contains("secret"),
                message);
    }
}
