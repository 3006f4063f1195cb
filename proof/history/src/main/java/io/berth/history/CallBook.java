package io.berth.history;

import io.berth.worker.history.AnswerReason;
import io.berth.worker.history.CallEnd;
import io.berth.worker.history.History;
import io.berth.worker.history.RunOutcome;
import io.berth.worker.history.SourceKind;
import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.Long2ObjectHashMap;

/** Tracks and checks calls and their sent payloads, as recorded by clients. */
final class CallBook {
    private final CheckerSettings settings;
    private final Violations violations;
    private final ProcessBook processes;

    /** For each recording process: its open calls, and the call numbers made and answered. */
    private final List<Numbers> bySource = new ArrayList<>();

    /**
     * The attempts that may still start or are still needed for a check, by token. Attempts under
     * one booking are linked by {@link Attempt#sibling}.
     */
    private final Long2ObjectHashMap<Attempt> attempts = new Long2ObjectHashMap<>();

    private long asked;
    private long answered;
    private long orphans;
    private long latestNs;
    private final List<HistoryViolation> needFault = new ArrayList<>();

    CallBook(
            final CheckerSettings settings,
            final Violations violations,
            final ProcessBook processes) {
        this.settings = settings;
        this.violations = violations;
        this.processes = processes;
    }

    private static final class Numbers {
        final ChunkedBits asked = new ChunkedBits();
        final ChunkedBits answered = new ChunkedBits();
        final Long2ObjectHashMap<CallState> open = new Long2ObjectHashMap<>();
    }

    long asked() {
        return asked;
    }

    long answered() {
        return answered;
    }

    /** Returns the number of calls whose client died before they had an outcome. */
    long orphans() {
        return orphans;
    }

    /**
     * Returns the greatest delay from a call's deadline to its outcome; negative if all were early.
     */
    long latestNs() {
        return answered == 0 ? 0 : latestNs;
    }

    int open() {
        int count = 0;
        for (final Numbers numbers : bySource) {
            count += numbers.open.size();
        }
        return count;
    }

    private Numbers numbers(final int source) {
        while (bySource.size() <= source) {
            bySource.add(new Numbers());
        }
        return bySource.get(source);
    }

    /** Returns the attempt for a token and run number (0 without a booking), or null if unknown. */
    Attempt attempt(final long token, final long number) {
        Attempt attempt = attempts.get(token);
        while (attempt != null && attempt.number != number) {
            attempt = attempt.sibling;
        }
        return attempt;
    }

    private void forget(final Attempt attempt) {
        final Attempt first = attempts.get(attempt.token);
        if (first == attempt && attempt.sibling == null) {
            attempts.remove(attempt.token);
        } else if (first == attempt) {
            attempts.put(attempt.token, attempt.sibling);
        } else {
            for (Attempt at = first; at != null; at = at.sibling) {
                if (at.sibling == attempt) {
                    at.sibling = attempt.sibling;
                }
            }
        }
    }

    void asked(final HistoryRecord record) {
        final Numbers numbers = numbers(record.source);
        if (!numbers.asked.add(record.a)) {
            violations.add(
                    Promise.SOUND_RECORDS,
                    record.timeNs,
                    "call %d of %s is submitted twice",
                    record.a,
                    processes.nameOfSource(record.source));
            return;
        }
        asked++;
        numbers.open.put(
                record.a,
                new CallState(record.source, record.a, record.timeNs, record.d, record.small != 0));
    }

    void placed(final HistoryRecord record) {
        final Numbers numbers = numbers(record.source);
        final CallState call = numbers.open.get(record.a);
        if (call == null) {
            final boolean wasAsked = numbers.asked.contains(record.a);
            violations.add(
                    wasAsked ? Promise.NOTHING_AFTER_END : Promise.SOUND_RECORDS,
                    record.timeNs,
                    "a payload is sent under %s for call %d of %s, which %s",
                    Run.under(record.c, record.f),
                    record.a,
                    processes.nameOfSource(record.source),
                    wasAsked ? "has ended" : "was never submitted");
            return;
        }
        final Attempt first = attempts.get(record.c);
        final Attempt same = attempt(record.c, record.f);
        final Attempt known = same == null ? first : same;
        if (known != null && !isGrantedAs(known, call, record)) {
            violations.add(
                    Promise.GRANTED_ONCE,
                    record.timeNs,
                    "%s is placed for %s in slot %d of sandbox %#x, but was already placed for %s"
                            + " in slot %d of sandbox %#x",
                    Run.under(record.c, record.f),
                    describe(call),
                    record.small,
                    record.d,
                    describe(known.call),
                    known.slot,
                    known.sandboxId);
        } else if (same == null) {
            final Attempt attempt = new Attempt(call, record);
            attempt.sibling = first;
            attempts.put(attempt.token, attempt);
        }
    }

