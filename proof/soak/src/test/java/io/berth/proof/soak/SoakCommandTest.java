package io.berth.proof.soak;

import static io.berth.testing.Berth.BERTH;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SoakCommandTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--runtime Node | --runtime needs --start",
                "--links | --links needs --start",
                "--start --runtime ruby | --runtime is node or python, not ruby",
                "--start --runtime node --tenants 2 | --runtime uses one tenant: omit --tenants",
                "--start --runtime python --history h | a front end records no history: omit --history or --runtime",
                "--payload 1 | --payload and --payloads need --function or --url",
                "--function f --header a:b | --header needs --url",
                "--function f --start | --start is for the test's temporary functions, and cannot be combined with --function or --url",
                "--url 127.0.0.1:1 --threshold booked:p99=1ms | HTTP does not show how a call was placed: give --threshold without CALLS",
                "--percentiles plot.pdf | --percentiles plot.pdf must end in .svg"
            })
    void shouldRefuseInOneLineBeforeItStartsAnything(final String options, final String line) {
        assertEquals(
                "berth: " + line,
                BERTH.run("soak --rate 1 --duration 1 " + options).exits(2).text().strip());
    }
}
