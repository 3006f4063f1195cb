package io.berth.proof.balance;

import static io.berth.proof.balance.Testbed.verified;

import io.berth.manifest.FunctionRuntime;
import io.berth.proof.balance.Rounds.Load;
import io.berth.proof.balance.Rounds.Pairs;
import io.berth.proof.front.Turn;
import java.io.IOException;
import java.net.URI;
import java.util.List;

/**
 * Cases that each vary one aspect of the standard cases, to expose balancing rules that suit only
 * the standard cases. Each is compared with HAProxy, using the standard targets for that load.
 */
final class FurtherCases {
    private static final String PEER = "HAProxy";
    private static final double RATE_OF_TWO = 0.9;
    private static final double RATE_OF_MANY = 0.85;
    private static final double LATENCY = 1.5;
    private static final int MANY = 16;

    /** Callers of the slow function: enough to queue at HAProxy, few enough for a short turn. */
    private static final int MANY_LONG = 6;

    private final Testbed bed;
    private final Rounds rounds;

    FurtherCases(final Testbed bed, final Rounds rounds) {
        this.bed = bed;
        this.rounds = rounds;
    }

    private Callers start(final List<URI> urls, final int callers) {
        return Callers.start(urls, callers / urls.size(), rounds.turnSeconds());
    }

    private Pairs inTurns(
            final String name, final List<URI> berth, final List<URI> peer, final int callers)
            throws IOException {
        return rounds.inTurns(
                name,
                () -> start(berth, callers).finish(),
                PEER,
                () -> start(peer, callers).finish());
    }

    /** Compares both sides with one caller per CPU, then with so many callers that calls wait. */
    private void compare(
            final String prefix, final List<URI> berth, final List<URI> peer, final int many)
            throws IOException {
        final String two = prefix + "2 callers";
        rounds.rate(two, inTurns(two, berth, peer, 2), RATE_OF_TWO);
        final String name = prefix + many + " callers";
        final Pairs pairs = inTurns(name, berth, peer, many);
        rounds.rate(name, pairs, RATE_OF_MANY);
        rounds.p99(name, pairs, LATENCY);
    }

    void longCalls(final Peers peers) throws IOException {
        final String medium = bed.computing(50);
        compare(
                "50 ms, ",
                List.of(verified(bed.deployPython("medium", medium))),
                List.of(peers.haproxy(medium)),
                MANY);
        final String slow = bed.computing(2_000);
        compare(
                "2 s, ",
                List.of(bed.deployPython("slow", slow)),
                List.of(peers.haproxy(slow)),
                MANY_LONG);
    }

    /** A function that computes for 10 ms and one that sleeps for 100 ms run concurrently. */
    void mix(final Peers peers) throws IOException {
        final String source = bed.computing(10);
        final URI berthComputing = verified(bed.deployPython("computing", source));
        final URI berthWaiting = verified(bed.deployPython("waiting", Scripts.PYTHON_WAITING));
        final URI peerComputing = peers.haproxy(source);
        final URI peerWaiting =
                peers.haproxy(
                        peers.pythonServers(Scripts.PYTHON_WAITING), Peers.UNLIMITED_REQUESTS);

        final Pairs waiting = new Pairs(PEER);
        final Pairs computing =
                rounds.inTurns(
                        "both functions",
                        both(berthComputing, berthWaiting, waiting.berth()),
                        PEER,
                        both(peerComputing, peerWaiting, waiting.reference()));
        // The first round was the warm-up.
        waiting.berth().remove(0);
        waiting.reference().remove(0);
        rounds.rate("16 callers that compute", computing, RATE_OF_MANY);
        rounds.p99("16 callers that compute", computing, LATENCY);
        rounds.rate("16 callers that sleep", waiting, RATE_OF_MANY);
        rounds.p99("16 callers that sleep", waiting, LATENCY);
    }

    /** Returns a load on both functions, which adds the sleeping function's turn to the list. */
    private Load both(final URI computing, final URI waiting, final List<Turn> waitingTurns) {
        return () -> {
            final Callers first = start(List.of(computing), MANY);
            final Callers second = start(List.of(waiting), MANY);
            waitingTurns.add(rounds.runConcurrently("the function that sleeps", second::finish));
            return first.finish();
        };
    }

    /** Compares both sides while another program takes half of the second worker's CPU. */
    void unequalWorkers(final Peers peers) throws IOException {
        final String source = bed.computing(20);
        final List<URI> berth = List.of(verified(bed.deployPython("unequal", source)));
        final List<URI> peer = List.of(peers.haproxy(source));
        try (Processes rival =
                bed.compete(1, 1, bed.host().program("python3"), "-c", Scripts.HALF_TIME)) {
            rounds.rate("20 ms, 1 caller", inTurns("1 caller", berth, peer, 1), RATE_OF_TWO);
            compare("20 ms, ", berth, peer, MANY);
        }
    }

    /** Half of the callers use each front end, or each of two HAProxy processes. */
    void twoFrontEnds(final Peers peers) throws IOException {
        final String source = bed.computing(5);
        final List<URI> berth = bed.deploy("shared", FunctionRuntime.PYTHON, source);
        berth.forEach(Testbed::verified);
        final List<Integer> servers = peers.pythonServers(source);
        compare(
                "5 ms, ",
                berth,
                List.of(
                        peers.haproxy(servers, Peers.COMPUTING_REQUESTS),
                        peers.haproxy(servers, Peers.COMPUTING_REQUESTS)),
                64);
    }
}