    /** Checks that a reused token stays in one slot and one call, or one client for a booking. */
    private static boolean isGrantedAs(
            final Attempt known, final CallState call, final HistoryRecord record) {
        final boolean isForIt =
                known.number == record.f
                        ? known.call == call
                        : known.number != 0 && record.f != 0 && known.call.source == call.source;
        return isForIt && known.sandboxId == record.d && known.slot == record.small;
    }

    void answered(final HistoryRecord record) {
        final Numbers numbers = numbers(record.source);
        final CallState call = numbers.open.get(record.a);
        if (call == null || !numbers.answered.add(record.a)) {
            violations.add(
                    Promise.CALL_ENDS_ONCE,
                    record.timeNs,
                    "call %d of %s ends %s",
                    record.a,
                    processes.nameOfSource(record.source),
                    numbers.asked.contains(record.a) ? "again" : "but was never submitted");
            return;
        }
        final CallEnd end = CallEnd.of(History.endOf(record.small));
        answered++;
        numbers.open.remove(record.a);
        call.answered = end == null ? CallEnd.UNKNOWN : end;
        if (end == null) {
            violations.add(
                    Promise.SOUND_RECORDS,
                    record.timeNs,
                    "%s has an unknown outcome code: %#x",
                    describe(call),
                    record.small);
        } else {
            checkTime(record, call);
            switch (end) {
                case NOT_RUN -> checkNotRun(record, call);
                case RAN -> checkRan(record, call);
                default -> checkUnknown(record, call);
            }
        }
        forgetWhatIsOver(call);
    }

    private void checkTime(final HistoryRecord record, final CallState call) {
        final long lateNs = record.timeNs - call.askedNs - call.deadlineNs;
        latestNs = answered == 1 ? lateNs : Math.max(latestNs, lateNs);
        if (settings.lateNs() >= 0 && lateNs > settings.lateNs()) {
            violations.add(
                    Promise.ENDS_IN_TIME,
                    record.timeNs,
                    "%s ends %d us after its deadline",
                    describe(call),
                    lateNs / 1_000);
        }
    }

    private void checkNotRun(final HistoryRecord record, final CallState call) {
        for (Attempt at = call.newest; at != null; at = at.older) {
            if (at.run != null) {
                violations.add(
                        Promise.NOT_RUN_NEVER_BEGINS,
                        record.timeNs,
                        "%s ends NOT_RUN, but started under %s on %s",
                        describe(call),
                        Run.under(at.token, at.number),
                        processes.nameOfSource(at.run.source));
                return;
            }
        }
    }

    private void checkRan(final HistoryRecord record, final CallState call) {
        if (processes.count(SourceKind.WORKER) == 0 && !settings.allWorkers()) {
            return;
        }
        final Attempt attempt = call.attempt(record.c, record.f);
        final Run run = attempt == null ? null : attempt.run;
        if (run == null || !run.hasOutcome()) {
            violations.add(
                    Promise.RAN_HAS_A_RUN,
                    record.timeNs,
                    "%s ends RAN, but its run under %s %s",
                    describe(call),
                    Run.under(record.c, record.f),
                    run == null ? "never started" : run.lost ? "was lost" : "has not ended");
            return;
        }
        final RunOutcome told = RunOutcome.of(History.outcomeOf(record.small));
        final boolean sameResult =
                record.d == 0 || run.resultHash == 0 || record.d == run.resultHash;
        final boolean sameFunction = record.e == 0 || record.e == run.functionId;
        if (told != run.outcome || !sameResult || !sameFunction) {
            violations.add(
                    Promise.RAN_AS_TOLD,
                    record.timeNs,
                    "%s received %s, result %#x, function %#x; its run under %s ended %s, result"
                            + " %#x, function %#x",
                    describe(call),
                    told,
                    record.d,
                    record.e,
                    Run.under(record.c, record.f),
                    run.outcome,
                    run.resultHash,
                    run.functionId);
        }
    }

    private void checkUnknown(final HistoryRecord record, final CallState call) {
        final AnswerReason reason = AnswerReason.of(History.reasonOf(record.small));
        if (call.newest == null) {
            violations.add(
                    Promise.UNKNOWN_WITH_CAUSE,
                    record.timeNs,
                    "%s ends UNKNOWN(%s), but its payload was never sent",
                    describe(call),
                    reason);
        } else if (reason == AnswerReason.DEADLINE
                && record.timeNs - call.askedNs < call.deadlineNs - toleranceNs(call)) {
            violations.add(
                    Promise.UNKNOWN_WITH_CAUSE,
                    record.timeNs,
                    "%s ends UNKNOWN(DEADLINE) %d us before its deadline",
                    describe(call),
                    (call.deadlineNs - (record.timeNs - call.askedNs)) / 1_000);
        } else if (reason == AnswerReason.WORKER_LOST) {
            needsFault(record, call);
        }
    }

