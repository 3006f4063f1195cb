package io.berth.proof.command;

import static java.util.Objects.requireNonNullElse;

import io.berth.bench.Target;
import io.berth.bench.latency.HistogramFiles;
import io.berth.bench.latency.LatencyBench;
import io.berth.bench.latency.LatencyPlan;
import io.berth.bench.latency.LatencyReport;
import io.berth.bench.latency.LatencyTargets;
import io.berth.bench.latency.Load;
import io.berth.bench.latency.ModeRatio;
import io.berth.bench.latency.ModeResults;
import io.berth.bench.latency.PairedRatio;
import io.berth.bench.latency.SubjectContext;
import io.berth.bench.latency.SubjectProvider;
import io.berth.client.InvokeClientContext;
import io.berth.concurrent.Cleanup;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.ops.ProofCommand;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.HelpCommand;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.cli.Subcommands;
import io.berth.ops.output.Machine;
import io.berth.ops.output.ProgressLine;
import io.berth.ops.output.ReportText;
import io.berth.ops.output.TextTable;
import io.berth.proof.latency.LatencyPlot;
import io.berth.proof.latency.Subjects;
import io.berth.proof.output.PlotFile;
import io.berth.text.PlainText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.agrona.IoUtil;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code berth bench}, and {@code berth bench …}. */
@Command(
        name = "bench",
        description = {
            "Measures Berth's latency on this machine, compared with the layers that it is built on.",
            "Without a subcommand, measures udp, echo, decision, invoke and booked, and the other"
                    + " systems that a build with -Pbenchmarks adds. They run in short alternating"
                    + " turns, and are paused between turns. Each is measured with one operation"
                    + " at a time, at constant rates, and with --window operations outstanding."
                    + " Ratios compare turns of the same round, with a 90 %% confidence interval."
                    + " Exits with 1 if an operation is lost or gets two responses, or if an"
                    + " election is held. Run it on an otherwise idle machine."
        },
        synopsisSubcommandLabel = "[COMMAND]")
@Subcommands({
    BenchHeartCommand.class,
    BenchSnapshotCommand.class,
    BenchAllocCommand.class,
    BenchTransferCommand.class,
    BenchProcessCommand.class,
    BenchColdCommand.class,
    BenchSizeCommand.class,
    BenchPerSandboxCommand.class,
    BenchFrontEndCommand.class,
    BenchRoutesCommand.class,
    BenchServersCommand.class,
    BenchCostCommand.class,
    BenchLinksCommand.class,
    BenchTracingCommand.class,
    BenchEventsCommand.class,
    BenchBalanceCommand.class,
    HelpCommand.class
})
public final class BenchCommand extends ReportingCommand implements ProofCommand {
    private static final int QUICK_ROUNDS = 6;
    private static final Duration SLICE = Duration.ofMillis(500);
    private static final Duration QUICK_SLICE = Duration.ofMillis(200);
    private static final Duration RUN_IN = Duration.ofMillis(100);
    private static final Duration WARM_UP = Duration.ofSeconds(30);
    private static final Duration QUICK_WARM_UP = Duration.ofSeconds(3);
    private static final List<Integer> PERCENTS = List.of(10, 25, 50);
    private static final List<Integer> QUICK_PERCENTS = List.of(25);

    @Option(
            names = "--only",
            paramLabel = "A,B,…",
            description =
                    "Measure only these: udp, echo, decision, invoke, booked, or a system added by"
                            + " -Pbenchmarks.")
    private String only;

    @Option(
            names = "--quick",
            description = "Quick run: 6 rounds, 200 ms turns, one rate, warm-ups of up to 3 s.")
    private boolean quick;

