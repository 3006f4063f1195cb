package io.berth.proof.command;

import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.history.CheckerSettings;
import io.berth.history.HistoryChecker;
import io.berth.history.HistoryReport;
import io.berth.history.Promise;
import io.berth.ops.ProofCommand;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.cli.Subcommands;
import io.berth.worker.history.HistoryDirectory;
import io.berth.worker.history.HistoryException;
import java.nio.file.Path;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth history}. */
@Command(name = "history", description = "Inspects the histories that clients and workers record.")
@Subcommands({HistoryCommand.CheckCommand.class})
public final class HistoryCommand implements ProofCommand {
    /** {@code berth history check}. */
    @Command(
            name = "check",
            description = {
                "Checks the protocol's guarantees, using only what clients and workers recorded.",
                "DIR holds one file per process start, and the files are merged by time. To record"
                        + " a history, set berth.worker.history.dir on workers, or use 'berth soak"
                        + " --history DIR' or 'berth cluster start --history'. The file of a"
                        + " killed process is read up to its last complete record.",
                "Exits with 1 if a guarantee is violated or records are missing."
            })
    static final class CheckCommand extends ReportingCommand {
        @Parameters(paramLabel = "DIR", description = "Directory of the history.")
        private Path directory;

        @Option(
                names = "--others",
                description = "Allow for clients or workers that record no history.")
        private boolean others;

        @Option(
                names = "--late",
                paramLabel = "DURATION",
                description =
                        "Also fail if an outcome arrives more than DURATION after its deadline.")
        private Duration late;

        @Option(names = "--promises", description = "Explain each guarantee that is checked.")
        private boolean promises;

        @Override
        protected void execute() {
            CheckerSettings settings =
                    others ? CheckerSettings.lenient() : CheckerSettings.strict();
            if (late != null) {
                settings = settings.withLateNs(late.toNanos());
            }
            final HistoryReport report;
            try {
                report = HistoryChecker.check(new HistoryDirectory(directory), settings);
            } catch (final HistoryException ex) {
                throw new UserError(ex.getMessage(), ex);
            }
            report.kept().forEach(violation -> out.println("  " + violation));
            if (promises) {
                for (final Promise promise : Promise.values()) {
                    out.printf("  %-22s %s%n", promise, promise.text());
                }
            }
            out.printf(
                    "%d records from %d clients and %d workers; %d runs lost with their"
                            + " worker, %d unfinished; %d sandboxes started, %d stopped; worst"
                            + " case: an outcome arrived %d ms %s its deadline%n",
                    report.records(),
                    report.clients(),
                    report.workers(),
                    report.lost(),
                    report.openRuns(),
                    report.sandboxesStarted(),
                    report.sandboxesStopped(),
                    Math.abs(report.latestEndNs()) / 1_000_000,
                    report.latestEndNs() < 0 ? "before" : "after");
            out.println(report.toText());
            writeJson(report.toMap());
            if (!report.holds()) {
                throw new Failure("the history violates a guarantee: " + report.complaint());
            }
        }
    }
}
