package io.berth.events.dispatch;

import io.berth.events.Target;
import io.berth.events.state.Command;
import io.berth.events.state.EventView;
import io.berth.wire.NameText;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Keeps the store's copy of each function's dead-letter queue equal to the one in its manifest,
 * whenever an event may fail. Runs on the leader's thread.
 *
 * <p>A program may also set a queue that no manifest names. A second row therefore marks a copy,
 * which goes when the manifest loses its queue.
 */
public final class DeadLetterSync {
    private static final long FRESH_MS = 1_000;

    /** An event expires at the earliest a minute after it is due. */
    private static final long OVERDUE_MS = 10_000;

    private final EventView view;
    private final EventLog log;
    private final Function<Target, CompletableFuture<String>> manifests;
    private final Map<Target, Lookup> lookups = new HashMap<>();
    private long sweepMs;

    private record Lookup(long startMs, CompletableFuture<?> done) {}

    /**
     * {@code manifests} completes on the leader's thread with a function's queue, or with null if
     * the nodes are away.
     */
    public DeadLetterSync(
            final EventView view,
            final EventLog log,
            final Function<Target, CompletableFuture<String>> manifests) {
        this.view = view;
        this.log = log;
        this.manifests = manifests;
    }

    /** Returns the commands that set a queue. There are none if the store has it already. */
    public static List<Command.SetDeadLetter> commands(
            final EventView view, final Target function, final String arn, final boolean isCopy) {
        final Command.SetDeadLetter mark =
                new Command.SetDeadLetter(markOf(function), isCopy ? arn : "");
        final Command.SetDeadLetter queue = new Command.SetDeadLetter(function, arn);
        // A copy must never lack its mark, even if only the first command is committed.
        return (mark.arn().isEmpty() ? Stream.of(queue, mark) : Stream.of(mark, queue))
                .filter(one -> !view.deadLetter(one.function()).equals(one.arn()))
                .toList();
    }

    private static Target markOf(final Target function) {
        return Target.of(function.tenant(), "copy of " + function.function());
    }

    /** Completes once any correction has been appended, so that a later command sees it. */
    public CompletableFuture<?> follow(final Target target, final long nowMs) {
        if (target.isQueue() || !NameText.isPossible(target.function())) {
            return CompletableFuture.completedFuture(null);
        }
        final Target function = Target.of(target.tenant(), target.function());
        final Lookup last = lookups.get(function);
        if (last == null || nowMs - last.startMs >= FRESH_MS) {
            final String before = view.deadLetter(function);
            lookups.put(
                    function,
                    new Lookup(
                            nowMs,
                            manifests
                                    .apply(function)
                                    .thenAccept(arn -> correct(function, before, arn))));
        }
        return lookups.get(function).done;
    }

    /** A queue that was set during the lookup may be newer than its result. */
    private void correct(final Target function, final String before, final String arn) {
        if (arn != null
                && before.equals(view.deadLetter(function))
                && !(arn.isEmpty() && view.deadLetter(markOf(function)).isEmpty())) {
            commands(view, function, arn, true)
                    .forEach(command -> log.append(command, outcome -> {}));
        }
    }

    /**
     * Follows the functions whose events may expire without a run, and returns when to call again.
     */
    public long poll(final long nowMs) {
        if (nowMs >= sweepMs) {
            sweepMs = nowMs + OVERDUE_MS;
            lookups.clear();
            view.allQueues(nowMs)
                    .filter(queue -> queue.overdueMs() >= OVERDUE_MS)
                    .forEach(queue -> follow(Target.of(queue.tenant(), queue.function()), nowMs));
        }
        return sweepMs;
    }
}
