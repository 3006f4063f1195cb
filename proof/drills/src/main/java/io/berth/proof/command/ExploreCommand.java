package io.berth.proof.command;

import io.berth.concurrent.Cleanup;
import io.berth.errors.Failure;
import io.berth.explore.Exploration;
import io.berth.explore.ExploreSettings;
import io.berth.explore.Explorer;
import io.berth.explore.Scenario;
import io.berth.explore.Scenarios;
import io.berth.explore.Violation;
import io.berth.explore.Walker;
import io.berth.ops.ProofCommand;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.Output;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.output.ProgressLine;
import io.berth.simulation.Tampering;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code berth explore}. */
@Command(
        name = "explore",
        description = {
            "Explores every order of events in a small cluster, to a given depth, and checks each state.",
            "Runs the real state machine and the real client and worker protocols. Each step is a"
                    + " choice: deliver a message, finish a run, advance time, cancel a call or"
                    + " inject a fault. Equal states are explored once. A violation is printed"
                    + " with the shortest sequence of choices that causes it, which --path"
                    + " replays. Ctrl-C stops and prints the results so far. See"
                    + " docs/internals/correctness.md for the checks and their coverage."
        })
public final class ExploreCommand extends ReportingCommand implements ProofCommand {
    private static final int MAX_DEPTH = 1_000;
    private static final int MAX_THREADS = 256;
    private static final long STOP_SECONDS = 20;

    @Option(
            names = "--depth",
            paramLabel = "N",
            description = "Maximum number of steps (default: set by each scenario).")
    private Integer depth;

    @Option(
            names = "--scenario",
            paramLabel = "NAME",
            description = "Explore only this scenario; see --list (default: all).")
    private String name;

    @Option(
            names = "--max-states",
            paramLabel = "M",
            defaultValue = "20000000",
            description =
                    "Go no deeper once M distinct states are known (default: ${DEFAULT-VALUE}).")
    private long maxStates;

    @Option(
            names = "--max-time",
            paramLabel = "D",
            description = "Time limit per scenario, such as 90s or 10m (default: none).")
    private Duration maxTime;

    @Option(
            names = "--threads",
            paramLabel = "T",
            defaultValue = "1",
            description = "Number of threads (default: ${DEFAULT-VALUE}).")
    private int threads;

    @Option(
            names = "--run-out",
            paramLabel = "N",
            defaultValue = "32",
            description =
                    "Run one in N states to completion without further faults; 0 disables this"
                            + " (default: ${DEFAULT-VALUE}).")
    private int runOutOneIn;

    @Option(
            names = "--copy",
            paramLabel = "N",
            defaultValue = "16",
            description =
                    "Check that a snapshot restores the state, in one in N states; 0 disables this"
                            + " (default: ${DEFAULT-VALUE}).")
    private int copyOneIn;

    @Option(
            names = "--walks",
            paramLabel = "W",
            description = {
                "Run W random walks per scenario, which go deeper but are not exhaustive.",
                "A failing walk is minimised."
            })
    private Long walks;

    @Option(
            names = "--walk-length",
            paramLabel = "L",
            defaultValue = "45",
            description = "Maximum number of steps per walk (default: ${DEFAULT-VALUE}).")
    private int walkLength;

    @Option(
            names = "--seed",
            paramLabel = "S",
            defaultValue = "1",
            description = "Seed of the first walk (default: ${DEFAULT-VALUE}).")
    private long seed;

    @Option(
            names = "--path",
            paramLabel = "C1,C2,…",
            description =
                    "Replay these choices in --scenario, such as call.0.0,in.0.0, and print each"
                            + " step.")
    private String path;

    @Option(names = "--list", description = "Print the scenarios.")
    private boolean isList;

    private final Supplier<Tampering> tampering;
    private final CountDownLatch reported = new CountDownLatch(1);
    private volatile boolean isStopped;
    private volatile Runnable stopCurrent = () -> {};

    public ExploreCommand() {
        tampering = () -> Tampering.NONE;
    }

    ExploreCommand(final Output output, final Supplier<Tampering> tampering) {
        writeTo(output);
        this.tampering = tampering;
    }

    @Override
    protected void execute() {
        checkOptions();
        if (isList) {
            Scenarios.all().forEach(this::printScenario);
        } else if (path != null) {
            replay();
        } else {
            search(scenarios());
        }
    }

    /** Runs the search. Ctrl-C stops it and waits until the results so far are printed. */
    private void search(final List<Scenario> scenarios) {
        try (Cleanup stop = new Cleanup("explore-stop", this::stop)) {
            try {
                if (walks != null) {
                    walk(scenarios);
                } else {
                    explore(scenarios);
                }
            } finally {
                reported.countDown();
            }
        }
    }

