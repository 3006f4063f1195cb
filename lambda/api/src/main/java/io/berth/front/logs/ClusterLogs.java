package io.berth.front.logs;

import io.berth.control.AnyNode;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.front.http.LambdaError;
import io.berth.logs.search.LogQuery;
import io.berth.logs.search.LogScan;
import io.berth.logs.search.LogSlice;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/** Sends scans to the nodes, and returns only slices to which every live worker has contributed. */
public final class ClusterLogs implements Function<LogScan, LogSlice> {
    /** Long enough for the cluster to declare a killed worker dead. */
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final AnyNode nodes;

    public ClusterLogs(final AnyNode nodes) {
        this.nodes = nodes;
    }

    /** Blocks. A slice with a gap is an error, because its reader would never return to the gap. */
    @Override
    public LogSlice apply(final LogScan scan) {
        final long deadlineNs = System.nanoTime() + PATIENCE_NS;
        LogSlice slice = ask(scan);
        while (!slice.unanswered().isEmpty() && System.nanoTime() - deadlineNs < 0) {
            LockSupport.parkNanos(PAUSE_NS);
            slice = ask(scan);
        }
        if (!slice.unanswered().isEmpty()) {
            final Map.Entry<String, String> worker =
                    slice.unanswered().entrySet().iterator().next();
            throw LogsErrors.unavailable(
                    "Worker %s did not respond: %s. 'berth logs' shows the lines of the other workers."
                            .formatted(worker.getKey(), worker.getValue()));
        }
        return slice;
    }

    private LogSlice ask(final LogScan scan) {
        try {
            return ControlJson.read(
                    nodes.ask(LogScan.PATH, ControlJson.write(scan), LogQuery.LIMIT_MS),
                    LogSlice.class);
        } catch (final ControlException refusal) {
            if (refusal.status() == ControlException.REFUSED) {
                throw LambdaError.denied(
                        "This front end's key is not an owner of the tenant: an operator can grant that with 'berth keys add'.");
            }
            throw refusal.getMessage().startsWith("no function ")
                    ? LambdaError.notFound(
                            "The specified log group does not exist: there is "
                                    + refusal.getMessage()
                                    + ".")
                    : LogsErrors.unavailable("The cluster cannot read the logs now: try again.");
        } catch (final IOException ex) {
            throw LogsErrors.unavailable(
                    "The cluster does not respond: it is too busy, or can't be reached over TCP.");
        }
    }
}
