package io.berth.ops.cluster;

import io.berth.control.ControlException;
import io.berth.errors.Errors;
import io.berth.node.control.ControlClient;
import io.berth.node.control.NodeReport;
import io.berth.node.member.RestartMode;
import io.berth.tls.TlsMismatch;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** One node of a {@link RemoteCluster}, with its last connection failure. Not thread safe. */
final class RemoteNode {
    /** How long to skip a node after a slow failure, so that not every poll waits for a timeout. */
    private static final long REST_NS = TimeUnit.SECONDS.toNanos(5);

    private static final long SLOW_NS = TimeUnit.SECONDS.toNanos(1);

    private final ControlClient client;
    private long askFromNs = System.nanoTime();
    private IOException failure;
    private Long endedRun;

    RemoteNode(final ControlClient client) {
        this.client = client;
    }

    ControlClient client() {
        return client;
    }

    /** Returns the node's report, or empty if it does not respond or is about to restart. */
    Optional<NodeReport> report() {
        return ask().filter(report -> !isEnding(report));
    }

    /** Asks the node to restart. Reports from its current instance are ignored from now on. */
    RestartMode restart() throws IOException {
        final long run = client.report().run();
        final RestartMode mode = client.restart(run);
        endedRun = run;
        return mode;
    }

    boolean hasEnded() {
        return ask().filter(this::isEnding).isEmpty();
    }

    boolean refuses() {
        return ControlException.is(failure, ControlException.REFUSED)
                || failure instanceof TlsMismatch;
    }

    /** Describes the last failed query. */
    String problem() {
        return failure == null
                ? "restarts"
                : (failure instanceof TlsMismatch
                                ? "cannot be reached at "
                                : refuses() ? "refuses at " : "does not answer at ")
                        + client.address()
                        + ": "
                        + Errors.reason(failure);
    }

    private boolean isEnding(final NodeReport report) {
        return endedRun != null && endedRun == report.run();
    }

    private Optional<NodeReport> ask() {
        final long startNs = System.nanoTime();
        if (startNs - askFromNs < 0) {
            return Optional.empty();
        }
        try {
            return Optional.of(client.report());
        } catch (final IOException ex) {
            failure = ex;
            if (System.nanoTime() - startNs > SLOW_NS) {
                askFromNs = System.nanoTime() + REST_NS;
            }
            return Optional.empty();
        }
    }
}