    private void stop() {
        isStopped = true;
        stopCurrent.run();
        try {
            reported.await(STOP_SECONDS, TimeUnit.SECONDS);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Registers how to stop the next scenario, and returns false if Ctrl-C was already pressed. */
    private boolean mayBegin(final Runnable stop) {
        stopCurrent = stop;
        return !isStopped;
    }

    private List<Scenario> scenarios() {
        return name == null ? Scenarios.all() : List.of(scenario());
    }

    private void checkOptions() {
        Checks.range("--depth", depth, 1, MAX_DEPTH);
        Checks.range("--max-states", maxStates, 1, Integer.MAX_VALUE / 2);
        Checks.range("--threads", threads, 1, MAX_THREADS);
        Checks.range("--run-out", runOutOneIn, 0, Integer.MAX_VALUE);
        Checks.range("--walk-length", walkLength, 1, MAX_DEPTH);
        Checks.range("--walks", walks, 1, Integer.MAX_VALUE);
        Checks.check(
                walks == null || depth == null && maxTime == null,
                "--walks cannot be combined with --depth or --max-time");
        Checks.check(maxTime == null || !maxTime.isZero(), "--max-time is more than 0");
        Checks.range("--copy", copyOneIn, 0, Integer.MAX_VALUE);
        Checks.check(path == null || name != null, "--path needs --scenario");
    }

    private void printScenario(final Scenario scenario) {
        out.printf(
                "%-12s depth %2d  %s%n", scenario.name(), scenario.depth(), scenario.description());
    }

    private Scenario scenario() {
        return Checks.valid(() -> Scenarios.named(name));
    }

    // ---- one path

    private void replay() {
        final Scenario scenario = scenario();
        final String failure =
                Checks.valid(
                        () ->
                                Explorer.replay(
                                        scenario,
                                        Explorer.parsePath(path),
                                        tampering,
                                        out::println));
        if (failure != null) {
            throw new Failure(failure);
        }
        out.println("all checks passed, and the cluster became idle");
    }

    // ---- walks

    private void walk(final List<Scenario> scenarios) {
        final ProgressLine progress = output.progress();
        final List<Map<String, Object>> results = new ArrayList<>();
        final List<String> failed = new ArrayList<>();
        for (final Scenario scenario : scenarios) {
            final Walker walker = new Walker(scenario, walkLength, tampering);
            if (!mayBegin(walker::stop)) {
                break;
            }
            final Walker.Walks result = walker.run(seed, walks, progress::event);
            out.printf(
                    "%s: %,d walks, %,d choices taken, each walk run to completion, %.0f s%n",
                    scenario.name(), result.walks(), result.choices(), result.seconds());
            final Map<String, Object> map = new LinkedHashMap<>();
            map.put("scenario", scenario.name());
            map.put("walks", result.walks());
            map.put("choicesTaken", result.choices());
            map.put("seconds", result.seconds());
            map.put("lastSeed", result.seed());
            if (result.violation() != null) {
                failed.add(scenario.name());
                print(scenario.name(), result.violation());
                put(map, result.violation());
            }
            results.add(map);
        }
        finish(Map.of("walkLength", walkLength, "firstSeed", seed, "results", results), failed);
    }

    // ---- all paths

    private void explore(final List<Scenario> scenarios) {
        final ProgressLine progress = output.progress();
        final List<Exploration> results = new ArrayList<>();
        for (final Scenario scenario : scenarios) {
            final Explorer explorer =
                    new Explorer(scenario, settings(scenario), tampering, progress::event);
            if (!mayBegin(explorer::stop)) {
                break;
            }
            final Exploration result = explorer.run();
            results.add(result);
            print(result);
        }
        final List<String> failed =
                results.stream()
                        .filter(result -> result.violation() != null)
                        .map(Exploration::scenario)
                        .toList();
        finish(toMap(results), failed);
    }

    private void finish(final Map<String, Object> report, final List<String> failed) {
        writeJson(report);
        if (!failed.isEmpty()) {
            throw new Failure("violation found in " + String.join(", ", failed));
        }
    }

    private ExploreSettings settings(final Scenario scenario) {
        return new ExploreSettings(
                depth == null ? scenario.depth() : depth,
                maxStates,
                maxTime == null ? Double.MAX_VALUE : maxTime.toMillis() / 1e3,
                threads,
                runOutOneIn,
                copyOneIn);
    }

    private void print(final Exploration result) {
        out.printf(
                "%s: %,d different states, %,d choices taken, all to depth %d%s, %,d run to"
                        + " completion, %.0f s%n",
                result.scenario(),
                result.distinct(),
                result.transitions(),
                result.depth(),
                result.isWhole() ? " (no deeper states)" : "",
                result.runOuts(),
                result.seconds());
        if (result.violation() != null) {
            print(result.scenario(), result.violation());
        }
    }

    private void print(final String scenario, final Violation violation) {
        out.printf(
                "%s: VIOLATION%s: %s%n  again: berth explore --scenario %s --path %s%n",
                scenario,
                violation.inRunOut() ? " while running to completion" : "",
                violation.message(),
                scenario,
                violation.pathText());
    }

    private Map<String, Object> toMap(final List<Exploration> results) {
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("threads", threads);
        report.put("runOutOneIn", runOutOneIn);
        report.put("copyOneIn", copyOneIn);
        report.put("results", results.stream().map(ExploreCommand::toMap).toList());
        return report;
    }

    private static Map<String, Object> toMap(final Exploration result) {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("scenario", result.scenario());
        map.put("depth", result.depth());
        map.put("whole", result.isWhole());
        map.put("distinctStates", result.distinct());
        map.put("choicesTaken", result.transitions());
        map.put("newStatesPerDepth", result.perDepth());
        map.put("runOuts", result.runOuts());
        map.put("seconds", result.seconds());
        if (result.violation() != null) {
            put(map, result.violation());
        }
        return map;
    }

    private static void put(final Map<String, Object> map, final Violation violation) {
        map.put("violation", violation.message());
        map.put("path", violation.pathText());
    }
}
