package io.berth.ops.command;

import io.berth.cluster.AuditEntry;
import io.berth.cluster.AuditPage;
import io.berth.control.AnyNode;
import io.berth.control.ControlChannel;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.errors.Failure;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ConnectOptions;
import io.berth.ops.cli.Names;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.cli.TimeConverter;
import io.berth.ops.output.TextTable;
import io.berth.text.PlainText;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code berth audit}. */
@Command(
        name = "audit",
        description = {
            "Shows who changed functions, keys, limits, policy or workers, and when.",
            "Operators see every change, and owners see the changes to their tenants. The newest change is last."
        })
public final class AuditCommand extends ReportingCommand {
    private static final int ANSWER_LIMIT_MS = 5_000;
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(200);

    @Option(
            names = "--tenant",
            paramLabel = "TENANT",
            description = "Show only changes to this tenant.")
    private String tenant;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description =
                    "Show only changes since this time: an age such as 90m or 7d, a date, or 2026-03-01T06:00 (UTC unless it "
                            + "has an offset).")
    private Instant since;

    @Option(
            names = "--until",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "Show only changes before this time.")
    private Instant until;

    @Option(
            names = {"-n", "--lines"},
            paramLabel = "N",
            description = "Show only the last N changes (default: all).")
    private int lines = Integer.MAX_VALUE;

    @Mixin private ConnectOptions connection;

    @Override
    protected boolean jsonReplacesText() {
        return true;
    }

    @Override
    protected void execute() {
        if (tenant != null) {
            Names.check("--tenant", tenant);
        }
        Checks.check(lines > 0, "--lines must be 1 or more");
        Checks.check(
                since == null || until == null || since.isBefore(until),
                "--since must be before --until");
        final AnyNode nodes = connection.anyNode();
        AuditPage page = ask(nodes, Long.MAX_VALUE);
        final List<AuditEntry> found = new ArrayList<>(page.entries());
        while (page.hasMore() && found.size() < lines) {
            page = ask(nodes, found.get(found.size() - 1).number());
            found.addAll(page.entries());
        }
        final List<AuditEntry> entries = found.subList(0, Math.min(lines, found.size()));
        Collections.reverse(entries);
        print(entries);
        if (page.hasDropped()) {
            out.println("Older changes were dropped, because the audit log is full.");
        }
        writeJson(Map.of("entries", entries, "olderDropped", page.hasDropped()));
    }

    private AuditPage ask(final AnyNode nodes, final long before) {
        final String request =
                ControlChannel.request(
                        AuditPage.PATH,
                        "tenant",
                        tenant == null ? "" : tenant,
                        "since",
                        since == null ? 0 : Math.max(0, since.toEpochMilli()),
                        "until",
                        until == null ? Long.MAX_VALUE : Math.max(0, until.toEpochMilli()),
                        "before",
                        before);
        final long deadlineNs = System.nanoTime() + connection.timeout().toNanos();
        while (true) {
            try {
                return ControlJson.read(nodes.ask(request, null, ANSWER_LIMIT_MS), AuditPage.class);
            } catch (final IOException problem) {
                if (ControlException.is(problem, ControlException.REFUSED)
                        || ControlException.is(problem, ControlException.NOT_FOUND)) {
                    throw new Failure("cannot read the audit log: " + problem.getMessage());
                }
                if (System.nanoTime() - deadlineNs > 0) {
                    throw new Failure("no leader responds over TCP: " + problem.getMessage());
                }
                LockSupport.parkNanos(RETRY_NS);
            }
        }
    }

    private void print(final List<AuditEntry> entries) {
        if (entries.isEmpty()) {
            out.println("no changes");
            return;
        }
        TextTable.of(entries)
                .column(
                        "TIME",
                        entry ->
                                Instant.ofEpochMilli(entry.timeMs())
                                        .truncatedTo(ChronoUnit.SECONDS))
                .column("KEY", entry -> shown(entry.keyName()))
                .column("ACCESS KEY", entry -> shown(entry.accessKey()))
                .column("TENANT", entry -> shown(entry.tenant()))
                .column("ACTION", entry -> shown(entry.action()))
                .column("TARGET", entry -> shown(entry.target()))
                .column("DETAILS", entry -> PlainText.printable(entry.details()))
                .print(out);
    }

    private static String shown(final String text) {
        return text.isEmpty() ? "-" : PlainText.printable(text);
    }
}
