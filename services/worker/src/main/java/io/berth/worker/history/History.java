package io.berth.worker.history;

/**
 * The event log of one process, for the correctness checker. Each event is recorded before its
 * effects (a start before the run starts, a finish before anyone is notified), so sorting the
 * records of all processes by time gives causal order.
 *
 * <p>No method throws, blocks for long or allocates. A record that cannot be written is dropped and
 * counted, and the checker then reports the history as incomplete. Thread safe.
 *
 * <p>IDs and tokens are those of the protocol. Each process numbers its calls from 0, without reuse
 * until it restarts. Durations are in nanoseconds.
 */
public abstract class History implements AutoCloseable {
    /** Records nothing. */
    public static final History NONE =
            new History() {
                @Override
                protected void append(
                        final RecordKind kind,
                        final int small,
                        final long a,
                        final long b,
                        final long c,
                        final long d,
                        final long e,
                        final long f) {
                    // Records are discarded.
                }

                @Override
                public void close() {
                    // nothing is open
                }
            };

    private static final int REASON_SHIFT = 8;
    private static final int OUTCOME_SHIFT = 16;

    /** Appends a record of one int and six longs. Must not throw. */
    protected abstract void append(
            RecordKind kind, int small, long a, long b, long c, long d, long e, long f);

    public static int packAnswer(
            final CallEnd end, final AnswerReason reason, final RunOutcome outcome) {
        return end.code() | reason.code() << REASON_SHIFT | outcome.code() << OUTCOME_SHIFT;
    }

    public static int endOf(final int packed) {
        return packed & 0xFF;
    }

    public static int reasonOf(final int packed) {
        return packed >>> REASON_SHIFT & 0xFF;
    }

    public static int outcomeOf(final int packed) {
        return packed >>> OUTCOME_SHIFT & 0xFF;
    }

    // Client events

    /**
     * Records that a call is about to be made.
     *
     * @param client the client's ID, or 0 if not known yet.
     * @param functionId the function's ID, or 0 if not known yet.
     * @param deadlineNs the timeout of the whole call.
     */
    public final void asked(
            final long call,
            final long client,
            final long functionId,
            final boolean safeToRepeat,
            final long deadlineNs) {
        append(RecordKind.ASKED, safeToRepeat ? 1 : 0, call, client, functionId, deadlineNs, 0, 0);
    }

    /**
     * Records that a call's payload is about to be sent, once per token and run number.
     *
     * @param run the run's number within a booking, or 0 for a single-run placement.
     */
    public final void placed(
            final long call,
            final long invocationId,
            final long token,
            final long sandboxId,
            final int slot,
            final long workerId,
            final long run) {
        append(RecordKind.PLACED, slot, call, invocationId, token, sandboxId, workerId, run);
    }

    /** Records a call's outcome. {@code run} is its number within a booking, or 0 without one. */
    public final void answered(
            final long call,
            final CallEnd end,
            final AnswerReason reason,
            final RunOutcome outcome,
            final long invocationId,
            final long token,
            final long resultHash,
            final long functionId,
            final long run) {
        append(
                RecordKind.ANSWERED,
                packAnswer(end, reason, outcome),
                call,
                invocationId,
                token,
                resultHash,
                functionId,
                run);
    }

    // Worker events

    /**
     * Records that the worker has started a new incarnation, with no sandboxes or runs.
     *
     * @param worker the {@link ProcessKey} of the worker's name.
     */
    public final void incarnation(final long worker, final long incarnation) {
        append(RecordKind.INCARNATION, 0, worker, incarnation, 0, 0, 0, 0);
    }

    /** Records that a sandbox is ready to accept runs. */
    public final void sandboxStarted(
            final long sandboxId, final long functionId, final int functionVersion) {
        append(RecordKind.SANDBOX_STARTED, functionVersion, sandboxId, functionId, 0, 0, 0, 0);
    }

    /** Records that a previously started sandbox has stopped. */
    public final void sandboxStopped(
            final long sandboxId, final long functionId, final StopReason reason) {
        append(RecordKind.SANDBOX_STOPPED, reason.code(), sandboxId, functionId, 0, 0, 0, 0);
    }

