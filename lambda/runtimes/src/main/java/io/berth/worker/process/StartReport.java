package io.berth.worker.process;

import io.berth.control.Trials;
import io.berth.isolation.GuestEnd;
import io.berth.worker.sandbox.NoticeQueue;
import io.berth.worker.sandbox.RunLog;
import io.berth.worker.sandbox.SandboxSpec;
import io.berth.worker.sandbox.StartProblem;
import io.netty.channel.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Tells the worker how a sandbox's start turned out. Used only on the event loop. */
final class StartReport {
    private static final long SECOND = 1_000_000_000L;

    /** A sandbox that is stopped during its start is reported as slow only after this time. */
    static final long SLOW_NS = 2 * SECOND;

    /** The balancer's default start timeout, which is also Lambda's. */
    private static final long START_TIMEOUT_NS = 10 * SECOND;

    /** A slow start is reported this long before the balancer would give up on it. */
    private static final long LEAD_NS = 2 * SECOND;

    /** Lambda allows a start without a call this long, or the function's timeout if longer. */
    private static final long LONGEST_START_NS = 130 * SECOND;

    private final SandboxSpec spec;
    private final NoticeQueue notices;
    private final RunLog log;
    private final EventLoop loop;
    private final long commandedNs;

    /** At least the default, so that a lower start timeout remains a hard limit. */
    private final long startTimeoutNs;

    private boolean isStarted;
    private boolean isStopRequested;

    /**
     * @param preparedNs the time since the start command.
     */
    StartReport(
            final SandboxSpec spec,
            final NoticeQueue notices,
            final RunLog log,
            final EventLoop loop,
            final long preparedNs) {
        this.spec = spec;
        this.notices = notices;
        this.log = log;
        this.loop = loop;
        commandedNs = loop.ticker().nanoTime() - preparedNs;
        startTimeoutNs = Math.max(START_TIMEOUT_NS, spec.startTimeoutNs());
    }

    long elapsedNs() {
        return loop.ticker().nanoTime() - commandedNs;
    }

    /** Returns whether the worker was told that the sandbox takes runs. */
    boolean isStarted() {
        return isStarted;
    }

    void started() {
        if (!isStarted) {
            isStarted = true;
            notices.started(spec.id());
        }
    }

    /**
     * Lets a slow start continue within the timeout of its first call, by reporting the sandbox as
     * started. In Lambda, too, this helps only if that timeout exceeds 10 s.
     */
    void continueIfSlow() {
        if (!isStarted
                && spec.timeoutNs() > START_TIMEOUT_NS
                && elapsedNs() >= startTimeoutNs - LEAD_NS) {
            noteOfTrial(Trials.STILL_STARTING);
            started();
        }
    }

    /** Reports the end of the initialisation. */
    void initialised() {
        if (isStarted) {
            noteOfTrial(Trials.HAS_STARTED);
        }
        started();
    }

    private void noteOfTrial(final String text) {
        if (Trials.isTrial(spec.name())) {
            log.note(null, text);
        }
    }

    /** Returns whether a start that the balancer no longer watches has taken too long. */
    boolean isOverdue() {
        return isStarted
                && elapsedNs() - startTimeoutNs > Math.max(LONGEST_START_NS, spec.timeoutNs());
    }

    /** Notes that the worker now expects a stop, even if the start fails. */
    void stopRequested() {
        isStopRequested = true;
    }

    /** Gives the reason for a start that did not finish, but whose end is reported as a stop. */
    void explain(final FunctionError reason) {
        log.note(null, "did not start: " + reason);
        notices.problem(spec, StartProblem.of(spec, false, reason.toString()));
    }

    /**
     * Fails the start; as final only if the function, rather than this host, is the cause.
     *
     * @param hostFault returns the host fault behind the exit, or null.
     */
    void exited(
            final GuestEnd end,
            final FunctionError cause,
            final Function<GuestEnd, CompletableFuture<String>> hostFault) {
        final CompletableFuture<String> verdict = hostFault.apply(end);
        if (isStopRequested || verdict.isDone()) {
            failed(cause, verdict.getNow(null));
            return;
        }
        verdict.thenAcceptAsync(
                ofHost -> {
                    if (isStopRequested) {
                        log.close(); // the stop has already been reported
                    } else {
                        failed(cause, ofHost);
                    }
                },
                loop);
    }

    private void failed(final FunctionError ofGuest, final String ofHost) {
        failed(StartProblem.of(spec, ofHost == null, ofHost == null ? ofGuest.toString() : ofHost));
    }

    void failed(final StartProblem problem) {
        if (isStopRequested) {
            notices.stopped(spec.id());
        } else {
            log.note(null, "did not start: " + problem.text());
            notices.startFailed(spec, problem);
        }
        log.close();
    }
}
