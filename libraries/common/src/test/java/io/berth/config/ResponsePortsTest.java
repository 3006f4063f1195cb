package io.berth.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ResponsePortsTest {
    @ParameterizedTest
    @CsvSource({", 0, 0", "ephemeral, 0, 0", "Fixed, 20116, 20149", "30000 - 30015, 30000, 30015"})
    void shouldReadARangeOrItsName(final String text, final int first, final int last) {
        assertEquals(new ResponsePorts(first, last), ResponsePorts.parse(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"yes", "30000", "30000-30014", "30100-30000", "0-100", "65500-65536"})
    void shouldSayWhatIsAllowedInsteadOfAnUnusableRange(final String text) {
        assertEquals(
                "berth.response.ports="
                        + text
                        + " is not allowed: expected ephemeral, fixed, or at least 16 ports"
                        + " between 1024 and 65535, such as 20116-20149",
                assertThrows(ConfigurationException.class, () -> ResponsePorts.parse(text))
                        .getMessage());
    }
}
