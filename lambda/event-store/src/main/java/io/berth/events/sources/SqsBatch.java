package io.berth.events.sources;

import io.berth.events.Mapping;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The messages that one thread has received and still holds. It keeps them invisible to other
 * consumers.
 */
final class SqsBatch implements AutoCloseable {
    /** After this many failed requests in a row, the failure counts as lasting. */
    static final int ATTEMPTS = 3;

    /**
     * What a call may need besides its timeout: a cold start before it, and the deletes after it.
     */
    private static final long MARGIN_MS = 15_000;

    /** A message that is younger than this gains too little from an extension before its call. */
    private static final long FRESH_MS = 250;

    final SqsQueue queue;

    private final Mapping mapping;
    private final HeldBytes heldBytes;
    private final int visibilityS;
    private final long visibilityMs;
    private final List<SqsMessage> held = new ArrayList<>();
    private int mostInEvent = Integer.MAX_VALUE;
    private long extendAtMs;

    SqsBatch(final SqsQueue queue, final Mapping mapping, final HeldBytes heldBytes) {
        this.queue = queue;
        this.mapping = mapping;
        this.heldBytes = heldBytes;
        visibilityS = queue.visibilityS();
        visibilityMs = TimeUnit.SECONDS.toMillis(visibilityS);
        extendAtMs = Poller.nowMs();
    }

    int size() {
        return held.size();
    }

    /** Returns whether further messages would not fit into one event. */
    boolean isFull() {
        return held.stream().mapToLong(message -> message.json.length + 1).sum()
                >= Poller.MAX_EVENT_BYTES;
    }

    /** Waits up to this long for messages, and returns the new ones. */
    List<SqsMessage> receive(final int most, final int waitS) {
        final List<SqsMessage> messages =
                queue.receive(most, waitS, visibilityS).stream()
                        .map(message -> new SqsMessage(message, mapping))
                        .toList();
        extendAtMs = held.isEmpty() ? Poller.nowMs() + visibilityMs / 3 : extendAtMs;
        held.addAll(messages);
        messages.forEach(message -> heldBytes.add(message.json.length));
        return messages;
    }

    /**
     * Returns the first messages that fit into one event, and hides them for as long as a call may
     * take.
     */
    List<SqsMessage> next(final long timeoutMs) {
        extend(held, Math.max(FRESH_MS, visibilityMs - timeoutMs - MARGIN_MS));
        dropLapsed();
        int count = 0;
        for (long bytes = 0;
                count < Math.min(held.size(), mostInEvent)
                        && (count == 0
                                || bytes + held.get(count).json.length < Poller.MAX_EVENT_BYTES);
                count++) {
            bytes += held.get(count).json.length + 1;
        }
        return List.copyOf(held.subList(0, count));
    }

    /** Limits the next events to this many messages. */
    void limit(final int count) {
        mostInEvent = count;
    }

    /** Returns whether the visibility timeout covers a function's timeout, as Lambda requires. */
    boolean covers(final long timeoutMs) {
        return timeoutMs > 0 && timeoutMs <= visibilityMs;
    }

    long untilVisibleMs(final SqsMessage message) {
        return message.hiddenAtMs + visibilityMs - Poller.nowMs();
    }

    /**
     * Extends the messages' invisibility if that is due, and returns the time until it is due next.
     *
     * @param skipped how many of the first messages to leave to their running function.
     */
    long keepInvisible(final int skipped) {
        if (Poller.nowMs() >= extendAtMs) {
            final long startMs = Poller.nowMs();
            final boolean isDone = extend(held.subList(skipped, held.size()), visibilityMs / 6);
            extendAtMs = startMs + visibilityMs / (isDone ? 3 : 12);
        }
        return Math.max(1, extendAtMs - Poller.nowMs());
    }

    private boolean extend(final List<SqsMessage> messages, final long leastAgeMs) {
        final long nowMs = Poller.nowMs();
        return hide(
                messages.stream()
                        .filter(message -> nowMs - message.hiddenAtMs >= leastAgeMs)
                        .toList(),
                visibilityS);
    }

    /** Returns whether it has succeeded for all messages. */
    private boolean hide(final List<SqsMessage> messages, final int seconds) {
        messages.forEach(message -> message.isOverdue = true);
        final Deque<SqsMessage> left = new ArrayDeque<>(messages);
        for (int failures = 0; !left.isEmpty() && failures < ATTEMPTS; ) {
            final List<SqsMessage> sent = takeRequest(left);
            final SqsQueue.Failed failed = queue.hide(sent, seconds);
            for (final SqsMessage message : sent) {
                if (!failed.messages().contains(message)) {
                    message.hiddenAtMs = Poller.nowMs();
                    message.isOverdue = false;
                }
            }
            if (SqsClients.isRefusal(failed.cause()) || SqsClients.isDenial(failed.cause())) {
                // Without the right to extend, a batch whose window is longer must still run.
                sent.forEach(message -> message.isOverdue = false);
            } else {
                left.addAll(failed.messages());
                failures = failed.messages().size() == sent.size() ? failures + 1 : 0;
            }
        }
        return left.isEmpty();
    }

    /** Removes and returns the messages for one request. */
    static List<SqsMessage> takeRequest(final Deque<SqsMessage> messages) {
        return Stream.generate(messages::remove)
                .limit(Math.min(messages.size(), SqsQueue.PER_REQUEST))
                .toList();
    }

    /** Forgets messages that could not be kept invisible, because the queue delivers them again. */
    private void dropLapsed() {
        final BitSet lapsed = new BitSet();
        for (int i = 0; i < held.size(); i++) {
            lapsed.set(i, held.get(i).isOverdue && untilVisibleMs(held.get(i)) <= 0);
        }
        leave(List.copyOf(held), lapsed);
    }

    /**
     * Leaves the failed ones among these messages to the queue's retries, and returns the others,
     * which it still holds. In a FIFO queue, it also leaves all that follow a failure in their
     * group, or they would overtake it.
     */
    List<SqsMessage> leave(final List<SqsMessage> messages, final BitSet failures) {
        final Set<SqsMessage> left = new HashSet<>();
        failures.stream().forEach(index -> left.add(messages.get(index)));
        final Set<String> blocked = new HashSet<>();
        for (final SqsMessage message : held) {
            if (message.group != null
                    && (left.contains(message) || blocked.contains(message.group))) {
                blocked.add(message.group);
                left.add(message);
            }
        }
        drop(left::contains);
        return messages.stream().filter(message -> !left.contains(message)).toList();
    }

    void drop(final Predicate<SqsMessage> which) {
        heldBytes.add(-held.stream().filter(which).mapToLong(message -> message.json.length).sum());
        held.removeIf(which);
    }

    /** Gives back the messages that have not run. */
    @Override
    public void close() {
        try {
            hide(held, 0);
        } finally {
            drop(message -> true);
        }
    }
}
