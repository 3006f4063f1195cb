package io.berth.proof.cold;

import io.berth.bench.latency.RoundRunner.Measurement;
import io.berth.errors.Failure;
import io.berth.proof.rounds.BenchHarness;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Measures cold calls over HTTP. Each build has a cluster of its own, and they take turns. */
public final class ColdBench extends BenchHarness {
    private static final int BURST = 60;
    private static final int WARM_UP_CALLS = 3;
    private static final String FUNCTION = "cold";

    /** Lets the previous sandbox exit, and the worker replace the spare sandbox that it took. */
    private static final Duration PAUSE = Duration.ofMillis(400);

    private final Settings settings;
    private final List<Build> builds = new ArrayList<>();
    private final List<ColdRow> rows = new ArrayList<>();

    /** The parts of the benchmark, in the order in which they run. */
    public enum Part {
        PYTHON,
        NODE,
        JAVA,
        BURST,
        NEW_WORKER
    }

    /**
     * @param baseline the {@code berth} command of another build, or null.
     * @param starts the number of cold calls of each function.
     * @param rounds the number of bursts, and of new workers.
     * @param settle the time that a new worker or function gets for its background work.
     */
    public record Settings(Path baseline, int starts, int rounds, Duration settle) {}

    public ColdBench(final Settings settings, final Consumer<String> steps) {
        super(steps);
        this.settings = settings;
    }

    /** Measures the parts, and the cold calls of the user's own functions. */
    public void run(final List<Part> parts, final List<ColdFunction> functions) throws IOException {
        builds.add(own(Build.current()));
        if (settings.baseline() != null) {
            builds.add(own(Build.baseline(settings.baseline())));
        }
        step("starting clusters");
        for (int i = builds.size() - 1; i >= 0; i--) {
            builds.get(i).start();
        }
        for (final Part part : parts) {
            switch (part) {
                case PYTHON -> coldCalls(ColdFunction.python(0));
                case NODE -> coldCalls(ColdFunction.node());
                case JAVA -> coldCalls(ColdFunction.java());
                case BURST -> bursts();
                case NEW_WORKER -> newWorkers();
            }
        }
        for (final ColdFunction function : functions) {
            coldCalls(function);
        }
    }

    /** Returns the results so far, which a later failure does not invalidate. */
    public List<ColdRow> rows() {
        return List.copyOf(rows);
    }

    private void coldCalls(final ColdFunction function) throws IOException {
        final String what = "cold call, " + function.title();
        deployAndWarmUp(what, function);
        report(what, inTurns(what, settings.starts(), build -> coldCall(build, function)));
        for (final Build build : builds) {
            build.delete(FUNCTION);
        }
    }

    private void deployAndWarmUp(final String what, final ColdFunction function)
            throws IOException {
        for (final Build build : builds) {
            build.create(FUNCTION, function);
        }
        inTurns(what + ", warm-up", WARM_UP_CALLS, build -> coldCall(build, function));
        pass(settings.settle());
    }

    private double coldCall(final Build build, final ColdFunction function) throws IOException {
        build.makeCold(FUNCTION);
        pass(PAUSE);
        final double ms = build.call(FUNCTION, function.event());
        pass(PAUSE.dividedBy(4));
        return ms;
    }

    private void bursts() throws IOException {
        final String what = "burst of " + BURST + " cold functions";
        final List<String> names = IntStream.range(0, BURST).mapToObj(i -> "burst-" + i).toList();
        step(what + ", deploying");
        for (final Build build : builds) {
            for (int i = 0; i < BURST; i++) {
                build.create(names.get(i), ColdFunction.python(1 + i));
            }
        }
        final ExecutorService callers = Executors.newFixedThreadPool(BURST);
        own(callers::shutdownNow);
        inTurns(what + ", warm-up", 1, build -> burst(build, names, callers));
        pass(settings.settle());
        report(what, inTurns(what, settings.rounds(), build -> burst(build, names, callers)));
        for (final Build build : builds) {
            for (final String name : names) {
                build.delete(name);
            }
        }
    }

    /** Calls all functions at once, and returns the time until the last has responded. */
    private double burst(final Build build, final List<String> names, final ExecutorService callers)
            throws IOException {
        final byte[] event = ColdFunction.python(0).event();
        final List<CompletableFuture<Void>> calls = new ArrayList<>();
        final long fromNs = System.nanoTime();
        for (final String name : names) {
            calls.add(CompletableFuture.runAsync(() -> call(build, name, event), callers));
        }
        try {
            calls.forEach(CompletableFuture::join);
        } catch (final CompletionException failed) {
            throw new Failure(failed.getCause().getMessage(), failed);
        }
        final double ms = (System.nanoTime() - fromNs) / 1e6;
        for (final String name : names) {
            build.makeCold(name);
        }
        pass(PAUSE.multipliedBy(2));
        return ms;
    }

    private static void call(final Build build, final String name, final byte[] event) {
        try {
            build.call(name, event);
        } catch (final IOException problem) {
            throw new UncheckedIOException(problem.getMessage(), problem);
        }
    }

    private void newWorkers() throws IOException {
        final String what = "first call of a new worker";
        final ColdFunction function = ColdFunction.python(0);
        deployAndWarmUp(what, function);
        final double[][] firstMs = new double[builds.size()][settings.rounds()];
        final double[] laterMs = new double[settings.rounds()];
        for (int round = 0; round < settings.rounds(); round++) {
            step("%s: %d of %d", what, round + 1, settings.rounds());
            // This build starts last, so that it gets no more time than the settings say.
            for (int i = builds.size() - 1; i >= 0; i--) {
                builds.get(i).makeCold(FUNCTION);
                builds.get(i).restartWorker();
            }
            pass(settings.settle());
            firstMs[0][round] = builds.get(0).call(FUNCTION, function.event());
            coldCall(builds.get(0), function);
            laterMs[round] = coldCall(builds.get(0), function);
            if (builds.size() > 1) {
                firstMs[1][round] = builds.get(1).call(FUNCTION, function.event());
            }
        }
        rows.add(ColdRow.compared(what, firstMs[0], "its third cold call", laterMs));
        if (builds.size() > 1) {
            report(what, firstMs);
        }
        for (final Build build : builds) {
            build.delete(FUNCTION);
        }
    }

    /** Returns milliseconds by build and round. The builds alternate in going first. */
    private double[][] inTurns(
            final String what, final int rounds, final Measurement<Build, Double, IOException> turn)
            throws IOException {
        return rounds(0, rounds).figures(what, builds, turn).values().toArray(double[][]::new);
    }

    private void report(final String what, final double[][] ms) {
        rows.add(
                ms.length == 1
                        ? ColdRow.alone(what, ms[0])
                        : ColdRow.compared(what, ms[0], "baseline", ms[1]));
    }
}
