package io.berth.proof.command;

import static java.util.Objects.requireNonNullElse;

import io.berth.ops.ProofCommand;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.MegabytesConverter;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.command.PolicyOptions;
import io.berth.ops.output.JsonReport;
import io.berth.ops.output.ProgressLine;
import io.berth.ops.output.ReportText;
import io.berth.ops.output.TextTable;
import io.berth.proof.output.PlotFile;
import io.berth.proof.simulate.DayPlot;
import io.berth.proof.simulate.DayReport;
import io.berth.proof.simulate.DayResult;
import io.berth.proof.simulate.DaySettings;
import io.berth.proof.simulate.DaySimulator;
import io.berth.proof.simulate.PolicyPair;
import io.berth.proof.simulate.Surge;
import io.berth.proof.simulate.SurgeSimulator;
import io.berth.proof.trace.AzureTraceReader;
import io.berth.proof.trace.HotFunctions;
import io.berth.proof.trace.Trace;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code berth simulate}. */
@Command(
        name = "simulate",
        description = {
            "Runs a day of a trace through the balancer, clients and workers in virtual time.",
            "Runs the real placement logic on modelled CPUs, without starting processes. Reports"
                    + " warm rate, cold starts, waits, rejections, slowdown, and memory and CPU"
                    + " use.",
            "TRACE_DIR holds the invocations, durations and memory files of a trace in the Azure"
                    + " Functions 2019 format, as .csv or .csv.gz. Use '-' for the bundled sample:"
                    + " one day of 200 functions.",
            "See docs/lambda/operate/placement.md for the definitions of the figures."
        })
public final class SimulateCommand extends ReportingCommand implements ProofCommand {
    private static final double LEAST_SCALE = 0.001;
    private static final int MAX_CPU_USE = 200;
    private static final int DAY_MINUTES = 1440;
    private static final Duration START_UP = Duration.ofSeconds(1);
    private static final int HOT_WORKERS = 16;
    private static final int HOT_CPU_USE = 60;
    private static final Duration HOT_START_UP = Duration.ofMillis(120);

    @Spec private CommandSpec spec;

    @Parameters(
            paramLabel = "TRACE_DIR",
            arity = "0..1",
            description = "Trace directory, or '-' for the bundled sample.")
    private String directory;

    @Option(
            names = "--hot-functions",
            paramLabel = "N",
            description =
                    "In place of a trace: N short functions that are called all the time. This changes the defaults to"
                            + " --workers 16 --cores 4 --cpu-use 60 --start-up 120ms --minutes 1 --warm-up 20s.")
    private Integer hotFunctions;

    @Option(
            names = "--surges",
            description =
                    "In place of a trace: stalls, deployments, cold starts and overload on two cores, which also run Berth. Uses only --policy, --compare and --seed.")
    private boolean surges;

    @Mixin private SimulateLoadOptions load;

    @Option(
            names = "--policy",
            paramLabel = "P",
            defaultValue = "hybrid",
            completionCandidates = PolicyOptions.Placements.class,
            description =
                    "${COMPLETION-CANDIDATES}; for comparison only: random, pack, hash, previous, per-call, least-connections (default: ${DEFAULT-VALUE}).")
    private String policy;

    @Option(
            names = "--keep-alive",
            paramLabel = "K",
            defaultValue = "fixed",
            completionCandidates = PolicyOptions.KeepAlives.class,
            description =
                    "${COMPLETION-CANDIDATES}; for comparison only: lru (default: ${DEFAULT-VALUE}).")
    private String keepAlive;

    @Option(
            names = "--compare",
            paramLabel = "P1,P2,…",
            description = {
                "Run once per item. An item is a policy, a keep-alive or policy/keep-alive;"
                        + " --policy and --keep-alive supply the part that it omits."
            })
    private String compare;

    @Option(
            names = "--workers",
            paramLabel = "N",
            description =
                    "Number of workers (default: enough for 3.3 times the average memory of the"
                            + " trace's running calls).")
    private Integer workers;

    @Option(
            names = "--memory-mb",
            paramLabel = "MB",
            converter = MegabytesConverter.class,
            defaultValue = "32768",
            description = "Memory of each worker in MB (default: ${DEFAULT-VALUE}).")
    private int memoryMb;

