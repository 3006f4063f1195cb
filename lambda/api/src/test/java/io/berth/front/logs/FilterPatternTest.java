package io.berth.front.logs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.front.http.LambdaError;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FilterPatternTest {
    private static final Map<String, String> LINES =
            new TreeMap<>(
                    Map.of(
                            "a", "[ERROR 400] BAD REQUEST",
                            "b", "[ERROR 401] UNAUTHORIZED \"x\"",
                            "c", "10.0.0.1 frank [10/Oct 13:25] \"GET /a.html\" 404 1534",
                            "d",
                                    "{\"level\":\"WARN\",\"ms\":12.0,\"user\":{\"a.b\":true,\"ids\":[7,8]},\"gone\":null}",
                            "e",
                                    "2026-03-01T09:05:07.042Z\tid\tINFO\t{\"level\":\"INFO\",\"ms\":900} done"));

    @ParameterizedTest
    @CsvSource(
            delimiterString = " -> ",
            quoteCharacter = '`',
            textBlock =
                    """
                    `` -> abcde
                    " " -> abcde
                    ERROR -> ab
                    error -> ``
                    ERROR REQUEST -> a
                    "ERROR 401" -> b
                    "[ERROR" -> ab
                    "\\"x\\"" -> b
                    ?BAD ?frank -> ac
                    ?BAD ?frank UNAUTH -> b
                    ERROR -BAD -> b
                    -ERROR -"GET /" -> de
                    %40[01]\\]% -> ab
                    %^10\\.|done$% -> ce
                    %\\(% -> ``
                    { $.level = WARN } -> d
                    {$.level="*N*"} -> de
                    { $.level != "WARN" } -> e
                    { $.level = %^I% } -> e
                    { $.ms = 12 } -> d
                    { $.ms >= 12 && $.ms < 9e2 } -> d
                    { $.ms > 12 || $.ms <= 12 && $.level = X } -> e
                    { ($.ms > 12 || $.ms <= 12) && $.level = W* } -> d
                    { $.user.ids[1] = 8 } -> d
                    { $.user.ids[*] = 7 } -> d
                    { $.* = INFO } -> e
                    { $.user.['a.b'] IS TRUE } -> d
                    { $.user['a.b'] is false } -> ``
                    { $.gone IS NULL } -> d
                    { $.gone NOT EXISTS } -> e
                    [ip, user, time, request = "GET *.html", status = 4*, bytes > 1000] -> c
                    [ip = 10.*, rest] -> c
                    [..., status = 404 || status = 410, bytes] -> c
                    [time, id, level = INFO, ...] -> e
                    [kind = "ERROR 4*" && kind != *401, ...] -> a
                    [a, b, c, d, e, f, g] -> ``
                    [] -> abcde
                    """)
    void shouldMatchAsCloudWatchLogsDoes(final String text, final String expected) {
        final FilterPattern pattern = FilterPattern.parse(text);

        assertEquals(
                expected,
                LINES.keySet().stream()
                        .filter(name -> pattern.test().test(LINES.get(name)))
                        .collect(Collectors.joining()));
    }

    @ParameterizedTest
    @CsvSource(
            delimiterString = " -> ",
            quoteCharacter = '`',
            textBlock =
                    """
                    "open -> a closing " at character 6
                    %open -> a closing %
                    %(a+)+% -> cannot have groups
                    %[a% -> missing closing ]
                    %a{900}% -> too large
                    %a% %b% %c% -> at most 2
                    ERROR - -> a term
                    { level = 1 } -> '$'
                    { $.a > b } -> a number
                    { $.a = 1 -> '}'
                    { $.a[x] = 1 } -> an index
                    [ERROR] failed -> put it in double quotes
                    [a = 1 && b = 2] -> only one field
                    """)
    void shouldSayWhatIsWrong(final String text, final String expected) {
        final String message =
                assertThrows(LambdaError.class, () -> FilterPattern.parse(text)).getMessage();

        assertTrue(message.contains(expected), message);
    }

    @Test
    void shouldLetWorkersCheckOnlyTheTermsThatEveryMatchHas() {
        assertEquals(List.of("a", "b c"), FilterPattern.parse("a -x \"b c\" ?y %z%").terms());
    }

    @Test
    @Timeout(20)
    void shouldNotBacktrack() {
        assertFalse(
                FilterPattern.parse("%" + ".*a".repeat(20) + "b%").test().test("a".repeat(5_000)));
        assertFalse(
                FilterPattern.parse("[" + "..., a, ".repeat(20) + "z = b]")
                        .test()
                        .test("a ".repeat(5_000)));
    }
}
