package io.berth.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.TypeConversionException;

class MegabytesConverterTest {
    @ParameterizedTest
    @CsvSource({
        "256,256",
        "256MB,256",
        "256M,256",
        "256MiB,256",
        "256 MB,256",
        "1GB,1024",
        "1g,1024",
        "1.5GiB,1536",
        "0,0",
        "-1,-1"
    })
    void shouldReadASize(final String text, final int megabytes) {
        assertEquals(megabytes, new MegabytesConverter().convert(text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "MB",
                "256kB",
                "256B",
                "0.5",
                "0.1GB",
                "4194304GB",
                "99999999999999999999"
            })
    void shouldRejectWhatIsNotAWholeNumberOfMegabytes(final String text) {
        assertThrows(TypeConversionException.class, () -> new MegabytesConverter().convert(text));
    }
}
