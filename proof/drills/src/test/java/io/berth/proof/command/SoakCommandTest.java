package io.berth.proof.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.ops.BerthCommand;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SoakCommandTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--runtime Node | --runtime needs --start",
                "--start --runtime ruby | --runtime is node or python, not ruby",
                "--start --runtime node --tenants 2 | --runtime uses one tenant: omit --tenants",
                "--start --runtime python --history h | a front end records no history: omit --history or --runtime",
                "--percentiles plot.pdf | --percentiles plot.pdf must end in .svg"
            })
    void shouldRefuseInOneLineBeforeItStartsAnything(final String options, final String line) {
        final ByteArrayOutputStream printed = new ByteArrayOutputStream();
        final PrintStream stream = new PrintStream(printed, true, UTF_8);
        final String[] words = ("soak --rate 1 --duration 1 " + options).split(" ");
        assertEquals(2, BerthCommand.execute(stream, stream, words));
        assertEquals("berth: " + line, printed.toString(UTF_8).strip());
    }
}
