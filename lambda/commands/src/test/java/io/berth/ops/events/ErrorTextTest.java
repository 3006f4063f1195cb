package io.berth.ops.events;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ErrorTextTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{\"errorType\":\"Error\",\"errorMessage\":\"no \\\"such\\\"\\norder\",\"trace\":[\"Err... | Error: no \"such\" order",
                "{\"errorMessage\": \"caf\\u00e9\", \"errorType\": \"KeyError\"} | KeyError: café",
                "{\"errorMessage\": \"cut in an escape \\u00... | `cut in an escape `",
                "{\"errorMessage\": \"bad \\x escape\"} | bad \\x escape",
                "the function does not exist | the function does not exist"
            })
    void shouldShowTheTypeAndMessageEvenOfJsonThatIsCut(final String stored, final String shown) {
        assertEquals(shown, ErrorText.of(stored));
    }
}
