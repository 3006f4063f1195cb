package io.berth.proof.balance;

import static io.berth.proof.balance.Testbed.verified;

import io.berth.manifest.FunctionRuntime;
import io.berth.proof.balance.Rounds.Load;
import io.berth.proof.balance.Rounds.Pairs;
import io.berth.proof.front.Turn;
import io.berth.proof.front.Wrk;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The cases with short calls: comparisons with HAProxy and nginx, and bursts. */
final class StandardCases {
    private static final int MANY = 64;
    private static final int NEIGHBOURS = 48;
    private static final int SPINNERS = 8;
    private static final int COLD_FUNCTIONS = 60;
    private static final int WAITING_CALLERS = 50;

    /** Warm-up turns that the JIT compiler needs to optimise the path of an empty call. */
    private static final int COMPILING_TURNS = 7;

    private final Testbed bed;
    private final Rounds rounds;
    private final Wrk wrk;

    /** The time that Berth gets to notice a change of load. */
    private final int settleSeconds;

    StandardCases(final Testbed bed, final Rounds rounds) throws IOException {
        this.bed = bed;
        this.rounds = rounds;
        wrk = bed.wrk();
        settleSeconds = Math.min(2, rounds.turnSeconds());
    }

    private Load load(final URI url, final int callers) {
        return () -> {
            final Turn turn = wrk.run(url, callers, rounds.turnSeconds());
            // wrk abandons its last calls. One more call waits behind them, and so ends the turn.
            Callers.start(List.of(url), 1, 0).finish();
            return turn;
        };
    }

    private void warmUp(final URI url, final int callers, final int turns) throws IOException {
        rounds.run("warm-up", () -> wrk.run(url, callers, turns * rounds.turnSeconds()));
    }

    /** Compares Berth with HAProxy, using a 5 ms Python function on two workers of one CPU each. */
    void besideHaproxy(final Peers peers) throws IOException {
        final String source = bed.computing(5);
        final URI berth = verified(bed.deployPython("compute", source));
        final URI peer = verified(peers.haproxy(source));
        warmUp(berth, 1, 2);
        final Pairs two = rounds.inTurns("2 callers", load(berth, 2), "HAProxy", load(peer, 2));
        rounds.rate("2 callers", two, 0.9);
        rounds.p50("1 caller, one CPU is taken", withATakenCpu(berth), 1.3);

        final Turn burst = rounds.run("64 callers arrive", load(berth, MANY));
        final Turn peerBurst = rounds.run("64 callers arrive, HAProxy", load(peer, MANY));
        rounds.once(
                "64 callers arrive together",
                "calls/s",
                burst.callsPerSecond(),
                "HAProxy",
                peerBurst.callsPerSecond(),
                0.8);
        final Pairs many =
                rounds.inTurns("64 callers", load(berth, MANY), "HAProxy", load(peer, MANY));
        rounds.rate("64 callers", many, 0.85);
        rounds.p99("64 callers", many, 1.5);
        rounds.p50("empty function, 48 others", besideBusyNeighbour(berth), 3);
    }

    /** Saturates each worker's CPU in turn and keeps the worse result: calls may run on either. */
    private Pairs withATakenCpu(final URI berth) throws IOException {
        return rounds.inTurns(
                0,
                "a taken CPU",
                () ->
                        Stream.of(whileTaken(berth, 0), whileTaken(berth, 1))
                                .max(Comparator.comparingDouble(Turn::p50Ms))
                                .orElseThrow(),
                "no load",
                () -> rounds.run("1 caller", load(berth, 1)));
    }

    private Turn whileTaken(final URI berth, final int worker) throws IOException {
        final String what = "1 caller, the CPU of worker " + worker + " is taken";
        try (Processes rivals = bed.compete(worker, SPINNERS, "/bin/sh", "-c", Scripts.SPINNER)) {
            rounds.run(what, () -> wrk.run(berth, 1, settleSeconds));
            return rounds.run(what, load(berth, 1));
        }
    }

