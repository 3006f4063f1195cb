package io.berth.history;

import io.berth.worker.history.RecordKind;
import io.berth.worker.history.RunOutcome;
import io.berth.worker.history.StopReason;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongHashSet;

/** Tracks and checks sandboxes, their slots and their runs, as recorded by workers. */
final class RunBook {
    private static final int INDEX_MASK = (1 << 20) - 1;

    private final CheckerSettings settings;
    private final Violations violations;
    private final ProcessBook processes;
    private final CallBook calls;
    private final Long2ObjectHashMap<Sandbox> sandboxes = new Long2ObjectHashMap<>();
    private final Long2ObjectHashMap<Run> open = new Long2ObjectHashMap<>();
    private final ChunkedBits begunTokens = new ChunkedBits();

    /** The ID of the invocation that started last, keyed by the table index in its low bits. */
    private final Long2LongHashMap begunInvocations = new Long2LongHashMap(0);

    /** Tokens already reported as violations, whose next end record must not be reported again. */
    private final LongHashSet repeated = new LongHashSet();

    private final LimitBook limits;
    private boolean keepsWarm;
    private long begun;
    private long ended;
    private long lost;
    private long unrecorded;
    private long started;
    private long stopped;

    RunBook(
            final CheckerSettings settings,
            final Violations violations,
            final ProcessBook processes,
            final CallBook calls) {
        this.settings = settings;
        this.violations = violations;
        this.processes = processes;
        this.calls = calls;
        limits = new LimitBook(violations, processes, open.values(), settings.overdueNs());
    }

    LimitBook limits() {
        return limits;
    }

    long begun() {
        return begun;
    }

    long ended() {
        return ended;
    }

    /** Returns the number of runs whose worker died before they finished. */
    long lost() {
        return lost;
    }

    /** Returns the number of runs whose callers do not record. */
    long unrecorded() {
        return unrecorded;
    }

    int open() {
        return open.size();
    }

    long sandboxesStarted() {
        return started;
    }

    long sandboxesStopped() {
        return stopped;
    }

    private static final class Sandbox {
        final long functionId;
        final int source;
        final Int2ObjectHashMap<Slot> slots = new Int2ObjectHashMap<>(4, 0.65f);

        /** Whether a run in this sandbox was given up, after which no run may start in it. */
        boolean retired;

        final long startedNs;

        Sandbox(final long functionId, final int source, final long startedNs) {
            this.functionId = functionId;
            this.source = source;
            this.startedNs = startedNs;
        }

        Slot slot(final int index) {
            Slot slot = slots.get(index);
            if (slot == null) {
                slot = new Slot();
                slots.put(index, slot);
            }
            return slot;
        }
    }

    private static final class Slot {
        /** The run with the newest token that started in this slot, or null. */
        Run last;

        /** The token of the run in this slot, or 0 if the slot is free. */
        long running;
    }

    void keepWarm(final boolean keep) {
        keepsWarm = keep;
    }

    void sandboxStarted(final HistoryRecord record) {
        started++;
        if (keepsWarm) {
            violations.add(
                    Promise.WARM,
                    record.timeNs,
                    "sandbox %#x of function %#x started on %s",
                    record.a,
                    record.b,
                    processes.nameOfSource(record.source));
        }
        if (sandboxes.put(record.a, new Sandbox(record.b, record.source, record.timeNs)) != null) {
            violations.add(
                    Promise.LIVE_SANDBOX, record.timeNs, "sandbox %#x started twice", record.a);
        }
    }

