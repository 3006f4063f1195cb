package io.berth.simulation.check;

import io.berth.schemas.payload.MessageHeaderDecoder;
import io.berth.schemas.payload.PayloadWantedDecoder;
import io.berth.schemas.protocol.WorkerEventKind;
import io.berth.simulation.RunningWorker;
import io.berth.simulation.SandboxRun;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.agrona.DirectBuffer;

/**
 * What workers did and told, from their own side: which tokens began, and how each was settled. A
 * booking is settled by its last word, which names the last run that began, and never during a run.
 */
final class WorkerEventChecker {
    private record Begun(RunningWorker worker, SandboxRun run) {}

    private record EventKey(long incarnation, long number) {}

    /**
     * @param lastRun that a booking has had; 0 of other events.
     */
    private record Event(WorkerEventKind kind, long sandboxId, long token, long lastRun) {}

    private record TokenKey(long incarnation, long token) {}

    /** By token; of a booking the last run. */
    private final Map<Long, Begun> begun = new HashMap<>();

    private final Map<Long, Long> begunInvocations = new HashMap<>();
    private final Map<EventKey, Event> events = new HashMap<>();

    /** Tokens under which a worker has asked for chunks. */
    private final Set<Long> receiving = new HashSet<>();

    private final Map<TokenKey, WorkerEventKind> settled = new HashMap<>();

    private long count;

    long begunCount() {
        return count;
    }

    /** Runs that began under bookings, but for the first of each. */
    long bookedCount() {
        return count - begun.size();
    }

    /** The last run that began under a booking, 0: none has. */
    long lastRun(final long token) {
        final Begun one = begun.get(token);
        return one == null ? 0 : one.run.number;
    }

    /**
     * A run begins: once for each token, once for each invocation; under a booking once for each
     * number, which only grows.
     */
    void onBegin(final RunningWorker worker, final SandboxRun run) {
        count++;
        final Begun before = begun.put(run.token, new Begun(worker, run));
        final boolean goesOn =
                before != null
                        && before.worker == worker
                        && before.run.number > 0
                        && before.run.number < run.number;
        if (before != null && !goesOn) {
            throw new CheckFailure(
                    run
                            + " begins twice: "
                            + before.run
                            + " at "
                            + before.worker.name()
                            + " and "
                            + worker.name());
        }
        final Long other = begunInvocations.put(run.invocationId, run.token);
        if (other != null && !goesOn) {
            throw new CheckFailure(
                    "invocation "
                            + run.invocationId
                            + " begins twice: with token "
                            + other
                            + " and "
                            + run.token);
        }
        final WorkerEventKind said = settled.get(new TokenKey(worker.incarnation(), run.token));
        if (said != null) {
            throw new CheckFailure(worker.name() + " begins " + run + " after it said " + said);
        }
    }

    /** True while the function runs in a process that lives. */
    boolean isRunning(final long token) {
        final Begun one = begun.get(token);
        return one != null && one.worker.runs().contains(one.run);
    }

    /** True if the worker has settled the token by an event. */
    boolean wasSaid(final long incarnation, final long token) {
        return settled.containsKey(new TokenKey(incarnation, token));
    }

    /** A worker says something to a caller. */
    void onAnswer(final DirectBuffer message) {
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(message, 0);
        if (header.templateId() == PayloadWantedDecoder.TEMPLATE_ID) {
            receiving.add(
                    new PayloadWantedDecoder().wrapAndApplyHeader(message, 0, header).token());
        }
    }

    /** An event is sent, perhaps again: always the same, and at most one end of a run. */
    void onEvent(
            final RunningWorker worker,
            final long number,
            final WorkerEventKind kind,
            final long sandboxId,
            final long token,
            final long durationNs) {
        final Event event = new Event(kind, sandboxId, token, isLastWord(kind) ? durationNs : 0);
        final Event before = events.putIfAbsent(new EventKey(worker.incarnation(), number), event);
        if (before != null) {
            if (!before.equals(event)) {
                throw new CheckFailure(
                        worker.name()
                                + " changes event "
                                + number
                                + " from "
                                + before
                                + " to "
                                + event);
            }
            return;
        }
        switch (kind) {
            case COMPLETED, FAILED, TIMED_OUT, CANCELLED -> onEnd(worker, kind, token);
            case BOOKING_ENDED, BOOKING_TIMED_OUT -> {
                checkLastWord(worker, event);
                onEnd(worker, kind, token);
            }
            case BOOKING_RUNS -> {
                if (lastRun(token) == 0 && !receiving.contains(token)) {
                    throw new CheckFailure(worker.name() + " says that it runs: token " + token);
                }
            }
            case REFUSED, REVOKED -> onNotBegun(worker, kind, token);
            default -> {}
        }
    }

    private static boolean isLastWord(final WorkerEventKind kind) {
        return kind == WorkerEventKind.BOOKING_ENDED || kind == WorkerEventKind.BOOKING_TIMED_OUT;
    }

    private void checkLastWord(final RunningWorker worker, final Event event) {
        if (event.lastRun < 1 || event.lastRun != lastRun(event.token)) {
            throw new CheckFailure(
                    worker.name()
                            + " says that run "
                            + event.lastRun
                            + " was the last, and it was "
                            + begun.get(event.token));
        }
        if (isRunning(event.token)) {
            throw new CheckFailure(
                    worker.name() + " says its last word while it runs: " + begun.get(event.token));
        }
    }

    private void onEnd(final RunningWorker worker, final WorkerEventKind kind, final long token) {
        if (!begun.containsKey(token)) {
            throw new CheckFailure(
                    worker.name() + " says " + kind + " of token " + token + " that never began");
        }
        final WorkerEventKind before = settled.put(new TokenKey(worker.incarnation(), token), kind);
        if (before != null) {
            throw new CheckFailure(
                    worker.name() + " says " + kind + " of token " + token + " after " + before);
        }
    }

    /**
     * Of a token that began, only after the end of its run was told, so that it changes nothing.
     */
    private void onNotBegun(
            final RunningWorker worker, final WorkerEventKind kind, final long token) {
        final WorkerEventKind before =
                settled.putIfAbsent(new TokenKey(worker.incarnation(), token), kind);
        if (before == null && begun.containsKey(token)) {
            throw new CheckFailure(
                    worker.name() + " says " + kind + " of token " + token + " that has begun");
        }
    }
}
