package io.berth.proof.command;

import static java.util.Objects.requireNonNullElse;

import io.berth.bench.BenchJvm;
import io.berth.bench.BenchResult;
import io.berth.bench.BenchSettings;
import io.berth.bench.HeartBench;
import io.berth.bench.HeartReport;
import io.berth.bench.MarkdownReport;
import io.berth.bench.StateSizes;
import io.berth.bench.StormResult;
import io.berth.bench.Target;
import io.berth.bench.Targets;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.output.JsonReport;
import io.berth.ops.output.Machine;
import io.berth.ops.output.ProgressLine;
import io.berth.ops.output.ReportText;
import io.berth.ops.output.TextTable;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code berth bench heart}. */
@Command(
        name = "heart",
        description = {
            "Measures the placement state machine alone, each fleet in a JVM of its own.",
            "Reports the median time and allocation per operation, measured with JMH. For the"
                    + " largest fleet it also reports the size of the state, and the slowest log"
                    + " entries during bursts of events (storms). Run it on an otherwise idle"
                    + " machine; cpu ns/op is CPU time, which other programs disturb less. See"
                    + " docs/reference/benchmarks.md for the cases."
        })
public final class BenchHeartCommand extends ReportingCommand {
    private static final String SIZES = "1000,10000,100000,1000000";
    private static final String QUICK_SIZES = "1000,100000";
    private static final int WARM_UPS = 3;
    private static final int QUICK_WARM_UPS = 2;
    private static final int ITERATIONS = 5;
    private static final int QUICK_ITERATIONS = 3;
    private static final int ITERATION_MS = 750;
    private static final int QUICK_MS = 500;
    private static final int REPETITIONS = 3;
    private static final int QUICK_REPETITIONS = 2;
    private static final double NS_PER_US = 1_000.0;
    private static final double NS_PER_MS = 1_000_000.0;

    @Option(
            names = "--sizes",
            paramLabel = "N1,N2,…",
            description =
                    "Fleet sizes in sandboxes, 100 to 1m (default: 1k,10k,100k,1m; 1k,100k with"
                            + " --quick).")
    private String sizes;

    @Option(
            names = "--only",
            paramLabel = "B1,B2,…",
            description =
                    "Only these: warm-pair, in-flight-pair, cold-start, queue-and-wake, worker-death, expiry, snapshot-write, snapshot-load, storms, state-size.")
    private String only;

    @Option(
            names = "--quick",
            description = "Quick run with fewer, shorter iterations and smaller fleets.")
    private boolean quick;

    @Option(
            names = "--iterations",
            paramLabel = "N",
            description = "Measured iterations, 1 to 100 (default: 5; 3 with --quick).")
    private Integer iterations;

    @Option(
            names = "--warm-ups",
            paramLabel = "N",
            description = "Warm-up iterations, 0 to 100 (default: 3; 2 with --quick).")
    private Integer warmUps;

    @Option(
            names = "--iteration-ms",
            paramLabel = "MS",
            description =
                    "Length of an iteration in ms, 1 to 60000 (default: 750; 500 with --quick).")
    private Integer iterationMs;

    @Option(
            names = "--repetitions",
            paramLabel = "N",
            description = "Repetitions of each storm, 1 to 100 (default: 3; 2 with --quick).")
    private Integer repetitions;

    @Option(
            names = "--no-huge-pages",
            description = "Do not use huge pages for the heap, to measure their benefit.")
    private boolean noHugePages;

    @Option(
            names = "--markdown",
            paramLabel = "FILE",
            description = "Also write the tables as Markdown to FILE.")
    private Path markdown;

    @Override
    protected void execute() {
        JsonReport.checkWritable(markdown);
        final BenchSettings settings = Checks.valid(this::settings);
        out.println("machine: " + Machine.describe());
        out.println("JVM options: " + String.join(" ", BenchJvm.options(settings.hugePages())));
        out.println("settings: " + describe(settings));
        final HeartReport report = measure(settings);
        printTimes(report.results());
        printStorms(report.storms());
        report.stateSizes().forEach(this::printSizes);
        print(Targets.of(report), out);
        writeJson(report.toMap(Machine.describe()));
        writeMarkdown(report);
    }