    void sandboxStopped(final HistoryRecord record) {
        stopped++;
        final Sandbox sandbox = sandboxes.remove(record.a);
        if (keepsWarm) {
            violations.add(
                    Promise.WARM,
                    record.timeNs,
                    "sandbox %#x of function %#x stopped on %s: %s",
                    record.a,
                    record.b,
                    processes.nameOfSource(record.source),
                    StopReason.of(record.small));
        }
        if (sandbox == null) {
            violations.add(
                    Promise.LIVE_SANDBOX,
                    record.timeNs,
                    "sandbox %#x stopped but had never started",
                    record.a);
            return;
        }
        for (final Slot slot : sandbox.slots.values()) {
            if (slot.running != 0) {
                violations.add(
                        Promise.RUN_ENDS_ONCE,
                        record.timeNs,
                        "sandbox %#x stopped while token %#x still ran in it",
                        record.a,
                        slot.running);
                forgetOpen(open.get(slot.running));
            }
        }
    }

    void began(final HistoryRecord record) {
        began(new Run(record, 0, record.e, calls.attempt(record.a, 0)), null);
    }

    /** Starts a run under a booking, whose token may have had earlier runs with lower numbers. */
    void beganBooked(final HistoryRecord record) {
        final Sandbox sandbox = sandboxes.get(record.d);
        final Run run =
                new Run(
                        record,
                        record.e,
                        sandbox == null ? 0 : sandbox.functionId,
                        calls.attempt(record.a, record.e));
        final Run last = sandbox == null ? null : sandbox.slot(record.small).last;
        if (sandbox != null) {
            // A standing booking may be granted long before its first call, but only in a free
            // slot.
            run.grantedFromNs = last == null ? sandbox.startedNs : last.beganNs;
        }
        final boolean goesOn =
                last != null
                        && last.token == run.token
                        && last.number > 0
                        && last.number < run.number;
        began(run, goesOn ? last : null);
    }

    /** Checks and tracks a new run. {@code before} is the booking's previous run, or null. */
    private void began(final Run run, final Run before) {
        if (!begunTokens.add(run.token) && before == null) {
            repeated.add(run.token);
            violations.add(
                    Promise.TOKEN_BEGINS_ONCE,
                    run.beganNs,
                    "%s of invocation %#x begins again, in slot %d of sandbox %#x on %s",
                    Run.under(run.token, run.number),
                    run.invocationId,
                    run.slot,
                    run.sandboxId,
                    processes.nameOfSource(run.source));
            return;
        }
        if (before != null) {
            run.goesOnFrom(before);
        }
        begun++;
        if (run.attempt == null) {
            unrecorded++;
        }
        if (!breaksItsSlot(run)
                && !breaksItsPlacement(run)
                && !(before == null && breaksItsInvocation(run))) {
            calls.began(run);
        }
        take(run);
        if (run.attempt != null) {
            run.attempt.run = run;
        }
        final Run other = open.put(run.token, run);
        if (other != null) {
            // The overlap was already reported, so ignore the other run's end record.
            repeated.add(other.token);
            limits.over(other);
        }
        if (!processes.part(run.source).superseded) {
            limits.began(run.beganNs, run);
        }
    }

    private void take(final Run run) {
        final Sandbox sandbox = sandboxes.get(run.sandboxId);
        if (sandbox != null) {
            final Slot slot = sandbox.slot(run.slot);
            slot.running = run.token;
            if (slot.last == null || Long.compareUnsigned(run.token, slot.last.token) >= 0) {
                slot.last = run;
            }
        }
        begunInvocations.put(run.invocationId & INDEX_MASK, run.invocationId);
    }

