package io.berth.proof.balance;

import io.berth.manifest.FunctionRuntime;
import io.berth.proof.balance.Rounds.Pairs;
import io.berth.proof.front.Turn;
import io.berth.proof.front.Wrk;
import io.berth.proof.load.EchoScript;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** Calls an empty Node function without waiting for responses, at shares of nginx's throughput. */
final class OpenLoopCases {
    private static final int CONNECTIONS = 900;
    private static final int CALLERS = 8;
    private static final int COLD_FUNCTIONS = 40;

    private static final Runnable NOTHING = () -> {};
    private static final List<String> WARM = List.of("warm");

    private final Testbed bed;
    private final Rounds rounds;
    private final Wrk wrk;
    private final OpenLoopCallers callers;
    private final int turn;
    private URI berth;

    OpenLoopCases(final Testbed bed, final Rounds rounds) throws IOException {
        this.bed = bed;
        this.rounds = rounds;
        wrk = bed.wrk();
        callers = new OpenLoopCallers(bed, CONNECTIONS, Long.BYTES);
        turn = rounds.turnSeconds();
    }

    void run(final Peers peers) throws IOException {
        berth = deploy("warm", 1);
        final URI nginx = peers.nginx(EchoScript.NODE.source());
        closedLoop(nginx, turn);
        final double capacity = closedLoop(nginx, turn);
        final double rate = 0.15 * capacity;
        count("a new cluster", WARM, 0.08 * capacity, NOTHING, 1.5);
        closedLoop(berth, 10 * turn);
        final Pairs steady =
                rounds.inTurns(
                        "steady",
                        () -> callers.offer(berth, WARM, rate, turn, NOTHING),
                        "nginx",
                        () -> callers.offer(nginx, WARM, rate, turn, NOTHING));
        rounds.p50("steady", steady, 1.1);
        rounds.p99("steady", steady, 1.5);

        count(
                "the front end stalls",
                WARM,
                rate,
                () ->
                        bed.stall(
                                bed.cluster().frontEnds().processes().get(0),
                                Duration.ofMillis(500)),
                1.5);
        count("new code is deployed", WARM, rate, () -> deploy("warm", 2), 0.5);
        deploy("cold", 1);
        count("a cold function", List.of("cold"), rate, NOTHING, 1);
        final double own = closedLoop(berth, 2 * turn);
        final Turn overload =
                rounds.run(
                        "overload", () -> callers.offer(berth, WARM, 1.5 * own, 2 * turn, NOTHING));
        rounds.once(
                "1.5 times the capacity",
                "calls/s",
                overload.callsPerSecond(),
                "8 callers",
                own,
                0.9);
        count("after the overload", WARM, rate, NOTHING, 0.3);
        final List<String> many =
                IntStream.range(0, COLD_FUNCTIONS).mapToObj(i -> "cold-" + i).toList();
        many.forEach(name -> deploy(name, 1));
        count("40 cold functions", many, 0.04 * capacity, NOTHING, 4);
    }

    private URI deploy(final String name, final int revision) {
        return bed.deploy(
                        name,
                        FunctionRuntime.NODE,
                        EchoScript.NODE.source() + "// " + name + ' ' + revision + '\n')
                .get(0);
    }

    private double closedLoop(final URI url, final int seconds) throws IOException {
        return rounds.run("8 callers", () -> wrk.run(url, CALLERS, seconds)).callsPerSecond();
    }

    private void count(
            final String name,
            final List<String> functions,
            final double rate,
            final Runnable disturbance,
            final double atMost)
            throws IOException {
        rounds.run(name, () -> callers.offer(berth, functions, rate, 4 * turn, disturbance));
        rounds.slowCalls(name, callers.slowCalls(), rate, atMost);
    }
}
