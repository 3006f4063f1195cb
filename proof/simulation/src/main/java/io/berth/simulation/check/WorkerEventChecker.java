package io.berth.simulation.check;

import io.berth.schemas.payload.MessageHeaderDecoder;
import io.berth.schemas.payload.PayloadWantedDecoder;
import io.berth.schemas.protocol.WorkerEventKind;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.model.RunningWorker;
import io.berth.simulation.model.SandboxRun;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.agrona.DirectBuffer;

/**
 * Checks workers' events against their actual runs: which tokens started and how each ended. A
 * booking's final event must name the last run that started and must not be sent during a run.
 */
public final class WorkerEventChecker {
    private record Begun(RunningWorker worker, SandboxRun run) {}

    private record EventKey(long incarnation, long number) {}

    /** A worker event; {@code lastRun} is 0 unless the event ends a booking. */
    private record Event(WorkerEventKind kind, long sandboxId, long token, long lastRun) {}

    private record TokenKey(long incarnation, long token) {}

    /** The run that started under each token; for a booking, the latest run. */
    private final Map<Long, Begun> begun = new HashMap<>();

    private final Map<Long, Long> begunInvocations = new HashMap<>();
    private final Map<EventKey, Event> events = new HashMap<>();

    /** Tokens for which a worker has requested payload chunks. */
    private final Set<Long> receiving = new HashSet<>();

    private final Map<TokenKey, WorkerEventKind> settled = new HashMap<>();

    private long count;

    public long begunCount() {
        return count;
    }

    /** Returns the number of runs under bookings, except the first run of each booking. */
    public long bookedCount() {
        return count - begun.size();
    }

    /** Returns the number of the last run that started under a booking, or 0 if none did. */
    long lastRun(final long token) {
        final Begun one = begun.get(token);
        return one == null ? 0 : one.run.number;
    }

    /** Checks that a token or invocation starts once or, if booked, with increasing run numbers. */
    public void onBegin(final RunningWorker worker, final SandboxRun run) {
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
            throw new CheckFailure(worker.name() + " begins " + run + " after it reported " + said);
        }
    }

    /** Returns whether the token's run is in progress in a live worker process. */
    boolean isRunning(final long token) {
        final Begun one = begun.get(token);
        return one != null && one.worker.runs().contains(one.run);
    }

    /** Returns whether the worker has sent a final event for the token. */
    boolean wasSaid(final long incarnation, final long token) {
        return settled.containsKey(new TokenKey(incarnation, token));
    }

    /** Records a worker's request for payload chunks. */
    public void onAnswer(final DirectBuffer message) {
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(message, 0);
        if (header.templateId() == PayloadWantedDecoder.TEMPLATE_ID) {
            receiving.add(
                    new PayloadWantedDecoder().wrapAndApplyHeader(message, 0, header).token());
        }
    }

    /** Checks that a retransmitted event is unchanged and that a run ends at most once. */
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
                    throw new CheckFailure(
                            worker.name()
                                    + " reports a running booking that has no run: token "
                                    + token);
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
                            + " reports that run "
                            + event.lastRun
                            + " was the last, but the last was "
                            + begun.get(event.token));
        }
        if (isRunning(event.token)) {
            throw new CheckFailure(
                    worker.name()
                            + " reports the end of a booking that is still running: "
                            + begun.get(event.token));
        }
    }

    private void onEnd(final RunningWorker worker, final WorkerEventKind kind, final long token) {
        if (!begun.containsKey(token)) {
            throw new CheckFailure(
                    worker.name()
                            + " reports "
                            + kind
                            + " of token "
                            + token
                            + " that never began");
        }
        final WorkerEventKind before = settled.put(new TokenKey(worker.incarnation(), token), kind);
        if (before != null) {
            throw new CheckFailure(
                    worker.name() + " reports " + kind + " of token " + token + " after " + before);
        }
    }

    /** A started token may be refused or revoked only after its end was reported. */
    private void onNotBegun(
            final RunningWorker worker, final WorkerEventKind kind, final long token) {
        final WorkerEventKind before =
                settled.putIfAbsent(new TokenKey(worker.incarnation(), token), kind);
        if (before == null && begun.containsKey(token)) {
            throw new CheckFailure(
                    worker.name() + " reports " + kind + " of token " + token + " that has begun");
        }
    }
}
