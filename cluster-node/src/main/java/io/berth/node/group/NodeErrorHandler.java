package io.berth.node.group;

import io.aeron.cluster.client.ClusterEvent;
import io.aeron.cluster.service.ClusterTerminationException;
import io.aeron.exceptions.AeronEvent;
import io.berth.cluster.Failures;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.AgentTerminationException;

/**
 * Logs each distinct Aeron error as one line, and again at 10, 100, 1,000 … occurrences. Aeron's
 * own error logs keep the details until the next start. Thread-safe.
 */
final class NodeErrorHandler implements ErrorHandler {
    private static final int MAX_DISTINCT = 256;

    private final Consumer<String> log;
    private final Map<String, Long> seen = new LinkedHashMap<>();

    NodeErrorHandler(final Consumer<String> log) {
        this.log = log;
    }

    @Override
    public void onError(final Throwable failure) {
        if (isOrderlyStop(failure) || isReadTooSoon(failure)) {
            return;
        }
        final String message =
                failure instanceof AeronEvent && failure.getMessage() != null
                        ? failure.getMessage().replaceAll("\\s+", " ")
                        : Failures.describe(failure);
        final long occurrences = count(message.replaceAll("[0-9]+", "#"));
        if (isPowerOfTen(occurrences)) {
            log.accept(occurrences == 1 ? message : message + " (" + occurrences + " times)");
        }
    }

    /**
     * Detects a stop that needs no log line: it was requested, or the component has logged its
     * reason itself and gives none here.
     */
    private static boolean isOrderlyStop(final Throwable failure) {
        if (failure instanceof ClusterTerminationException termination) {
            return termination.isExpected();
        }
        return failure instanceof AgentTerminationException
                && failure.getCause() == null
                && (failure.getMessage() == null || "interrupted".equals(failure.getMessage()));
    }

    /** Detects a harmless warning: a restarted leader briefly reads its log position as 0. */
    private static boolean isReadTooSoon(final Throwable failure) {
        return failure instanceof ClusterEvent
                && failure.getMessage().contains("quorum position went backwards")
                && failure.getMessage().endsWith("quorumPosition=0");
    }

    private synchronized long count(final String message) {
        if (seen.size() >= MAX_DISTINCT && !seen.containsKey(message)) {
            seen.clear();
        }
        return seen.merge(message, 1L, Long::sum);
    }

    private static boolean isPowerOfTen(final long value) {
        long power = 1;
        while (power < value) {
            power *= 10;
        }
        return power == value;
    }
}