    @Option(
            names = "--zones",
            paramLabel = "Z",
            defaultValue = "3",
            description = "Zones over which the workers are spread (default: ${DEFAULT-VALUE}).")
    private int zones;

    @Option(
            names = "--start-up",
            paramLabel = "DURATION",
            description = "Sandbox start-up time (default: 1s).")
    private Duration startUp;

    @Option(
            names = "--keep-alive-time",
            paramLabel = "DURATION",
            defaultValue = "10m",
            description =
                    "Idle time for --keep-alive fixed, and for histogram until it has enough"
                            + " samples (default: ${DEFAULT-VALUE}).")
    private Duration keepAliveTime;

    @Option(
            names = "--deadline",
            paramLabel = "DURATION",
            defaultValue = "1m",
            description = "Maximum wait for a placement (default: ${DEFAULT-VALUE}).")
    private Duration deadline;

    @Option(
            names = "--max-queued",
            paramLabel = "N",
            defaultValue = "1000",
            description = "Maximum queued invocations per function (default: ${DEFAULT-VALUE}).")
    private int maxQueued;

    @Option(
            names = "--minutes",
            paramLabel = "N",
            description = "Simulate the first N minutes of the trace (default: 1440).")
    private Integer minutes;

    @Option(
            names = "--day",
            paramLabel = "N",
            defaultValue = "0",
            description =
                    "Day to read, 1 to 14, from files with .dNN. in their names; 0 if TRACE_DIR"
                            + " holds only one day.")
    private int day;

    @Option(
            names = "--scale",
            paramLabel = "F",
            description = "Multiply the invocations of every minute, 0.001 to 1000 (default: 1).")
    private Double scale;

    @Option(
            names = "--cpu-use",
            paramLabel = "PERCENT",
            description =
                    "Scale the invocations so that they need this part of the available CPU on average, 1 to 200.")
    private Integer cpuUse;

    @Option(
            names = "--seed",
            paramLabel = "N",
            defaultValue = "1",
            description =
                    "Random seed for arrivals, run times and placement (default:"
                            + " ${DEFAULT-VALUE}).")
    private long seed;

    @Option(
            names = "--plot",
            paramLabel = "FILE",
            description = "Plot the results to FILE, .png or .svg.")
    private Path plot;

    @Override
    protected void execute() {
        JsonReport.checkWritable(plot);
        PlotFile.checkEnding(plot);
        final List<PolicyPair> pairs = Checks.valid(this::pairs);
        // Report invalid settings before spending time on reading the trace.
        if (surges) {
            simulateSurges(pairs);
            return;
        }
        checkWorkload();
        final DaySettings given = settings();
        final Trace read =
                isHot()
                        ? HotFunctions.trace(hotFunctions, given.minutes(), seed)
                        : AzureTraceReader.read(
                                directory, day, AzureTraceReader.MissingMemory.MEDIAN);
        final Trace scaled = scale == null || scale == 1 ? read : read.scaled(scale, seed);
        final DaySettings settings = fitted(given, scaled);
        final Trace trace = atCpuUse(scaled, settings);
        DayReport.printAssumptions(out, trace, settings);
        final List<DayResult> results = new ArrayList<>();
        for (final PolicyPair pair : pairs) {
            results.add(simulate(trace, settings, pair));
        }
        DayReport.printResults(out, results);
        if (compare == null) {
            writeJson(results.get(0).toMap());
        } else {
            writeJson(results.stream().map(DayResult::toMap).toList());
        }
        if (plot != null) {
            DayPlot.write(plot, settings, results);
        }
    }

