package io.berth.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AeronMemberTest {
    @ParameterizedTest
    @CsvSource({
        "CommonContext, File renamed,        NoSuchFieldException: renamed",
        "CommonContext, Path aeronDirectory, ClassCastException: its type is File",
        "Renamed,       File aeronDirectory, ClassNotFoundException: io.aeron.Renamed"
    })
    void shouldNameAChangedMemberInOneLine(
            final String className, final String declaration, final String cause) {
        assertEquals(
                "this version of Aeron or Java is not supported: Berth needs '%s' in io.aeron.%s (java.lang.%s)"
                        .formatted(declaration, className, cause),
                assertThrows(
                                DriverStartException.class,
                                () -> AeronMember.find(className, declaration))
                        .getMessage());
    }
}
