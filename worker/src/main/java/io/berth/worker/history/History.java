package io.berth.worker.history;

/**
 * Where a process tells what it sees, as it happens: each before whatever follows from it (a begin
 * before the run starts, an end before anybody is told), so that the records of all processes in
 * the order of their times are in the order of cause and effect.
 *
 * <p>Nothing here throws, blocks for long or allocates: what cannot be recorded is dropped and
 * counted, and the checker then calls the history incomplete. Thread safe.
 *
 * <p>Ids and tokens are those of the protocol. Calls are numbered by whoever asks, from 0 upwards,
 * each number once in a process start. Durations in nanoseconds.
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
                    // that is what it is for
                }

                @Override
                public void close() {
                    // nothing is open
                }
            };

    private static final int REASON_SHIFT = 8;
    private static final int OUTCOME_SHIFT = 16;

    /** Takes a record: a small number and six longs; must not throw. */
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

    // ---- of clients

    /**
     * A call is about to be made.
     *
     * @param client id of the client, 0: not known yet.
     * @param functionId of the function, 0: not known yet.
     * @param deadlineNs the whole call ends within this.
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
     * The payload of a call is about to leave under a placement: once for each token, before its
     * first byte.
     */
    public final void placed(
            final long call,
            final long invocationId,
            final long token,
            final long sandboxId,
            final int slot,
            final long workerId) {
        placed(call, invocationId, token, sandboxId, slot, workerId, 0);
    }

    /**
     * The payload of a call is about to leave under a booking: once for each token and run number.
     *
     * @param run number of the run, 0: the placement is for one run.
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

    /**
     * The caller is told the end of its call.
     *
     * @param outcome of a call that RAN; else NONE.
     * @param invocationId of its last request, 0: none known.
     * @param token of its last placement, 0: none.
     * @param resultHash {@link ResultHash} of the result, 0: there is none to compare.
     * @param functionId of the function, 0: never known.
     */
    public final void answered(
            final long call,
            final CallEnd end,
            final AnswerReason reason,
            final RunOutcome outcome,
            final long invocationId,
            final long token,
            final long resultHash,
            final long functionId) {
        answered(call, end, reason, outcome, invocationId, token, resultHash, functionId, 0);
    }

    /**
     * The caller is told the end of a call that was last sent under a booking.
     *
     * @param run number of that run, 0: the placement was for one run.
     */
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

    // ---- of workers

    /**
     * The worker is a new incarnation, and holds nothing.
     *
     * @param worker {@link ProcessKey} of its name.
     */
    public final void incarnation(final long worker, final long incarnation) {
        append(RecordKind.INCARNATION, 0, worker, incarnation, 0, 0, 0, 0);
    }

    /** A sandbox takes runs from now on. */
    public final void sandboxStarted(
            final long sandboxId, final long functionId, final int functionVersion) {
        append(RecordKind.SANDBOX_STARTED, functionVersion, sandboxId, functionId, 0, 0, 0, 0);
    }

    /** A sandbox that had started is gone. */
    public final void sandboxStopped(
            final long sandboxId, final long functionId, final StopReason reason) {
        append(RecordKind.SANDBOX_STOPPED, reason.code(), sandboxId, functionId, 0, 0, 0, 0);
    }

    /** A run begins (rule 22). */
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

    /**
     * A run begins under a booking. Its function is that of the sandbox.
     *
     * @param run its number, from 1.
     */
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

    /** A run ignores its interrupt; its caller is told this outcome, and its slot stays held. */
    public final void stuck(final long token, final RunOutcome told, final long resultHash) {
        stuck(token, 0, told, resultHash);
    }

    /**
     * The same of a run under a booking.
     *
     * @param run its number, 0: the placement is for one run.
     */
    public final void stuck(
            final long token, final long run, final RunOutcome told, final long resultHash) {
        append(RecordKind.STUCK, told.code(), token, resultHash, run, 0, 0, 0);
    }

    /**
     * A run in a shared sandbox is asked to end; its caller is told this outcome, and its slot
     * stays held.
     *
     * @param run its number, 0: the placement is for one run.
     */
    public final void givenUp(
            final long token, final long run, final RunOutcome told, final long resultHash) {
        append(RecordKind.GIVEN_UP, told.code(), token, resultHash, run, 0, 0, 0);
    }

    /** A run has ended; a run that was stuck ends with what was told. */
    public final void ended(final long token, final RunOutcome outcome, final long resultHash) {
        ended(token, 0, outcome, resultHash);
    }

    /**
     * The same of a run under a booking.
     *
     * @param run its number, 0: the placement is for one run.
     */
    public final void ended(
            final long token, final long run, final RunOutcome outcome, final long resultHash) {
        append(RecordKind.ENDED, outcome.code(), token, resultHash, run, 0, 0, 0);
    }

    /** An attempt at a request of an SDK reaches its function. */
    public final void attempted(final long token, final long request, final int attempt) {
        append(RecordKind.ATTEMPTED, attempt, token, request, 0, 0, 0, 0);
    }

    // ---- of drills

    /** A function is a tenant's: its runs count for the tenant's limit. */
    public final void function(final long functionId, final long tenant) {
        append(RecordKind.FUNCTION, 0, functionId, tenant, 0, 0, 0, 0);
    }

    /**
     * A limit is changed. Once with each phase: before the command is sent, and after its answer.
     *
     * @param owner tenant, or function id.
     * @param tenant to which it belongs.
     * @param limit runs at once, negative: none (any longer).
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
     * A process is about to be struck.
     *
     * @param process {@link ProcessKey} of its name.
     * @param signal number of the signal; {@link Strike} has those of cuts.
     */
    public final void strike(final long process, final int signal) {
        append(RecordKind.STRIKE, signal, process, 0, 0, 0, 0, 0);
    }

    /**
     * A process no longer exists: what ran in it is over, what it asked has nobody to be told.
     *
     * @param process {@link ProcessKey} of its name.
     */
    public final void gone(final long process) {
        append(RecordKind.GONE, 0, process, 0, 0, 0, 0, 0);
    }

    /** From now on no sandbox may start or stop. */
    public final void warmFrom() {
        append(RecordKind.WARM_FROM, 0, 0, 0, 0, 0, 0, 0);
    }

    /** Sandboxes may start and stop again. */
    public final void warmTo() {
        append(RecordKind.WARM_TO, 0, 0, 0, 0, 0, 0, 0);
    }

    /** Nothing may be open any more: no call, no run. */
    public final void quiet() {
        append(RecordKind.QUIET, 0, 0, 0, 0, 0, 0, 0);
    }

    /** Ends this process' part; what comes later is dropped. Idempotent. */
    @Override
    public abstract void close();
}