    private boolean breaksItsSlot(final Run run) {
        final Sandbox sandbox = sandboxes.get(run.sandboxId);
        if (sandbox == null || sandbox.source != run.source) {
            violations.add(
                    Promise.LIVE_SANDBOX,
                    run.beganNs,
                    "token %#x begins on %s in sandbox %#x, which does not exist",
                    run.token,
                    processes.nameOfSource(run.source),
                    run.sandboxId);
            return true;
        }
        if (sandbox.retired) {
            violations.add(
                    Promise.LIVE_SANDBOX,
                    run.beganNs,
                    "token %#x begins in sandbox %#x after a run in it was abandoned",
                    run.token,
                    run.sandboxId);
            return true;
        }
        if (sandbox.functionId != run.functionId) {
            violations.add(
                    Promise.LIVE_SANDBOX,
                    run.beganNs,
                    "token %#x of function %#x begins in sandbox %#x of function %#x",
                    run.token,
                    run.functionId,
                    run.sandboxId,
                    sandbox.functionId);
            return true;
        }
        final Slot slot = sandbox.slot(run.slot);
        if (slot.running != 0) {
            violations.add(
                    Promise.ONE_RUN_A_SLOT,
                    run.beganNs,
                    "%s begins in slot %d of sandbox %#x on %s while token %#x runs there",
                    Run.under(run.token, run.number),
                    run.slot,
                    run.sandboxId,
                    processes.nameOfSource(run.source),
                    slot.running);
            return true;
        }
        if (slot.last != null && Long.compareUnsigned(run.token, slot.last.token) < 0) {
            violations.add(
                    Promise.TOKENS_GROW,
                    run.beganNs,
                    "token %#x begins in slot %d of sandbox %#x on %s after token %#x",
                    run.token,
                    run.slot,
                    run.sandboxId,
                    processes.nameOfSource(run.source),
                    slot.last.token);
            return true;
        }
        return false;
    }

    private boolean breaksItsPlacement(final Run run) {
        final Attempt attempt = run.attempt;
        if (attempt == null) {
            if (settings.allClients()) {
                violations.add(
                        Promise.PLACED_BEFORE_BEGUN,
                        run.beganNs,
                        "%s of invocation %#x begins in slot %d of sandbox %#x on %s, but no"
                                + " payload was sent under that token",
                        Run.under(run.token, run.number),
                        run.invocationId,
                        run.slot,
                        run.sandboxId,
                        processes.nameOfSource(run.source));
            }
            return settings.allClients();
        }
        final boolean same =
                attempt.invocationId == run.invocationId
                        && attempt.sandboxId == run.sandboxId
                        && attempt.slot == run.slot;
        if (!same) {
            violations.add(
                    Promise.PLACED_BEFORE_BEGUN,
                    run.beganNs,
                    "token %#x begins as invocation %#x in slot %d of sandbox %#x, but was placed"
                            + " as invocation %#x in slot %d of sandbox %#x",
                    run.token,
                    run.invocationId,
                    run.slot,
                    run.sandboxId,
                    attempt.invocationId,
                    attempt.slot,
                    attempt.sandboxId);
        }
        return !same;
    }

    private boolean breaksItsInvocation(final Run run) {
        final boolean again =
                begunInvocations.get(run.invocationId & INDEX_MASK) == run.invocationId;
        if (again && run.invocationId != 0) {
            violations.add(
                    Promise.AT_MOST_ONCE,
                    run.beganNs,
                    "invocation %#x begins again, under token %#x on %s",
                    run.invocationId,
                    run.token,
                    processes.nameOfSource(run.source));
            return true;
        }
        return false;
    }

    /** Returns the open run that an end record refers to, or null if that worker has none. */
    private Run openRun(final HistoryRecord record) {
        final Run run = open.get(record.a);
        return run != null && run.source == record.source && run.number == record.c ? run : null;
    }

    void answeredEarly(final HistoryRecord record) {
        final Run run = openRun(record);
        if (run == null) {
            violations.add(
                    Promise.SOUND_RECORDS,
                    record.timeNs,
                    "token %#x is reported as stuck or abandoned but is not running",
                    record.a);
            return;
        }

        run.outcome = outcomeOf(record);
        run.resultHash = record.b;
        if (record.kind == RecordKind.STUCK) {
            run.stuck = true;
            processes.fault();
        } else {
            run.givenUp = true;
            final Sandbox sandbox = sandboxes.get(run.sandboxId);
            if (sandbox != null) {
                sandbox.retired = true;
            }
        }
    }

