package io.berth.ops.events;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.events.usage.Usage;
import io.berth.events.usage.UsageRow;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UsageSheetTest {
    private static final Usage USAGE = new Usage(3, 1_500_000, 512_000, 250, 2_048_000);

    private static long at(final String time) {
        return Instant.parse(time + ":00:00Z").toEpochMilli();
    }

    private static String csv(final UsageSheet sheet) {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        sheet.printCsv(new PrintStream(bytes), false);
        return bytes.toString(UTF_8);
    }

    @Test
    void shouldAddUpTheHoursOfEachMonth() {
        final UsageSheet sheet = new UsageSheet(UsageSheet.Unit.MONTH, at("2026-02-15T06"));
        Stream.of("2026-02-28T23", "2026-03-01T00", "2026-03-31T23")
                .forEach(hour -> sheet.add(new UsageRow("shop", "f", at(hour), USAGE)));

        assertEquals(
                """
                tenant,function,start,requests,durationSeconds,gbSeconds,cpuSeconds,provisionedGbSeconds\r
                "shop","f","2026-02-15T06:00:00Z",3,1.500000,0.500000,0.000250,2.000000\r
                "shop","f","2026-03-01T00:00:00Z",6,3.000000,1.000000,0.000500,4.000000\r
                """,
                csv(sheet));
    }

    @Test
    void shouldAddTheApplicationToCsvOnlyOnRequest() {
        final UsageSheet sheet = new UsageSheet(UsageSheet.Unit.HOUR, 0);
        sheet.add(new UsageRow("shop", "f", 0, USAGE));
        sheet.add(new UsageRow("other", "f", 0, USAGE));
        final String before = csv(sheet);
        sheet.setApplications("shop", Map.of("f", "=cart"));
        final ByteArrayOutputStream wide = new ByteArrayOutputStream();
        sheet.printCsv(new PrintStream(wide), true);

        assertEquals(before, csv(sheet));
        assertEquals(
                List.of("application", "\"\"", "\"'=cart\""),
                wide.toString(UTF_8).lines().map(line -> line.split(",")[8]).toList());
        assertEquals("=cart", sheet.reports().get(1).get("application"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "=1+1|'=1+1",
                "-f|'-f",
                "` @a`|' @a",
                "a;+b|a;'+b",
                "a\",=b|a\"\",=b",
                "my-é|my-é"
            })
    void shouldKeepANameTextInASpreadsheet(final String name, final String cell) {
        final UsageSheet sheet = new UsageSheet(UsageSheet.Unit.HOUR, 0);
        sheet.add(new UsageRow("shop", name, 0, USAGE));

        assertTrue(csv(sheet).contains("\"shop\",\"" + cell + "\","), csv(sheet));
    }
}