    private HeartReport measure(final BenchSettings settings) {
        final ProgressLine progress = output.progress();
        try {
            return new HeartBench(settings, progress::update).run();
        } catch (final IllegalStateException ex) {
            throw new Failure(ex.getMessage(), ex);
        } finally {
            progress.clear();
        }
    }

    private BenchSettings settings() {
        return new BenchSettings(
                BenchSettings.sizes(sizes != null ? sizes : quick ? QUICK_SIZES : SIZES),
                BenchSettings.benchmarks(only),
                requireNonNullElse(warmUps, quick ? QUICK_WARM_UPS : WARM_UPS),
                requireNonNullElse(iterations, quick ? QUICK_ITERATIONS : ITERATIONS),
                requireNonNullElse(iterationMs, quick ? QUICK_MS : ITERATION_MS),
                requireNonNullElse(repetitions, quick ? QUICK_REPETITIONS : REPETITIONS),
                !noHugePages);
    }

    private static String describe(final BenchSettings settings) {
        return String.format(
                "%s; sandboxes %s; %s warm-up and %s iterations of %s ms in 1 fork; storms %s times",
                String.join(", ", settings.benchmarks()),
                settings.sizes(),
                settings.warmUpIterations(),
                settings.iterations(),
                settings.iterationMs(),
                settings.repetitions());
    }

    private void printTimes(final List<BenchResult> results) {
        if (results.isEmpty()) {
            return;
        }
        TextTable.of(results)
                .column("benchmark", BenchResult::name)
                .column("sandboxes", BenchResult::sandboxes)
                .column("access", BenchResult::access)
                .column("ns/op", result -> ReportText.tenths(result.nsPerOp()))
                .column("min ns/op", result -> ReportText.tenths(result.leastNsPerOp()))
                .column(
                        "cpu ns/op",
                        result ->
                                Double.isNaN(result.cpuNsPerOp())
                                        ? "-"
                                        : ReportText.tenths(result.cpuNsPerOp()))
                .column("bytes/op", result -> ReportText.decimal(2, result.bytesPerOp()))
                .print(out);
    }

    private void printStorms(final List<StormResult> storms) {
        if (storms.isEmpty()) {
            return;
        }
        TextTable.of(storms)
                .column("storm", StormResult::name)
                .column("sandboxes", StormResult::sandboxes)
                .column("entries", StormResult::entries)
                .column("total ms", storm -> ReportText.tenths(storm.totalNs() / NS_PER_MS))
                .column("p50 us", storm -> ReportText.decimal(2, storm.p50Ns() / NS_PER_US))
                .column("p99 us", storm -> ReportText.tenths(storm.p99Ns() / NS_PER_US))
                .column("longest us", storm -> ReportText.tenths(storm.longestNs() / NS_PER_US))
                .column("which", StormResult::longestKind)
                .column("over 1 ms", StormResult::overOneMs)
                .column("with noise us", storm -> ReportText.tenths(storm.worstNs() / NS_PER_US))
                .print(out);
    }

    private void printSizes(final StateSizes sizes) {
        out.println(
                String.format(
                        Locale.ROOT,
                        "state of %d sandboxes: %.1f MB; bytes per sandbox %.1f, per"
                                + " function %.1f, per histogram %.1f",
                        sizes.sandboxes(),
                        sizes.total() / 1e6,
                        sizes.perSandbox(),
                        sizes.perFunction(),
                        sizes.perHistogram()));
    }

    static void print(final List<Target> targets, final PrintStream out) {
        TextTable.of(targets)
                .column("target", Target::name)
                .column("bound", Target::bound)
                .column("measured", Target::measured)
                .column(
                        "",
                        target -> "-".equals(target.bound()) ? "" : target.met() ? "met" : "MISSED")
                .print(out);
        if (targets.stream().anyMatch(target -> target.measured().contains(" to "))) {
            out.println(
                    "A figure is the median of the rounds, with its 90 % interval. Ratios are taken round by round. Only the median is judged.");
        }
    }

    private void writeMarkdown(final HeartReport report) {
        if (markdown == null) {
            return;
        }
        try {
            Files.writeString(markdown, MarkdownReport.of(report, Machine.describe()));
        } catch (final IOException ex) {
            throw new UserError("cannot write " + markdown + ": " + Errors.reason(ex), ex);
        }
    }
}