    @Option(
            names = "--bookings",
            description =
                    "Also measure bookings: how two clients share slots, the cost to the nodes,"
                            + " and the pause when the leader is killed.")
    private boolean bookings;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description =
                    "Number of rounds, 20 to 1000, or from 5 with --quick (default: 20; 6 with"
                            + " --quick).")
    private Integer rounds;

    @Option(
            names = "--turn",
            paramLabel = "TIME",
            description = "Length of a turn, 20ms to 60s (default: 500ms; 200ms with --quick).")
    private Duration turn;

    @Option(
            names = "--warm-up",
            paramLabel = "TIME",
            description =
                    "Maximum warm-up per system and mode, up to 10m; a third runs at a constant"
                            + " rate. Ends early when four consecutive medians are within 10 %%"
                            + " and the compilers are quiet (default: 30s; 3s with --quick).")
    private Duration warmUp;

    @Option(
            names = "--window",
            paramLabel = "N",
            defaultValue = "128",
            description =
                    "Operations outstanding in the full window, 64 to 256 (default: ${DEFAULT-VALUE}).")
    private int window;

    @Option(
            names = "--sync",
            paramLabel = "LEVEL",
            defaultValue = "0",
            description =
                    "Durability of a response: 0 for the page cache of a majority of the nodes, 1"
                            + " for their disks (default: ${DEFAULT-VALUE}).")
    private int sync;

    @Option(
            names = "--profile",
            paramLabel = "NAME",
            defaultValue = "dev",
            description = "Node threading profile: dev or low-latency (default: ${DEFAULT-VALUE}).")
    private String profile;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "Write histograms (.hgrm, .hlog) and the figures of every turn to DIR.")
    private Path histograms;

    @Option(
            names = "--plot",
            paramLabel = "FILE",
            description = "Plot latency by percentile to FILE, .png or .svg.")
    private Path plot;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Keep logs and data in DIR (default: a temporary directory).")
    private Path directory;

    @Override
    protected void execute() {
        PlotFile.checkEnding(plot);
        final LatencyPlan plan = plan();
        Checks.check(
                !bookings || new InvokeClientContext().bookings(),
                "--bookings needs clients that book, but BERTH_CLIENT_BOOKINGS is off");
        Checks.check(sync == 0 || sync == 1, "--sync must be 0 or 1, not " + sync);
        Checks.check(
                List.of("dev", "low-latency").contains(profile),
                "--profile must be dev or low-latency, not " + profile);
        final Subjects subjects = new Subjects();
        final List<SubjectProvider> chosen = present(subjects.chosen(only));
        makeDirectory(histograms);
        final LatencyReport report = measure(plan, subjects, chosen);
        print(plan, report);
        final List<Target> targets = new ArrayList<>(LatencyTargets.of(report, sync));
        if (bookings) {
            targets.addAll(BookingTargets.measure(plan.rounds(), output.progress()));
        }
        if (!targets.isEmpty()) {
            BenchHeartCommand.print(targets, out);
        }
        final Map<String, Object> json = report.toMap(Machine.describe());
        if (bookings) {
            json.put("targets", targets.stream().map(Target::toMap).toList());
        }
        writeJson(json);
        writeFiles(report);
    }

    private LatencyPlan plan() {
        final int least = quick ? LatencyPlan.LEAST_ROUNDS : LatencyPlan.ROUNDS;
        final int count = rounds != null ? rounds : quick ? QUICK_ROUNDS : LatencyPlan.ROUNDS;
        Checks.check(
                count >= least,
                String.format(
                        "--rounds must be at least %s%s, not %s",
                        least,
                        quick ? "" : " (" + LatencyPlan.LEAST_ROUNDS + " with --quick)",
                        count));
        return Checks.valid(
                () ->
                        new LatencyPlan(
                                count,
                                requireNonNullElse(turn, quick ? QUICK_SLICE : SLICE).toNanos(),
                                RUN_IN.toNanos(),
                                requireNonNullElse(warmUp, quick ? QUICK_WARM_UP : WARM_UP)
                                        .toNanos(),
                                window,
                                quick ? QUICK_PERCENTS : PERCENTS));
    }

    /** Returns the subjects that this machine can run, and prints why the others are skipped. */
    private List<SubjectProvider> present(final List<SubjectProvider> chosen) {
        final List<SubjectProvider> present = new ArrayList<>();
        for (final SubjectProvider provider : chosen) {
            provider.missing()
                    .ifPresentOrElse(
                            why -> out.println(provider.name() + " is skipped: " + why),
                            () -> present.add(provider));
        }
        if (present.isEmpty()) {
            throw new UserError("nothing is left to measure");
        }
        return present;
    }

    private static void makeDirectory(final Path path) {
        if (path == null) {
            return;
        }
        try {
            Files.createDirectories(path);
        } catch (final IOException ex) {
            throw new UserError("cannot create " + path + ": " + Errors.reason(ex), ex);
        }
    }

    private LatencyReport measure(
            final LatencyPlan plan, final Subjects subjects, final List<SubjectProvider> chosen) {
        final boolean temporary = directory == null;
        final Path place = temporary ? temporaryDirectory() : directory.toAbsolutePath();
        makeDirectory(place);
        final ProgressLine progress = output.progress();
        final LatencyBench bench =
                new LatencyBench(
                        plan,
                        chosen,
                        new SubjectContext(place, Path.of("/dev/shm"), sync, profile),
                        progress::update);
        boolean failed = true;
        try (Cleanup cleanup = new Cleanup("berth-end-bench", bench::close)) {
            final LatencyReport report = bench.run(subjects.byName());
            failed = false;
            return report;
        } catch (final IllegalStateException ex) {
            throw new Failure(ex.getMessage() + (temporary ? "; logs are in " + place : ""), ex);
        } finally {
            progress.clear();
            if (temporary && failed) {
                keepLogsOnly(place);
            } else if (temporary) {
                IoUtil.delete(place.toFile(), true);
            }
        }
    }

    /** Deletes everything but the process logs, because the Raft log can take gigabytes. */
    private void keepLogsOnly(final Path place) {
        try (Stream<Path> files = Files.walk(place)) {
            files.filter(Files::isRegularFile)
                    .filter(file -> !file.toString().endsWith(".log"))
                    .forEach(file -> IoUtil.delete(file.toFile(), true));
        } catch (final IOException | UncheckedIOException ex) {
            output.err().println("berth: cannot clean " + place + ": " + ex.getMessage());
        }
    }

    private static Path temporaryDirectory() {
        try {
            return Files.createTempDirectory("berth-bench-");
        } catch (final IOException ex) {
            throw new UserError("cannot create a temporary directory: " + Errors.reason(ex), ex);
        }
    }

    // ---- output

    private void print(final LatencyPlan plan, final LatencyReport report) {
        out.println("machine: " + Machine.describe());
        out.println(
                String.format(
                        "rounds: %s, turns of %s, each after a warm-up of %s",
                        plan.rounds(),
                        PlainText.duration(Duration.ofNanos(plan.sliceNs())),
                        PlainText.duration(Duration.ofNanos(plan.runInNs()))));
        settings(plan, report).forEach((key, value) -> out.println(key + ": " + value));
        final CostTable costs = new CostTable();
        report.results()
                .forEach(
                        result ->
                                costs.add(
                                        result.label() + ", " + result.subject(), result.costs()));
        costs.print(out);
        printResults(report);
        printRatios(report);
    }

    private static Map<String, String> settings(
            final LatencyPlan plan, final LatencyReport report) {
        final Map<String, String> settings = new LinkedHashMap<>(report.settings());
        settings.put("intervals", PairedRatio.METHOD);
        settings.put("window", Integer.toString(plan.window()));
        return settings;
    }

    private void printResults(final LatencyReport report) {
        TextTable.of(report.results())
                .column("name", ModeResults::subject)
                .column("mode", result -> result.load().mode().label())
                .column("rate/s", result -> rate(result.load()))
                .column("p50 us", result -> ReportText.tenths(result.us(50)))
                .column("p99 us", result -> ReportText.tenths(result.us(99)))
                .column("p99.9 us", result -> ReportText.tenths(result.us(99.9)))
                .column("max us", result -> ReportText.tenths(result.maxUs()))
                .column("done/s", result -> ReportText.decimal(0, result.throughputPerS()))
                .column(
                        "sent late p50 us",
                        result ->
                                ofRate(
                                        result.load(),
                                        result.latenessNs().getValueAtPercentile(50) / 1_000.0))
                .column("unsent %", result -> ofRate(result.load(), 100 * result.unsentShare()))
                .print(out);
    }

    /** Returns the load's target rate, or "-" if it has none. */
    private static Object rate(final Load load) {
        return load.ratePerS() > 0 ? load.ratePerS() : "-";
    }

    private static String ofRate(final Load load, final double value) {
        return load.ratePerS() > 0 ? ReportText.tenths(value) : "-";
    }

    private void printRatios(final LatencyReport report) {
        if (report.ratios().isEmpty()) {
            return;
        }
        TextTable.of(report.ratios())
                .column("of", ModeRatio::of)
                .column("to", ModeRatio::to)
                .column("mode", ratio -> ratio.load().mode().label())
                .column("rate/s", ratio -> rate(ratio.load()))
                .column("p50", ratio -> ratio.p50().text())
                .column("p99", ratio -> ratio.p99().text())
                .column("done/s", ratio -> ratio.throughput().text())
                .print(out);
    }

    private void writeFiles(final LatencyReport report) {
        if (plot != null) {
            LatencyPlot.write(plot, report);
        }
        if (histograms == null) {
            return;
        }
        try {
            HistogramFiles.write(histograms, report);
        } catch (final IOException ex) {
            throw new UserError("cannot write to " + histograms + ": " + Errors.reason(ex), ex);
        }
    }
}
