package io.berth.ops.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.errors.UserError;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PayloadOptionsTest {
    @ParameterizedTest
    @CsvSource({
        "0, 0",
        "65536, 65536",
        "64k, 65536",
        "' 64 KiB ', 65536",
        "1.5m, 1572864",
        "6MB, 6291556",
        "6m, 6291556",
        "6291556B, 6291556"
    })
    void shouldReadSizesAsPeopleWriteThem(final String text, final int bytes) {
        assertEquals(bytes, PayloadOptions.bytesOf(text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "-1", "7MB", "6291557", "1g", "1.5", "6,5m", "99999999999999999999"})
    void shouldSayWhatWouldBeRight(final String text) {
        assertEquals(
                "--max-payload is 0 to 6MB, as in 65536, 256k or 6MB, not '" + text + "'",
                assertThrows(UserError.class, () -> PayloadOptions.bytesOf(text)).getMessage());
    }
}