    private Pairs besideBusyNeighbour(final URI neighbour) throws IOException {
        final URI empty = verified(bed.deployPython("empty", Scripts.PYTHON_EMPTY));
        warmUp(empty, 1, 1);
        final Load beside =
                () -> {
                    final Process others =
                            wrk.start(
                                    neighbour,
                                    NEIGHBOURS,
                                    settleSeconds + rounds.turnSeconds() + 1);
                    bed.pass(Duration.ofSeconds(settleSeconds));
                    final Turn turn =
                            rounds.runConcurrently("empty function, 48 others", load(empty, 1));
                    rounds.runConcurrently("the 48 others", () -> wrk.finish(others));
                    return turn;
                };
        return rounds.inTurns(
                0,
                "a busy neighbour",
                beside,
                "alone",
                () -> rounds.run("empty function alone", load(empty, 1)));
    }

    /** Compares Berth with nginx, using an empty Node function to show the overhead per call. */
    void besideNginx(final Peers peers) throws IOException {
        final URI berth = warmedNodeFunction();
        final URI peer = verified(peers.nginx(Scripts.NODE_EMPTY));
        rounds.p50(
                "1 caller", rounds.inTurns("1 caller", load(berth, 1), "nginx", load(peer, 1)), 1);

        // Measure 8 callers first, because the sandboxes started for 64 callers would stay.
        final List<Turn> few = rounds.alone("8 callers", load(berth, 8));
        final Pairs many =
                rounds.inTurns("64 callers", load(berth, MANY), "nginx", load(peer, MANY));

        rounds.rate("64 callers", many, 1.2);
        rounds.p99("64 callers", many, 1.2);
        rounds.rate("64 callers", new Pairs("8 callers", many.berth(), few), 1);
    }

    /** The same, with the front end and the worker in two processes. */
    void acrossProcesses(final Peers peers) throws IOException {
        final URI berth = warmedNodeFunction();
        final URI peer = verified(peers.nginx(Scripts.NODE_EMPTY));
        rounds.p50(
                "1 caller", rounds.inTurns("1 caller", load(berth, 1), "nginx", load(peer, 1)), 2);
        rounds.rate(
                "64 callers",
                rounds.inTurns("64 callers", load(berth, MANY), "nginx", load(peer, MANY)),
                0.9);
    }

    private URI warmedNodeFunction() throws IOException {
        final URI berth =
                verified(bed.deploy("hello", FunctionRuntime.NODE, Scripts.NODE_EMPTY).get(0));
        warmUp(berth, 8, COMPILING_TURNS);
        return berth;
    }

    void bursts() throws IOException {
        bed.step("bursts: creating %d functions", COLD_FUNCTIONS);
        // Each function has different code, so that no cold start benefits from an earlier one.
        final List<URI> cold =
                IntStream.range(0, COLD_FUNCTIONS)
                        .mapToObj(
                                i ->
                                        bed.deployPython(
                                                "cold-" + i,
                                                Scripts.PYTHON_EMPTY + "# " + i + "\n"))
                        .toList();
        final Turn burst =
                rounds.run("60 cold functions", () -> Callers.start(cold, 1, 0).finish());
        rounds.once(
                "60 cold functions together",
                "responses",
                COLD_FUNCTIONS - burst.failed(),
                "ideal",
                COLD_FUNCTIONS,
                1);

        final URI waiting = verified(bed.deployPython("waiting", Scripts.PYTHON_WAITING));
        final Turn ideal =
                new Turn(
                        WAITING_CALLERS * 1e3 / Scripts.WAIT_MS,
                        Scripts.WAIT_MS,
                        Scripts.WAIT_MS,
                        0);
        // wrk abandons its last calls. While sandboxes still start, the front end would take these
        // for timeouts, and serve the next turn's newest calls first.
        final Load callers =
                () ->
                        Callers.start(List.of(waiting), WAITING_CALLERS, rounds.turnSeconds())
                                .finish();
        rounds.run("warm-up", callers);
        rounds.rate(
                "50 callers, 100 ms of sleep",
                rounds.inTurns("50 callers", callers, "ideal", () -> ideal),
                0.9);
    }
}
