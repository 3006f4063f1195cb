package io.berth.front.lambda;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.control.ControlJson;
import io.berth.front.http.LambdaError;
import io.berth.json.Json;
import io.berth.logs.LogLine;
import io.berth.logs.search.LogPage;
import io.berth.logs.search.LogSelection;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogFilterTest {
    private static final String NODE_PREFIX = "2030-01-31T12:00:00.000Z\tid\t";

    private static LogLine line(final String requestId, final String text) {
        return new LogLine(1, "worker", "f", "", requestId, text);
    }

    private static LogFilter.Page apply(
            final String text, final String level, final List<LogLine> lines) {
        return new LogFilter(text, level).apply(new LogPage(lines, false, Map.of(), Map.of()));
    }

    private static List<String> shown(final LogFilter.Page page) {
        return page.lines().stream().flatMap(line -> line.shown().stream()).toList();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "INFO  | an ERROR in the middle",
                "INFO  | ERRORS are counted",
                "DEBUG | " + NODE_PREFIX + "DEBUG\tdetail",
                "WARN  | [WARNING]\t" + NODE_PREFIX + "slow",
                "ERROR | '\033[31mFATAL\033[0m no disk'",
                "ERROR | java.io.IOException: gone",
                "ERROR | {\"message\": \"x\", \"level\": \"critical\"}",
                "INFO  | {\"message\": \"ERROR\"}"
            })
    void shouldFindTheLevel(final LogSelection.Level level, final String text) {
        assertEquals(level, apply(null, null, List.of(line("a", text))).lines().get(0).level());
    }

    @Test
    void shouldKeepAStackTraceWithItsErrorAmongOtherCalls() {
        final List<LogLine> lines =
                List.of(
                        line("a", "[ERROR] KeyError: 'name'"),
                        line("b", "  indented, but of another call"),
                        line("a", "Traceback (most recent call last):"),
                        line("a", "\u00a0\u00a0File \"report.py\""),
                        line("a", "done"));
        final List<String> error =
                List.of(lines.get(0).text(), lines.get(2).text(), lines.get(3).text());

        assertEquals(error, shown(apply("", "warn", lines)));
        assertEquals(error, shown(apply(" REPORT.py ", "", lines)));
        assertEquals(List.of(), shown(apply("report.*", "", lines)));
    }

    @Test
    void shouldSearchMoreLinesThanItShows() {
        final List<LogLine> lines =
                IntStream.range(0, 600).mapToObj(i -> line("a", "line " + i + ".")).toList();

        final LogFilter.Page many = apply("line", "", lines);

        assertTrue(new LogFilter("line", "").linesToRead() >= lines.size());
        assertEquals(List.of("line 0."), shown(apply("line 0.", "", lines)));
        assertEquals(
                List.of(true, 500, "line 100."),
                List.of(many.cut(), many.lines().size(), shown(many).get(0)));
    }

    @Test
    void shouldKeepTheReleasedFieldsOfALine() throws IOException {
        final LogLine line = line("a", NODE_PREFIX + "INFO\thello");

        final byte[] json = Json.bytes(apply("", "", List.of(line)));

        assertEquals(List.of(line), ControlJson.read(json, LogPage.class).lines());
    }

    @Test
    void shouldNameTheLevelsForAnUnknownOne() {
        assertEquals(
                "The level must be DEBUG, INFO, WARN or ERROR.",
                assertThrows(LambdaError.class, () -> new LogFilter("", "loud")).getMessage());
    }
}
