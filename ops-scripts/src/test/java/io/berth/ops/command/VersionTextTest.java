package io.berth.ops.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.errors.UserError;
import io.berth.wire.Route;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VersionTextTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "3|3",
                "v3|3",
                "3=100%|3",
                "latest|$LATEST",
                "$LATEST|$LATEST",
                "1 2=10%|1 (90%) and 2 (10%)",
                "2=10 1|1 (90%) and 2 (10%)",
                "1=90, 2=10|1 (90%) and 2 (10%)",
                "2 1=0.0001%|2 (99.9999%) and 1 (0.0001%)"
            })
    void shouldReadRoutesAsPeopleTypeThem(final String typed, final String shown) {
        assertEquals(shown, VersionText.of(route(typed)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "''|its number",
                ",|its number",
                "0|its number",
                "99999999999|its number",
                "1 2|add up",
                "2=10%|add up",
                "1=80 2=10|add up",
                "1 2=101|add up",
                "1 1=5|add up",
                "latest 2=5|published",
                "1 2=5 3=5|at two",
                "1 2=0.1|10% for a tenth"
            })
    void shouldSayWhatWouldBeRight(final String typed, final String advice) {
        final String line = assertThrows(UserError.class, () -> route(typed)).getMessage();
        assertTrue(line.contains(advice), line);
    }

    private static Route route(final String typed) {
        return VersionText.route(List.of(typed.split(" ")));
    }
}
