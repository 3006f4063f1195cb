package io.berth.node.aeron;

import io.aeron.cluster.client.ClusterEvent;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.ErrorHandler;

/**
 * Restarts a node that cuts entries off its log which it has applied already. In an election of a
 * whole cell nodes may replay entries that only the last leader had written; if another node wins
 * after all, its log is shorter. The consensus module cuts the log but cannot take the entries
 * back, and never joins the new leader.
 */
public final class TruncationGuard {
    private static final Pattern TRUNCATION =
            Pattern.compile("Truncating Cluster Log .* newPosition=(\\d+)");

    private final LongSupplier appliedPosition;
    private final LongConsumer listener;
    private final Runnable restartHook;
    private final Consumer<String> log;

    /**
     * @param appliedPosition how far the log has been applied.
     * @param listener is told the new end of the log.
     * @param restartHook restarts the node.
     */
    public TruncationGuard(
            final LongSupplier appliedPosition,
            final LongConsumer listener,
            final Runnable restartHook,
            final Consumer<String> log) {
        this.appliedPosition = appliedPosition;
        this.listener = listener;
        this.restartHook = restartHook;
        this.log = log;
    }

    /** Told what goes wrong in the consensus module, on its thread. */
    public ErrorHandler errors(final ErrorHandler handler) {
        return problem -> {
            handler.onError(problem);
            if (problem instanceof ClusterEvent) {
                final Matcher truncation = TRUNCATION.matcher(problem.getMessage());
                if (truncation.find()) {
                    onTruncation(Long.parseLong(truncation.group(1)));
                }
            }
        };
    }

    private void onTruncation(final long position) {
        listener.accept(position);
        final long applied = appliedPosition.getAsLong();
        if (applied > position) {
            log.accept(
                    "the log of the new leader ends at "
                            + position
                            + ", this node has applied it up to "
                            + applied
                            + ": it restarts");
            restartHook.run();
        }
    }
}
