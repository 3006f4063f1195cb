package io.berth.ops.command;

import io.berth.concurrent.Await;
import io.berth.control.AnyNode;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.errors.Failure;
import io.berth.logs.LogPage;
import io.berth.logs.LogQuery;
import io.berth.logs.NewestLines;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ConnectOptions;
import io.berth.ops.cli.Names;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.logs.LogPrinter;
import io.berth.wire.Qualifier;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth logs}. */
@Command(
        name = "logs",
        description = {
            "Shows a function's logs from all workers and versions.",
            "Each line has the time, worker, version, request ID and message. Needs an owner's or operator's key. Exits with 1 if a worker did not respond."
        })
public final class LogsCommand extends ReportingCommand {
    private static final Duration INTERVAL = Duration.ofMillis(500);
    private static final int USUAL_LINES = 200;

    @Parameters(
            index = "0",
            paramLabel = "FUNCTION",
            description = "NAME or TENANT/NAME; add :VERSION or :ALIAS to show only its logs.")
    private String function;

    @Option(
            names = "--tenant",
            paramLabel = "TENANT",
            description = "Tenant that owns the function (default: default).")
    private String tenant;

    @Option(
            names = {"-f", "--follow"},
            description = "Keep printing new lines until Ctrl-C, even if nodes or workers fail.")
    private boolean follow;

    @Option(
            names = "--invocation",
            paramLabel = "ID",
            description =
                    "Show only one call, by the ID that 'berth invoke' prints or by its request ID.")
    private String call;

    @Option(
            names = "--since",
            paramLabel = "DURATION",
            description = "Show only lines newer than this, such as 10m.")
    private Duration since;

    @Option(
            names = {"-n", "--lines"},
            paramLabel = "N",
            description =
                    "Show the last N lines, 0 to 10000 (default: 200; with --since or --invocation 10000).")
    private Integer lines;

    @Option(
            names = "--text",
            description =
                    "Print only what the function wrote, including the runtime's prefixes and the bootstrap's stack frames.")
    private boolean isTextOnly;

    @Mixin private ConnectOptions connection;

    private AnyNode nodes;
    private LogPrinter printer;

    @Override
    protected boolean jsonReplacesText() {
        return !follow;
    }

    @Override
    protected void execute() {
        final LogQuery query = query();
        nodes = connection.anyNode();
        printer = new LogPrinter(output, isTextOnly);
        final LogPage page = first(query);
        if (page.cut() && (lines == null || page.lines().size() < lines)) {
            printer.remark("older lines are omitted; --lines shows up to 10000 lines or 1 MB");
        }
        printer.print(page);
        writeJson(
                Map.of("lines", page.lines(), "cut", page.cut(), "unanswered", page.unanswered()));
        if (follow) {
            follow(query.after(page));
        } else if (!page.unanswered().isEmpty()) {
            throw new Failure("lines may be missing: not all workers responded");
        } else if (page.lines().isEmpty() && !page.cut()) {
            printer.remark(
                    "no worker has "
                            + (isNarrowed() ? "such " : "")
                            + "lines of "
                            + tenant
                            + "/"
                            + function);
        }
    }

    private boolean isNarrowed() {
        return since != null || call != null;
    }

    private LogQuery query() {
        if (tenant == null) {
            final String[] parts = function.strip().split("/", 2);
            tenant = parts.length == 1 ? "default" : parts[0];
            function = parts[parts.length - 1];
        }
        Names.check("TENANT", tenant);
        if (!Qualifier.isPossibleFunction(function)) {
            Names.check("FUNCTION", function);
        }
        final int usual = isNarrowed() ? NewestLines.MOST_LINES : USUAL_LINES;
        final int most = lines == null ? usual : lines;
        Checks.check(most >= 0 && most <= NewestLines.MOST_LINES, "--lines is 0 to 10000");
        final String id = call == null ? "" : call.strip().replace("\"", "");
        Checks.check(
                call == null || !id.isEmpty() && id.length() <= LogQuery.MOST_ID_LENGTH,
                "--invocation must be an ID of 1 to 128 characters");
        final long afterMs = since == null ? 0 : System.currentTimeMillis() - since.toMillis();
        return new LogQuery(tenant, function, id, afterMs, Map.of(), most);
    }

    private LogPage first(final LogQuery query) {
        final long deadlineNs = System.nanoTime() + connection.timeout().toNanos();
        while (true) {
            try {
                return ask(query);
            } catch (final IOException problem) {
                if (System.nanoTime() - deadlineNs > 0 || !pause()) {
                    throw new Failure(
                            "logs need a running node, and none responds over TCP: "
                                    + problem.getMessage());
                }
            }
        }
    }

    private void follow(final LogQuery from) {
        LogQuery query = from;
        boolean isCutOff = false;
        while (pause()) {
            try {
                final LogPage page = ask(query);
                if (page.cut()) {
                    printer.remark("some lines are omitted here because they arrived too fast");
                }
                printer.print(page);
                query = query.after(page);
                isCutOff = false;
            } catch (final IOException problem) {
                if (!isCutOff) {
                    printer.remark("waiting for a node: " + problem.getMessage());
                }
                isCutOff = true;
            }
        }
    }

    /** Waits one interval. Returns false on interrupt, or if the output pipe was closed. */
    private boolean pause() {
        return !Await.until(
                INTERVAL,
                INTERVAL,
                () -> out.checkError() || Thread.currentThread().isInterrupted());
    }

    private LogPage ask(final LogQuery query) throws IOException {
        try {
            return ControlJson.read(
                    nodes.ask(LogQuery.PATH, ControlJson.write(query), LogQuery.LIMIT_MS),
                    LogPage.class);
        } catch (final ControlException no) {
            throw new Failure(no.getMessage());
        }
    }
}
