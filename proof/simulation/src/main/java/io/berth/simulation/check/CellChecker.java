package io.berth.simulation.check;

import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.WorkerEventsDecoder;
import io.berth.simulation.Call;
import io.berth.simulation.RunningWorker;
import io.berth.simulation.SandboxRun;
import io.berth.simulation.Step;
import io.berth.simulation.view.StateView;
import java.util.List;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;

/**
 * What must hold in every world, simulated or explored: slots have one holder and are let go by an
 * event of its worker, limits hold, the log gives one answer to each request, and callers are told
 * the truth. {@link Checker} asks for more.
 */
public final class CellChecker {
    final KnownLimits limits = new KnownLimits();
    final KnownFleet fleet = new KnownFleet();
    final WorkerEventChecker workerEvents = new WorkerEventChecker();
    final SlotChecker held = new SlotChecker(limits, fleet, workerEvents);
    final AnswerChecker answers = new AnswerChecker();
    final CallChecker calls;

    /**
     * @param nowNs true time.
     */
    public CellChecker(final LongSupplier nowNs) {
        calls = new CallChecker(nowNs, answers);
    }

    /** What callers asked for and were told. */
    public CallChecker calls() {
        return calls;
    }

    /** An entry of the log. @param outputs what the state machine said to it. */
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
     * What a worker runs was granted, and its slot not let go.
     *
     * @param mayStandStill whether the process may do nothing for a while: then what runs there can
     *     outlast its time limit, after which the slot of a lost worker is let go.
     */
    public void checkWhatRuns(final RunningWorker worker, final boolean mayStandStill) {
        for (final SandboxRun run : worker.runs()) {
            if (held.find(run.token) == null && !(mayStandStill && held.wasLost(run.token))) {
                throw new CheckFailure(
                        worker.name()
                                + " still runs token "
                                + run.token
                                + " whose slot was let go");
            }
        }
    }

    /** A worker begins what its slot was granted for. */
    public void onBegin(final RunningWorker worker, final SandboxRun run) {
        held.checkBegin(worker, run);
        workerEvents.onBegin(worker, run);
        calls.onBegin(run);
    }

    /** A worker says something to the balancer, perhaps again. */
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
