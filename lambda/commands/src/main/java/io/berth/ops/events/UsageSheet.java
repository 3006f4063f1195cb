package io.berth.ops.events;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.events.usage.Usage;
import io.berth.events.usage.UsageRow;
import io.berth.ops.output.TextTable;
import io.berth.text.PlainText;
import java.io.PrintStream;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Adds up hours of usage, and formats the sums as a table, CSV or JSON. */
final class UsageSheet {
    private static final List<String> COLUMNS =
            List.of(
                    "tenant",
                    "function",
                    "start",
                    "requests",
                    "durationSeconds",
                    "gbSeconds",
                    "cpuSeconds",
                    "provisionedGbSeconds");

    private static final String APPLICATION = "application";

    /** A spreadsheet takes a cell with such a start for a formula. */
    private static final Pattern FORMULA =
            Pattern.compile("[\\s\\p{Z}]*[=+\\-@\uFF1D\uFF0B\uFF0D\uFF20]|[\\t\\r\\n]");

    private static final int DECIMALS = 6;

    private final Unit unit;
    private final long fromMs;
    private final Map<Key, Usage> sums =
            new TreeMap<>(
                    Comparator.comparing(Key::tenant)
                            .thenComparing(Key::function)
                            .thenComparingLong(Key::startMs));

    /** The application of each function that has one, by tenant. */
    private final Map<String, Map<String, String>> applications = new HashMap<>();

    /** The time that one row covers. */
    enum Unit {
        HOUR,
        DAY,
        MONTH,
        TOTAL
    }

    private record Key(String tenant, String function, long startMs) {}

    UsageSheet(final Unit unit, final long fromMs) {
        this.unit = unit;
        this.fromMs = fromMs;
    }

    void add(final UsageRow row) {
        final LocalDate day =
                LocalDate.ofInstant(Instant.ofEpochMilli(row.hourMs()), ZoneOffset.UTC);
        final long startMs =
                switch (unit) {
                    case HOUR -> row.hourMs();
                    case DAY -> TimeUnit.DAYS.toMillis(day.toEpochDay());
                    case MONTH -> TimeUnit.DAYS.toMillis(day.withDayOfMonth(1).toEpochDay());
                    case TOTAL -> fromMs;
                };
        sums.merge(
                new Key(row.tenant(), row.function(), Math.max(fromMs, startMs)),
                row.usage(),
                Usage::plus);
    }

    List<String> tenants() {
        return sums.keySet().stream().map(Key::tenant).distinct().toList();
    }

    void setApplications(final String tenant, final Map<String, String> byFunction) {
        applications.put(tenant, byFunction);
    }

    int size() {
        return sums.size();
    }

    Usage total() {
        return sums.values().stream().reduce(Usage.ZERO, Usage::plus);
    }

    static String time(final long ms) {
        return Instant.ofEpochMilli(ms).toString();
    }

    static Map<String, Object> amounts(final Usage usage) {
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("requests", usage.requests());
        report.put("durationSeconds", decimal(usage.durationUs() / 1e6));
        report.put("gbSeconds", decimal(usage.gbSeconds()));
        report.put("cpuSeconds", decimal(usage.cpuSeconds()));
        report.put("provisionedGbSeconds", decimal(usage.provisionedGbSeconds()));
        return report;
    }

    private static BigDecimal decimal(final double value) {
        return BigDecimal.valueOf(value).setScale(DECIMALS, RoundingMode.HALF_EVEN);
    }

    List<Map<String, Object>> reports() {
        final List<Map<String, Object>> reports = new ArrayList<>();
        sums.forEach(
                (key, usage) ->
                        reports.add(reportOf(key.tenant, key.function, time(key.startMs), usage)));
        return reports;
    }

    private Map<String, Object> reportOf(
            final String tenant, final String function, final String start, final Usage usage) {
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("tenant", tenant);
        report.put("function", function);
        report.put("start", start);
        report.putAll(amounts(usage));
        report.put(
                APPLICATION,
                applications.getOrDefault(tenant, Map.of()).getOrDefault(function, ""));
        return report;
    }

    void printTable(final PrintStream out) {
        final List<Map<String, Object>> rows = reports();
        rows.add(reportOf("total", "", "", total()));
        final TextTable<Map<String, Object>> table =
                TextTable.of(rows)
                        .column("TENANT", row -> PlainText.printable((String) row.get("tenant")))
                        .column(
                                "FUNCTION",
                                row -> PlainText.printable((String) row.get("function")))
                        .column("FROM", row -> row.get("start"))
                        .column("REQUESTS", row -> row.get("requests"))
                        .column("GB-SECONDS", row -> brief(row.get("gbSeconds")))
                        .column("CPU-SECONDS", row -> brief(row.get("cpuSeconds")))
                        .column(
                                "PROVISIONED GB-SECONDS",
                                row -> brief(row.get("provisionedGbSeconds")));
        if (rows.stream().anyMatch(row -> !row.get(APPLICATION).equals(""))) {
            table.column("APPLICATION", row -> PlainText.printable((String) row.get(APPLICATION)));
        }
        table.print(out);
    }

    private static BigDecimal brief(final Object amount) {
        return ((BigDecimal) amount).setScale(3, RoundingMode.HALF_EVEN);
    }

    /** Prints RFC 4180 in UTF-8, whatever the terminal's encoding is. */
    void printCsv(final PrintStream out, final boolean withApplication) {
        final List<String> columns = new ArrayList<>(COLUMNS);
        if (withApplication) {
            columns.add(APPLICATION);
        }
        out.writeBytes((String.join(",", columns) + "\r\n").getBytes(UTF_8));
        for (final Map<String, Object> row : reports()) {
            out.writeBytes(
                    columns.stream()
                            .map(column -> cell(row.get(column)))
                            .collect(Collectors.joining(",", "", "\r\n"))
                            .getBytes(UTF_8));
        }
    }

    private static String cell(final Object value) {
        if (value instanceof String text) {
            // Where the separator is a semicolon, a spreadsheet would start a new cell after one.
            final String safe =
                    Stream.of(text.split(";", -1))
                            .map(part -> FORMULA.matcher(part).lookingAt() ? "'" + part : part)
                            .collect(Collectors.joining(";"));
            return '"' + safe.replace("\"", "\"\"") + '"';
        }
        return value instanceof BigDecimal amount ? amount.toPlainString() : value.toString();
    }
}
