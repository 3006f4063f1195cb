package io.berth.node.aeron;

import io.aeron.cluster.client.ClusterEvent;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.ErrorHandler;

/**
 * Restarts a node whose log is truncated below the position that it has applied. After a full
 * cluster restart, a node may replay uncommitted entries that the new leader lacks. Aeron then
 * truncates the log but cannot undo the entries, and the node would never join the leader.
 */
public final class TruncationGuard {
    private static final Pattern TRUNCATION =
            Pattern.compile("Truncating Cluster Log .* newPosition=(\\d+)");

    private final LongSupplier appliedPosition;
    private final LongConsumer listener;
    private final Runnable restartHook;
    private final Consumer<String> log;

    /** The listener receives the new end position after each truncation. */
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

    /** Wraps the consensus module's error handler, through which Aeron reports truncations. */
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
                            + ", but this node has applied entries up to "
                            + applied
                            + ": restarting");
            restartHook.run();
        }
    }
}