    void ended(final HistoryRecord record) {
        final Run run = openRun(record);
        if (run == null) {
            if (!repeated.remove(record.a)) {
                violations.add(
                        Promise.RUN_ENDS_ONCE,
                        record.timeNs,
                        "token %#x ends on %s, but %s",
                        record.a,
                        processes.nameOfSource(record.source),
                        begunTokens.contains(record.a) ? "does not run there" : "never started");
            }
            return;
        }
        ended++;
        final RunOutcome outcome = outcomeOf(record);
        if (run.hasOutcome() && run.outcome != outcome) {
            violations.add(
                    Promise.RAN_AS_TOLD,
                    record.timeNs,
                    "token %#x ended %s, but its caller was told %s when it was stuck",
                    record.a,
                    outcome,
                    run.outcome);
        }
        run.outcome = outcome;
        run.resultHash = record.b;
        run.ended = true;
        over(run);
    }

    private static RunOutcome outcomeOf(final HistoryRecord record) {
        final RunOutcome outcome = RunOutcome.of(record.small);
        return outcome == null ? RunOutcome.NONE : outcome;
    }

    /** Removes a run that has finished or whose worker has died. */
    private void over(final Run run) {
        open.remove(run.token);
        final Sandbox sandbox = sandboxes.get(run.sandboxId);
        if (sandbox != null) {
            final Slot slot = sandbox.slot(run.slot);
            if (slot.running == run.token) {
                slot.running = 0;
            }
        }
        limits.over(run);
        calls.runOver(run);
    }

    /** Removes a run that was reported as wrongly open, and ignores its later end record. */
    private void forgetOpen(final Run run) {
        if (run != null) {
            repeated.add(run.token);
            over(run);
        }
    }

    /** Checks that a worker's new incarnation keeps no runs or sandboxes from the previous one. */
    void incarnation(final HistoryRecord record) {
        final List<Run> still = openIn(record.source);
        for (final Run run : still) {
            violations.add(
                    Promise.LIVE_WORKER,
                    record.timeNs,
                    "%s restarted but token %#x still runs in it",
                    processes.nameOfSource(record.source),
                    run.token);
            forgetOpen(run);
        }
        if (dropSandboxes(record.source) > 0 && still.isEmpty()) {
            violations.add(
                    Promise.LIVE_WORKER,
                    record.timeNs,
                    "%s restarted but kept its previous incarnation's sandboxes",
                    processes.nameOfSource(record.source));
        }
    }

    /** Stops counting a replaced worker's runs towards limits; they may still finish (rule 26). */
    void superseded(final int source) {
        openIn(source).forEach(limits::over);
    }

    /** Removes a dead worker's sandboxes, and counts its runs as lost. */
    void gone(final int source) {
        for (final Run run : openIn(source)) {
            lost++;
            run.lost = true;
            over(run);
        }
        dropSandboxes(source);
    }

    private List<Run> openIn(final int source) {
        final List<Run> found = new ArrayList<>();
        for (final Run run : open.values()) {
            if (run.source == source) {
                found.add(run);
            }
        }
        return found;
    }

    private int dropSandboxes(final int source) {
        int dropped = 0;
        final Iterator<Sandbox> all = sandboxes.values().iterator();
        while (all.hasNext()) {
            if (all.next().source == source) {
                all.remove();
                dropped++;
            }
        }
        return dropped;
    }

    /** Reports every run that is still in progress when the cluster should be idle. */
    void quiet(final long timeNs) {
        for (final Run run : new ArrayList<>(open.values())) {
            if (processes.part(run.source).superseded) {
                continue;
            }
            violations.add(
                    Promise.QUIET,
                    timeNs,
                    "token %#x of invocation %#x still runs in slot %d of sandbox %#x on %s",
                    run.token,
                    run.invocationId,
                    run.slot,
                    run.sandboxId,
                    processes.nameOfSource(run.source));
            forgetOpen(run);
        }
    }
}
