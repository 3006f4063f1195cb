package io.berth.proof.balance;

import io.berth.errors.Failure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Runs the selected parts, each on the cluster layout it needs. Any thread may close the run. */
public final class BalanceBench implements AutoCloseable {
    /** The results. {@code failures} has one line for each turn in which calls failed. */
    public record Report(List<Comparison> comparisons, List<String> failures) {}

    private final Host host;
    private final int rounds;
    private final int turnSeconds;
    private final Consumer<String> steps;
    private Testbed bed;
    private boolean isClosed;

    public BalanceBench(
            final Host host,
            final int rounds,
            final int turnSeconds,
            final Consumer<String> steps) {
        this.host = host;
        this.rounds = rounds;
        this.turnSeconds = turnSeconds;
        this.steps = steps;
    }

    public Report run(final List<Part> parts) throws IOException {
        final Report report = new Report(new ArrayList<>(), new ArrayList<>());
        Part.Layout layout = null;
        Testbed current = null;
        for (final Part part : parts) {
            if (!part.layout().equals(layout) || part == Part.OPEN_LOOP) {
                layout = part.layout();
                current = replaceTestbed();
                current.start(layout);
            }
            final Rounds ofPart = new Rounds(current, part, rounds, turnSeconds);
            run(part, current, ofPart);
            report.comparisons().addAll(ofPart.comparisons());
            report.failures().addAll(ofPart.failures());
        }
        return report;
    }

    private static void run(final Part part, final Testbed on, final Rounds ofPart)
            throws IOException {
        try (Peers peers = new Peers(on)) {
            switch (part) {
                case HAPROXY -> new StandardCases(on, ofPart).besideHaproxy(peers);
                case NGINX -> new StandardCases(on, ofPart).besideNginx(peers);
                case SEPARATE, OTHER_HOST -> new StandardCases(on, ofPart).acrossProcesses(peers);
                case BURSTS -> new StandardCases(on, ofPart).bursts();
                case LONG_CALLS -> new FurtherCases(on, ofPart).longCalls(peers);
                case MIX -> new FurtherCases(on, ofPart).mix(peers);
                case UNEQUAL -> new FurtherCases(on, ofPart).unequalWorkers(peers);
                case FRONT_ENDS -> new FurtherCases(on, ofPart).twoFrontEnds(peers);
                case OPEN_LOOP -> new OpenLoopCases(on, ofPart).run(peers);
                default -> throw new IllegalStateException("no cases for " + part);
            }
        }
    }

    private synchronized Testbed replaceTestbed() {
        if (isClosed) {
            throw new Failure("stopped");
        }
        if (bed != null) {
            bed.close();
        }
        bed = new Testbed(host, steps);
        return bed;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (bed != null) {
            bed.close();
        }
    }
}