    /** Records the start of a run (rule 22). */
    public final void began(
            final long token,
            final long invocationId,
            final long clientId,
            final long sandboxId,
            final int slot,
            final long functionId,
            final long timeoutNs) {
        append(
                RecordKind.BEGAN,
                slot,
                token,
                invocationId,
                clientId,
                sandboxId,
                functionId,
                timeoutNs);
    }

    /** Records the start of a booked run, numbered from 1. The sandbox implies the function. */
    public final void beganBooked(
            final long token,
            final long run,
            final long invocationId,
            final long clientId,
            final long sandboxId,
            final int slot,
            final long timeoutNs) {
        append(
                RecordKind.BEGAN_BOOKED,
                slot,
                token,
                invocationId,
                clientId,
                sandboxId,
                run,
                timeoutNs);
    }

    /** Records a stuck run. {@code run} is its number within a booking, or 0 without one. */
    public final void stuck(
            final long token, final long run, final RunOutcome told, final long resultHash) {
        append(RecordKind.STUCK, told.code(), token, resultHash, run, 0, 0, 0);
    }

    /**
     * Records that a run in a shared sandbox was asked to stop. Its caller gets {@code told}; its
     * slot stays held. {@code run} is its number within a booking, or 0 without one.
     */
    public final void givenUp(
            final long token, final long run, final RunOutcome told, final long resultHash) {
        append(RecordKind.GIVEN_UP, told.code(), token, resultHash, run, 0, 0, 0);
    }

    /** Records a finished run. {@code run} is its number within a booking, or 0 without one. */
    public final void ended(
            final long token, final long run, final RunOutcome outcome, final long resultHash) {
        append(RecordKind.ENDED, outcome.code(), token, resultHash, run, 0, 0, 0);
    }

    /** Records that one attempt of an AWS SDK request reaches its function. */
    public final void attempted(final long token, final long request, final int attempt) {
        append(RecordKind.ATTEMPTED, attempt, token, request, 0, 0, 0, 0);
    }

    // Drill events

    /** Records the tenant that owns a function, and against whose limit its runs count. */
    public final void function(final long functionId, final long tenant) {
        append(RecordKind.FUNCTION, 0, functionId, tenant, 0, 0, 0, 0);
    }

    /**
     * Records a limit change, once before the command is sent and once after its response.
     *
     * @param owner the tenant or function ID to which the limit applies.
     * @param limit the maximum number of concurrent runs, or negative for no limit.
     */
    public final void limit(
            final LimitKind kind,
            final long owner,
            final long tenant,
            final long limit,
            final LimitPhase phase) {
        append(RecordKind.LIMIT, kind.code(), owner, tenant, limit, phase.code(), 0, 0);
    }

    /**
     * Records that a fault is about to be injected into a process.
     *
     * @param process the {@link ProcessKey} of the process's name.
     * @param signal a signal number, or one of {@link Strike}'s codes for network faults.
     */
    public final void strike(final long process, final int signal) {
        append(RecordKind.STRIKE, signal, process, 0, 0, 0, 0, 0);
    }

    /**
     * Records that a process has died, so its runs are over and its calls get no outcome.
     *
     * @param process the {@link ProcessKey} of the process's name.
     */
    public final void gone(final long process) {
        append(RecordKind.GONE, 0, process, 0, 0, 0, 0, 0);
    }

    /** Records the start of a period in which no sandbox may start or stop. */
    public final void warmFrom() {
        append(RecordKind.WARM_FROM, 0, 0, 0, 0, 0, 0, 0);
    }

    /** Records that sandboxes may start and stop again. */
    public final void warmTo() {
        append(RecordKind.WARM_TO, 0, 0, 0, 0, 0, 0, 0);
    }

    /** Records a point at which all calls and runs must have finished. */
    public final void quiet() {
        append(RecordKind.QUIET, 0, 0, 0, 0, 0, 0, 0);
    }

    /** Closes this process's history. Later records are dropped. Idempotent. */
    @Override
    public abstract void close();
}
