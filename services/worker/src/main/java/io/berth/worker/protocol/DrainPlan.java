package io.berth.worker.protocol;

import io.berth.schemas.protocol.RefuseReason;
import io.berth.schemas.protocol.WorkerEventKind;
import io.berth.schemas.protocol.WorkerGoodbyeEncoder;

/**
 * The shutdown sequence for a graceful stop or too many stuck sandboxes: wait for replacements if
 * the stop is graceful, refuse new work, wait for runs, stop the sandboxes, notify the balancer,
 * halt. Every step has a timeout.
 */
final class DrainPlan {
    /**
     * The minimum drain time, so that placements already in flight get a refusal instead of
     * silence.
     */
    private static final long LINGER_NS = 300_000_000L;

    /** The timeout of each step after the wait for runs. */
    private static final long STEP_NS = 2_000_000_000L;

    private enum Step {
        NONE,
        WAITING,
        STOPPING,
        TELLING,
        DONE
    }

    private final Registration registration;
    private final EventSender events;
    private final ResultStore results;
    private final HeldSandboxes table;
    private final SandboxSupervisor supervisor;
    private final WorkerGoodbyeEncoder goodbye = new WorkerGoodbyeEncoder();
    private Step step = Step.NONE;
    private HaltReason reason;
    private long stepNs;

    /** It exists from the request for a graceful stop. */
    private Replacements replacements;

    DrainPlan(
            final Registration registration,
            final EventSender events,
            final ResultStore results,
            final HeldSandboxes table,
            final SandboxSupervisor supervisor) {
        this.registration = registration;
        this.events = events;
        this.results = results;
        this.table = table;
        this.supervisor = supervisor;
    }

    /** Drains as soon as the sandboxes that have traffic should have replacements. */
    void stop(final long nowNs) {
        if (replacements == null) {
            replacements = new Replacements(registration, events, table, nowNs);
        }
        awaitReplacements(nowNs);
    }

    private void awaitReplacements(final long nowNs) {
        if (step == Step.NONE && replacements != null && !replacements.poll(nowNs)) {
            begin(nowNs, HaltReason.STOPPED);
        }
    }

    void begin(final long nowNs, final HaltReason haltReason) {
        if (step != Step.NONE) {
            return;
        }
        reason = haltReason;
        registration.draining = true;
        events.add(WorkerEventKind.DRAINING, 0, 0, 0, 0, RefuseReason.NONE);
        supervisor.endBookings();
        enter(nowNs, Step.WAITING);
    }

    /** Announces the drain again, because the balancer treats a new incarnation as a new worker. */
    void repeatEvent() {
        if (step != Step.NONE && step != Step.DONE) {
            events.add(WorkerEventKind.DRAINING, 0, 0, 0, 0, RefuseReason.NONE);
        }
    }

    boolean isOver() {
        return step == Step.DONE;
    }

    void poll(final long nowNs) {
        final long waitedNs = nowNs - stepNs;
        switch (step) {
            case NONE -> awaitReplacements(nowNs);
            case WAITING -> {
                final boolean quiet =
                        supervisor.endingRuns() == 0
                                && results.deliveries.isEmpty()
                                && waitedNs >= LINGER_NS;
                if (quiet || waitedNs >= registration.settings.drainNs()) {
                    supervisor.stopAll(nowNs, RunSlot.Cause.DRAIN);
                    enter(nowNs, Step.STOPPING);
                }
            }
            case STOPPING -> {
                final boolean stopped = table.size() == supervisor.stuckSandboxes();
                if (stopped || waitedNs >= STEP_NS + registration.settings.stuckAfterNs()) {
                    enter(nowNs, Step.TELLING);
                }
            }
            case TELLING -> {
                final boolean told = events.pending() == 0 && results.allSent();
                if ((told && sayGoodbye()) || waitedNs >= STEP_NS) {
                    enter(nowNs, Step.DONE);
                    halt(reason);
                }
            }
            default -> {}
        }
    }

    /** Halts a worker that has lost its lease and has a stuck run, even during a drain. */
    void haltStuck() {
        halt(step == Step.NONE ? HaltReason.STUCK_WITHOUT_LEASE : reason);
    }

    void halt(final HaltReason haltReason) {
        step = Step.DONE;
        registration.state = RegistrationState.ENDED;
        registration.output.halt(haltReason);
    }

    /** Sends WorkerGoodbye, but only if the worker is registered and holds no sandbox. */
    private boolean sayGoodbye() {
        if (registration.state != RegistrationState.REGISTERED || table.size() > 0) {
            return true;
        }
        goodbye.wrapAndApplyHeader(registration.buffer, 0, registration.header)
                .workerId(registration.workerId)
                .registrationEpoch(registration.registrationEpoch);
        return registration.send(goodbye.encodedLength());
    }

    private void enter(final long nowNs, final Step next) {
        step = next;
        stepNs = nowNs;
    }
}