    private void simulateSurges(final List<PolicyPair> pairs) {
        Checks.check(
                directory == null && !isHot() && plot == null,
                "--surges takes no TRACE_DIR, --hot-functions or --plot");
        Checks.check(
                pairs.stream().allMatch(PolicyPair::hasCluster),
                "--surges cannot use least-connections, which has no sandboxes");
        final List<SurgeSimulator.Result> results = new ArrayList<>();
        for (final Surge surge : Surge.values()) {
            pairs.forEach(pair -> results.add(new SurgeSimulator(surge, pair, seed).run()));
        }
        TextTable.of(results)
                .column("CASE", SurgeSimulator.Result::surge)
                .column("POLICY", SurgeSimulator.Result::policy)
                .column("SLOW S", result -> ReportText.decimal(2, result.slowSeconds()))
                .column("REJECTED", SurgeSimulator.Result::rejected)
                .column("RESULTS/S", SurgeSimulator.Result::resultsPerSecond)
                .column("SANDBOXES", SurgeSimulator.Result::sandboxes)
                .column("ENTRIES/S", SurgeSimulator.Result::entriesPerSecond)
                .print(out);
        writeJson(results);
    }

    private DayResult simulate(
            final Trace trace, final DaySettings settings, final PolicyPair pair) {
        final ProgressLine progress = output.progress();
        final DayResult result =
                new DaySimulator(trace, settings, pair)
                        .everyMinute(minute -> progress.update(pair.label() + ": minute " + minute))
                        .run();
        progress.clear();
        return result;
    }

    private List<PolicyPair> pairs() {
        final PolicyPair base = PolicyPair.of(policy, keepAlive);
        return compare == null ? List.of(base) : PolicyPair.list(compare, base);
    }

    private boolean isHot() {
        return hotFunctions != null;
    }

    private void checkWorkload() {
        if (!isHot() && directory == null) {
            throw new ParameterException(
                    spec.commandLine(),
                    "give TRACE_DIR, where '-' is the sample, or --hot-functions");
        }
        Checks.check(
                !isHot() || directory == null, "give only one of TRACE_DIR and --hot-functions");
        Checks.range("--hot-functions", hotFunctions, 1, HotFunctions.MAX_FUNCTIONS);
        Checks.check(day >= 0 && day <= 14, "--day is 1 to 14, or 0");
        Checks.check(scale == null || isScale(scale), "--scale is 0.001 to 1000");
        Checks.range("--cpu-use", cpuUse, 1, MAX_CPU_USE);
        Checks.check(scale == null || cpuUse == null, "give only one of --scale and --cpu-use");
    }

    private static boolean isScale(final double factor) {
        return factor >= LEAST_SCALE && factor <= 1 / LEAST_SCALE;
    }

    /** Builds the settings. A fleet sized by the trace has the maximum until {@link #fitted}. */
    private DaySettings settings() {
        return Checks.valid(
                () ->
                        DaySettings.of(
                                s -> {
                                    s.seed = seed;
                                    s.minutes =
                                            requireNonNullElse(minutes, isHot() ? 1 : DAY_MINUTES);
                                    s.workers =
                                            requireNonNullElse(
                                                    workers,
                                                    isHot()
                                                            ? HOT_WORKERS
                                                            : DaySettings.MAX_WORKERS);
                                    s.memoryMb = memoryMb;
                                    s.zones = zones;
                                    s.startUpNs =
                                            requireNonNullElse(
                                                            startUp,
                                                            isHot() ? HOT_START_UP : START_UP)
                                                    .toNanos();
                                    s.keepAliveNs = keepAliveTime.toNanos();
                                    s.deadlineNs = deadline.toNanos();
                                    s.maxQueued = maxQueued;
                                    load.fill(s, isHot());
                                }));
    }

    private DaySettings fitted(final DaySettings given, final Trace trace) {
        return Checks.valid(
                () ->
                        given.with(
                                s -> {
                                    s.minutes = Math.min(s.minutes, trace.minutes());
                                    if (workers == null && !isHot()) {
                                        s.workers = DaySettings.workersFor(trace, memoryMb);
                                    }
                                }));
    }

    private Trace atCpuUse(final Trace trace, final DaySettings settings) {
        if (cpuUse == null && (scale != null || !isHot())) {
            return trace;
        }
        final int percent = requireNonNullElse(cpuUse, HOT_CPU_USE);
        final double factor = percent / 100.0 / settings.cpuUseOf(trace);
        Checks.check(
                isScale(factor),
                "--cpu-use "
                        + percent
                        + " would scale the invocations beyond 0.001 to 1000; change --workers or --cores");
        return trace.scaled(factor, seed);
    }
}