    /** Returns how early a deadline may expire, since a client's clock may run slightly fast. */
    private static long toleranceNs(final CallState call) {
        return 1_000_000 + call.deadlineNs / 128;
    }

    /**
     * Records a violation that stands only if the whole history has no fault. The check is deferred
     * because a worker's failure may be recorded after its caller has noticed it.
     */
    private void needsFault(final HistoryRecord record, final CallState call) {
        if (needFault.size() < settings.maxViolations()) {
            needFault.add(
                    new HistoryViolation(
                            Promise.UNKNOWN_WITH_CAUSE,
                            record.timeNs,
                            describe(call)
                                    + " ends UNKNOWN(WORKER_LOST), but no worker had a fault, was"
                                    + " cut off, was stuck or exited"));
        }
    }

    private String describe(final CallState call) {
        return "call " + call.call + " of " + processes.nameOfSource(call.source);
    }

    /** Checks a started run against its call. Its slot and placement were checked before. */
    void began(final Run run) {
        final Attempt attempt = run.attempt;
        if (attempt == null) {
            return;
        }
        final CallState call = attempt.call;
        call.begun++;
        if (call.answered == CallEnd.NOT_RUN) {
            violations.add(
                    Promise.NOT_RUN_NEVER_BEGINS,
                    run.beganNs,
                    "%s ended NOT_RUN, but starts under %s on %s",
                    describe(call),
                    Run.under(run.token, run.number),
                    processes.nameOfSource(run.source));
        } else if (call.begun > 1 && !call.safeToRepeat) {
            violations.add(
                    Promise.AT_MOST_ONCE,
                    run.beganNs,
                    "%s starts again, under %s on %s, but is not safe to repeat",
                    describe(call),
                    Run.under(run.token, run.number),
                    processes.nameOfSource(run.source));
        }
    }

    /** Forgets a finished run's attempt if its call already has an outcome. */
    void runOver(final Run run) {
        if (run.attempt != null && run.attempt.call.answered != null) {
            forget(run.attempt);
        }
    }

    /** Forgets the attempts whose runs have finished, and keeps those that may still start late. */
    private void forgetWhatIsOver(final CallState call) {
        for (Attempt at = call.newest; at != null; at = at.older) {
            if (at.run != null && (at.run.ended || at.run.lost)) {
                forget(at);
            }
        }
    }

    /** Handles a dead client, whose open calls no longer need an outcome. */
    void gone(final int source) {
        for (final CallState call : numbers(source).open.values()) {
            orphans++;
            call.orphan = true;
            // A payload that was already sent may still start, but only once.
            call.answered = CallEnd.UNKNOWN;
            forgetWhatIsOver(call);
        }
        numbers(source).open.clear();
    }

    /** Handles a client's normal exit, at which every open call is a violation. */
    void closed(final int source, final long timeNs) {
        for (final CallState call : numbers(source).open.values()) {
            tellOpen(Promise.CALL_ENDS, call, timeNs, "its client has exited");
        }
    }

    void quiet(final long timeNs) {
        for (final Numbers numbers : bySource) {
            for (final CallState call : numbers.open.values()) {
                tellOpen(Promise.QUIET, call, timeNs, "the cluster must be idle");
            }
        }
    }

    /** Runs the checks for the end of the history. */
    void finish(final long timeNs) {
        for (final Numbers numbers : bySource) {
            for (final CallState call : numbers.open.values()) {
                tellOpen(Promise.CALL_ENDS, call, timeNs, "the history has ended");
            }
        }
        if (!processes.hadFault()) {
            needFault.forEach(
                    violation ->
                            violations.add(
                                    violation.promise(),
                                    violation.timeNs(),
                                    "%s",
                                    violation.text()));
        }
    }

    private void tellOpen(
            final Promise promise, final CallState call, final long timeNs, final String why) {
        if (!call.told) {
            call.told = true;
            violations.add(
                    promise,
                    timeNs,
                    "%s, submitted at %d, has no outcome although %s%s",
                    describe(call),
                    call.askedNs,
                    why,
                    call.newest == null
                            ? ""
                            : String.format(
                                    java.util.Locale.ROOT,
                                    "; its newest token is %#x",
                                    call.newest.token));
        }
    }
}
