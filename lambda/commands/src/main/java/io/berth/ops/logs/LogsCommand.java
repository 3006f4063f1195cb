package io.berth.ops.logs;

import io.berth.concurrent.Await;
import io.berth.control.AnyNode;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.logs.LogLine;
import io.berth.logs.search.LogPage;
import io.berth.logs.search.LogQuery;
import io.berth.logs.search.LogSelection;
import io.berth.logs.search.NewestLines;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ConnectOptions;
import io.berth.ops.cli.Names;
import io.berth.ops.cli.ReportingCommand;
import io.berth.wire.Qualifier;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth logs}. */
@Command(
        name = "logs",
        description = {
            "Shows the logs of a function or an application, from all workers and versions.",
            "Each line has the time, worker, version, request ID and message. Needs an owner's or operator's key. Exits with 1 if a worker did not respond."
        })
public final class LogsCommand extends ReportingCommand {
    private static final Duration INTERVAL = Duration.ofMillis(500);
    private static final int USUAL_LINES = 200;

    @Parameters(
            index = "0",
            paramLabel = "NAME",
            description =
                    "A function, or else an application, as NAME or TENANT/NAME. Add :VERSION or :ALIAS to a function to show only its logs.")
    private String name;

    @Option(
            names = "--app",
            description = "NAME is an application, even if a function has the same name.")
    private boolean isApplication;

    @Option(
            names = "--filter",
            paramLabel = "TEXT",
            description =
                    "Show only messages that contain this text in any case, with their stack traces.")
    private String sought;

    @Option(
            names = "--level",
            paramLabel = "LEVEL",
            description = "Show only messages of at least this level: debug, info, warn or error.")
    private String level;

    @Option(
            names = "--tenant",
            paramLabel = "TENANT",
            description = "Tenant that owns the function or application (default: default).")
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
    private LogFeed feed;

    /** Both are null for a function. */
    private AdminSession session;

    private WatchedApp application;

    @Override
    protected boolean jsonReplacesText() {
        return !follow;
    }

    @Override
    protected void execute() {
        feed = new LogFeed(this::ask, query());
        nodes = connection.anyNode();
        printer = new LogPrinter(output, isTextOnly);
        try {
            if (isApplication && !openApplication()) {
                throw new Failure(
                        "no application " + tenant + "/" + name + ": 'berth apps list' shows them");
            }
            show(first());
        } catch (final IOException problem) {
            throw new Failure(Errors.reason(problem), problem);
        } finally {
            if (session != null) {
                session.close();
            }
        }
    }

    /** Returns whether the application exists. */
    private boolean openApplication() throws IOException {
        session = connection.connect();
        final AppFunctions functions = new AppFunctions(session, tenant);
        application =
                functions
                        .of(name)
                        .map(names -> new WatchedApp(functions, name, names))
                        .orElse(null);
        return application != null;
    }

    /** The first page tells whether a function has the name, so the usual case needs no session. */
    private boolean isApplicationInstead(final ControlException refusal) {
        try {
            return session == null
                    && refusal.status() == ControlException.NOT_FOUND
                    && !name.contains(":")
                    && openApplication();
        } catch (final IOException | Failure unknown) {
            return false;
        }
    }

    private LogPage next() throws IOException {
        return application == null
                ? feed.next(List.of(name), false)
                : feed.next(application.functions(), true);
    }

    private void show(final LogPage page) {
        if (page.cut() && (lines == null || page.lines().size() < lines)) {
            printer.remark("older lines are omitted; --lines shows up to 10000 lines or 1 MB");
        }
        printer.print(page);
        writeJson(
                Map.of(
                        "lines",
                        page.lines(),
                        "cut",
                        page.cut(),
                        "unanswered",
                        page.unanswered(),
                        "gone",
                        page.gone()));
        if (follow) {
            follow();
        } else if (!page.unanswered().isEmpty()) {
            throw new Failure("lines may be missing: not all workers responded");
        } else if (page.lines().isEmpty() && !page.cut()) {
            printer.remark(
                    "no worker has "
                            + (isNarrowed() || sought != null || level != null ? "such " : "")
                            + "lines of "
                            + tenant
                            + "/"
                            + name);
        }
    }

    private boolean isNarrowed() {
        return since != null || call != null;
    }

    private LogQuery query() {
        if (tenant == null) {
            final String[] parts = name.strip().split("/", 2);
            tenant = parts.length == 1 ? "default" : parts[0];
            name = parts[parts.length - 1];
        }
        Names.check("TENANT", tenant);
        if (!Qualifier.isPossibleFunction(name)) {
            Names.check(isApplication ? "APPLICATION" : "FUNCTION", name);
        }
        final int usual = isNarrowed() ? NewestLines.MOST_LINES : USUAL_LINES;
        final int most = lines == null ? usual : lines;
        Checks.check(most >= 0 && most <= NewestLines.MOST_LINES, "--lines is 0 to 10000");
        final String id = call == null ? "" : call.strip().replace("\"", "");
        Checks.check(
                call == null || !id.isEmpty() && id.length() <= LogLine.MOST_ID_LENGTH,
                "--invocation must be an ID of 1 to 128 characters");
        final long afterMs = since == null ? 0 : System.currentTimeMillis() - since.toMillis();
        Checks.check(
                sought == null || sought.length() <= LogSelection.MOST_TEXT_LENGTH,
                "--filter must have at most 1000 characters");
        Checks.check(
                level == null || LogSelection.Level.named(level) != null,
                "--level must be debug, info, warn or error");
        return new LogQuery(
                tenant,
                name,
                id,
                afterMs,
                Map.of(),
                most,
                Objects.toString(sought, ""),
                Objects.toString(level, "").strip());
    }

    private LogPage first() {
        final long deadlineNs = System.nanoTime() + connection.timeout().toNanos();
        while (true) {
            try {
                return next();
            } catch (final ControlException refusal) {
                if (!isApplicationInstead(refusal)) {
                    throw new Failure(refusal.getMessage());
                }
            } catch (final IOException problem) {
                if (System.nanoTime() - deadlineNs > 0 || !pause()) {
                    throw new Failure(
                            "logs need a running node, and none responds over TCP: "
                                    + problem.getMessage());
                }
            }
        }
    }

    private void follow() {
        boolean isCutOff = false;
        while (pause()) {
            try {
                final LogPage page = next();
                if (page.cut()) {
                    printer.remark("some lines are omitted here because they arrived too fast");
                }
                printer.print(page);
                isCutOff = false;
            } catch (final ControlException refusal) {
                throw new Failure(refusal.getMessage());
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
        return ControlJson.read(
                nodes.ask(LogQuery.PATH, ControlJson.write(query), LogQuery.LIMIT_MS),
                LogPage.class);
    }

    /**
     * The functions of an application, which deployments may change while its logs are followed.
     */
    private static final class WatchedApp {
        private static final Duration INTERVAL = Duration.ofSeconds(3);

        private final AppFunctions source;
        private final String name;
        private List<String> functions;
        private long readNs = System.nanoTime();

        WatchedApp(final AppFunctions source, final String name, final List<String> functions) {
            this.source = source;
            this.name = name;
            this.functions = functions;
        }

        /** Returns the functions as they were a few seconds ago at most, or as last known. */
        List<String> functions() {
            if (System.nanoTime() - readNs > INTERVAL.toNanos()) {
                try {
                    functions = source.of(name).orElse(List.of());
                } catch (final IOException | Failure ignored) {
                    // The logs of the known functions need no leader.
                }
                readNs = System.nanoTime();
            }
            return functions;
        }
    }
}
