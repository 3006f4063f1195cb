package io.berth.proof.balance;

import io.berth.bench.latency.RoundRunner.Results;
import io.berth.ops.output.Choices;
import io.berth.proof.balance.Comparison.Bound;
import io.berth.proof.front.Turn;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** Runs the turns of one part, and collects its comparisons and failed calls. */
final class Rounds {
    /** Work that loads a server and reports what its callers measured. */
    interface Load {
        Turn run() throws IOException;
    }

    /** The turns of Berth and of its reference, round by round. */
    record Pairs(String against, List<Turn> berth, List<Turn> reference) {
        Pairs(final String against) {
            this(against, new ArrayList<>(), new ArrayList<>());
        }
    }

    private final Testbed bed;
    private final Part part;
    private final int count;
    private final int turnSeconds;
    private final List<Comparison> comparisons = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();

    Rounds(final Testbed bed, final Part part, final int count, final int turnSeconds) {
        this.bed = bed;
        this.part = part;
        this.count = count;
        this.turnSeconds = turnSeconds;
    }

    int turnSeconds() {
        return turnSeconds;
    }

    /** Runs a load once the cluster is idle, so that the previous turn does not affect it. */
    Turn run(final String what, final Load load) throws IOException {
        bed.awaitIdle();
        return runConcurrently(what, load);
    }

    /** Runs a load without waiting for an idle cluster, and records its failed calls. */
    Turn runConcurrently(final String what, final Load load) throws IOException {
        final String step = Choices.nameOf(part) + ": " + what;
        bed.step(step);
        final Turn turn = load.run();
        bed.failIfClosed();
        if (turn.failed() > 0) {
            failures.add(turn.failed() + " in " + step);
        }
        return turn;
    }

    /** Runs the loads on Berth and on the reference alternately. The first round is a warm-up. */
    Pairs inTurns(final String what, final Load berth, final String against, final Load reference)
            throws IOException {
        return inTurns(
                1,
                what,
                () -> run(what + ", Berth", berth),
                against,
                () -> run(what + ", " + against, reference));
    }

    /**
     * Runs two loads alternately that wait for the cluster and record their failures themselves.
     */
    Pairs inTurns(
            final int warmUps,
            final String what,
            final Load berth,
            final String against,
            final Load reference)
            throws IOException {
        final Results<Load, Turn> turns =
                bed.rounds(warmUps, count).run(what, List.of(berth, reference), Load::run);
        return new Pairs(against, turns.of(berth), turns.of(reference));
    }

    /** Runs one load in every round. */
    List<Turn> alone(final String what, final Load load) throws IOException {
        return bed.rounds(0, count).run(what, List.of(load), only -> run(what, only)).of(load);
    }

    void rate(final String name, final Pairs pairs, final double atLeast) {
        compare(name, "calls/s", pairs, Turn::callsPerSecond, Bound.atLeast(atLeast));
    }

    void p50(final String name, final Pairs pairs, final double atMost) {
        compare(name, "p50 ms", pairs, Turn::p50Ms, Bound.atMost(atMost));
    }

    void p99(final String name, final Pairs pairs, final double atMost) {
        compare(name, "p99 ms", pairs, Turn::p99Ms, Bound.atMost(atMost));
    }

    private void compare(
            final String name,
            final String unit,
            final Pairs pairs,
            final ToDoubleFunction<Turn> figure,
            final Bound bound) {
        comparisons.add(
                Comparison.of(
                        part,
                        name,
                        unit,
                        pairs.against(),
                        pairs.berth().stream().mapToDouble(figure).toArray(),
                        pairs.reference().stream().mapToDouble(figure).toArray(),
                        bound));
    }

    /** Records a comparison that is measured only once because it needs cold functions. */
    void once(
            final String name,
            final String unit,
            final double berth,
            final String against,
            final double reference,
            final double atLeast) {
        comparisons.add(
                Comparison.of(
                        part,
                        name,
                        unit,
                        against,
                        new double[] {berth},
                        new double[] {reference},
                        Bound.atLeast(atLeast)));
    }

    /** Records the number of slow calls, whose ratio to the rate is in seconds of traffic. */
    void slowCalls(final String name, final long calls, final double rate, final double atMost) {
        comparisons.add(
                new Comparison(
                        part,
                        name,
                        "slow calls",
                        "calls/s",
                        calls,
                        rate,
                        calls / rate,
                        null,
                        Bound.atMost(atMost)));
    }

    List<Comparison> comparisons() {
        return comparisons;
    }

    List<String> failures() {
        return failures;
    }
}
