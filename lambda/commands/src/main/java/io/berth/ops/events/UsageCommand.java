package io.berth.ops.events;

import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.events.usage.UsageGap;
import io.berth.events.usage.UsageReport;
import io.berth.events.usage.UsageRow;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.TimeConverter;
import io.berth.ops.logs.AppFunctions;
import io.berth.text.PlainText;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code berth usage}. */
@Command(
        name = "usage",
        description = {
            "Shows what functions have used: requests, GB-seconds, CPU-seconds and provisioned GB-seconds.",
            "Without --tenant, it covers all tenants and needs an operator's key. Times are in UTC, and a period includes every hour that it touches."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  berth usage --tenant shop",
            "  berth usage --from 2026-03-01 --to 2026-04-01 --by month --csv > march.csv"
        })
public final class UsageCommand extends StoreCommand {
    private static final int MAX_ROWS = 200_000;

    @Option(
            names = "--tenant",
            paramLabel = "TENANT",
            description = "Only this tenant, for which its owner's key is enough.")
    private String tenant;

    @Option(
            names = "--function",
            paramLabel = "NAME",
            description = "Only this function, as NAME or TENANT/NAME.")
    private String function;

    @Option(
            names = "--from",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description =
                    "The period's start: an age such as 7d, 2026-03-01 or 2026-03-01T06:00 (default: 24 hours before its end).")
    private Instant from;

    @Option(
            names = "--to",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "The period's end, which is not part of it (default: now).")
    private Instant to;

    @Option(
            names = "--by",
            paramLabel = "UNIT",
            description = "The time that one row covers: hour (default), day, month or total.")
    private UsageSheet.Unit unit = UsageSheet.Unit.HOUR;

    @Option(
            names = "--csv",
            description = "Print CSV, which is safe to open in a spreadsheet, instead of a table.")
    private boolean csv;

    @Option(
            names = "--app-column",
            description =
                    "Add each function's application to the CSV, as the last column. The table and JSON always have it.")
    private boolean hasAppColumn;

    @Override
    Map<String, ?> ask() {
        Checks.check(tenant == null || !tenant.isBlank(), "--tenant must not be empty");
        Checks.check(
                function == null || !function.contains(":"),
                "usage covers all versions of a function: name it without a version or alias");
        final Instant end = to == null ? Instant.now() : to;
        final Instant start = from == null ? end.minus(Duration.ofDays(1)) : from;
        Checks.check(
                start.isBefore(end),
                to == null
                        ? "--from must be in the past"
                        : "--from must be before --to, which is not part of the period");
        final long fromMs = UsageRow.hourOf(start.toEpochMilli());
        final long toMs = UsageRow.hourOf(end.toEpochMilli() + UsageRow.HOUR_MS - 1);
        final int slash = tenant == null && function != null ? function.indexOf('/') : -1;
        final String owner =
                slash > 0 ? function.substring(0, slash) : Objects.toString(tenant, "");
        final String name = slash > 0 ? function.substring(slash + 1) : function;
        final UsageSheet sheet = new UsageSheet(unit, fromMs);
        store().usage()
                .read(
                        owner,
                        fromMs,
                        toMs,
                        row -> {
                            if (name == null || name.equals(row.function())) {
                                sheet.add(row);
                            }
                            Checks.check(
                                    sheet.size() <= MAX_ROWS,
                                    "the report has more than "
                                            + MAX_ROWS
                                            + " rows: shorten the period, or use --tenant or --by day");
                        });
        final List<UsageGap> gaps = store().usage().gaps(owner, fromMs, toMs);
        if (sheet.size() > 0 && (!csv || hasAppColumn || writesJson())) {
            addApplications(sheet);
        }
        if (csv) {
            sheet.printCsv(out, hasAppColumn);
            Checks.resultWritten(out);
        } else if (sheet.size() == 0) {
            out.println(
                    "no usage"
                            + (name == null ? "" : " of function " + PlainText.printable(name))
                            + (owner.isEmpty() ? "" : " in tenant " + PlainText.printable(owner))
                            + " from "
                            + UsageSheet.time(fromMs)
                            + " to "
                            + UsageSheet.time(toMs));
        } else {
            sheet.printTable(out);
        }
        warnOf(gaps);
        return report(sheet, fromMs, toMs, gaps);
    }

    /** The usage comes from the event store, so it is still shown if the balancer is down. */
    private void addApplications(final UsageSheet sheet) {
        try (AdminSession session = connection.connect()) {
            for (final String owner : sheet.tenants()) {
                sheet.setApplications(owner, new AppFunctions(session, owner).byFunction());
            }
        } catch (final IOException | Failure unknown) {
            final String reason = "the applications are unknown: " + Errors.reason(unknown);
            if (hasAppColumn) {
                throw new Failure(reason, unknown);
            }
            output.warn(reason);
        }
    }

    private void warnOf(final List<UsageGap> gaps) {
        for (final UsageGap gap : gaps) {
            output.tell(
                    "warning: %s%s stopped reporting after %s; calls that it ended between then and its next start may be missing"
                            .formatted(
                                    gap.worker().startsWith(UsageReport.FRONT_END) ? "" : "worker ",
                                    PlainText.printable(gap.worker()),
                                    Instant.ofEpochMilli(gap.lastReportMs())));
        }
    }

    private static Map<String, ?> report(
            final UsageSheet sheet, final long fromMs, final long toMs, final List<UsageGap> gaps) {
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("from", UsageSheet.time(fromMs));
        report.put("to", UsageSheet.time(toMs));
        report.put("rows", sheet.reports());
        report.put("total", UsageSheet.amounts(sheet.total()));
        report.put(
                "gaps",
                gaps.stream()
                        .map(
                                gap ->
                                        Map.of(
                                                "worker",
                                                gap.worker(),
                                                "lastReport",
                                                Instant.ofEpochMilli(gap.lastReportMs())
                                                        .toString()))
                        .toList());
        return report;
    }
}
