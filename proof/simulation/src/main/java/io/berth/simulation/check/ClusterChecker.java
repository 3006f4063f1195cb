package io.berth.simulation.check;

import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.WorkerEventsDecoder;
import io.berth.simulation.model.Call;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.model.RunningWorker;
import io.berth.simulation.model.SandboxRun;
import io.berth.simulation.view.StateView;
import java.util.List;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;

/**
 * The checks shared by the simulation and the explorer: a slot has one holder and is released by
 * its worker's event, limits hold, each request gets consistent responses, and callers get truthful
 * outcomes. {@link Checker} adds further checks.
 */
public final class ClusterChecker {
    public final KnownLimits limits = new KnownLimits();
    public final KnownFleet fleet = new KnownFleet();
    public final WorkerEventChecker workerEvents = new WorkerEventChecker();
    public final SlotChecker held = new SlotChecker(limits, fleet, workerEvents);
    public final AnswerChecker answers = new AnswerChecker();
    public final CallChecker calls;

    /** Creates a checker; {@code nowNs} supplies the global simulation time. */
    public ClusterChecker(final LongSupplier nowNs) {
        calls = new CallChecker(nowNs, answers);
    }

    public CallChecker calls() {
        return calls;
    }

    /** Checks a Raft log entry and the outputs that the state machine produced for it. */
    public void onEntry(
            final List<Call> entry,
            final List<Call> outputs,
            final StateView before,
            final StateView after) {
        final Step step = new Step(entry, outputs, before, after);
        limits.onStep(step);
        fleet.onStep(step);
        held.onStep(step);
        answers.onStep(step);
    }

    /**
     * Checks that every run on the worker still holds its slot.
     *
     * @param mayStandStill whether the worker may stall. Its runs can then outlast their timeout,
     *     after which the slots of a lost worker are released.
     */
    public void checkWhatRuns(final RunningWorker worker, final boolean mayStandStill) {
        for (final SandboxRun run : worker.runs()) {
            if (held.find(run.token) == null && !(mayStandStill && held.wasLost(run.token))) {
                throw new CheckFailure(
                        worker.name()
                                + " still runs token "
                                + run.token
                                + ", whose slot was released");
            }
        }
    }

    /** Checks that a starting run matches the grant of its slot. */
    public void onBegin(final RunningWorker worker, final SandboxRun run) {
        held.checkBegin(worker, run);
        workerEvents.onBegin(worker, run);
        calls.onBegin(run);
    }

    /** Checks the events in a worker's message to the balancer, which may be a retransmission. */
    public void onSaid(final RunningWorker worker, final DirectBuffer message) {
        final MessageHeaderDecoder header = new MessageHeaderDecoder();
        if (header.wrap(message, 0).templateId() != WorkerEventsDecoder.TEMPLATE_ID) {
            return;
        }
        final WorkerEventsDecoder events =
                new WorkerEventsDecoder().wrapAndApplyHeader(message, 0, header);
        long number = events.firstEventNumber();
        for (final WorkerEventsDecoder.EventsDecoder event : events.events()) {
            workerEvents.onEvent(
                    worker,
                    number++,
                    event.kind(),
                    event.sandboxId(),
                    event.token(),
                    event.durationNs());
        }
    }
}
