package io.berth.simulation.check;

import io.berth.schemas.payload.BookingRefusedDecoder;
import io.berth.schemas.payload.MessageHeaderDecoder;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.model.RunningWorker;
import io.berth.simulation.model.SandboxRun;
import java.util.HashSet;
import java.util.Set;
import org.agrona.DirectBuffer;

/**
 * Checks that BookingRefused proves that a run did not start (rule 49): it names the last run that
 * started, refuses a later run, and no further run starts under its token.
 */
public final class RefusalChecker {
    private final WorkerEventChecker workerEvents;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final BookingRefusedDecoder refusal = new BookingRefusedDecoder();
    private final Set<Long> refused = new HashSet<>();

    public RefusalChecker(final WorkerEventChecker workerEvents) {
        this.workerEvents = workerEvents;
    }

    /** Checks a worker's message to a caller, if it is a BookingRefused. */
    public void onAnswer(final RunningWorker worker, final DirectBuffer message) {
        if (header.wrap(message, 0).templateId() != BookingRefusedDecoder.TEMPLATE_ID) {
            return;
        }
        refusal.wrapAndApplyHeader(message, 0, header);
        final long lastRun = workerEvents.lastRun(refusal.token());
        if (refusal.lastRun() != lastRun || refusal.sequence() <= lastRun) {
            throw new CheckFailure(
                    worker.name()
                            + " sends a false refusal, because run "
                            + lastRun
                            + " began last: "
                            + refusal);
        }
        refused.add(refusal.token());
    }

    public void onBegin(final RunningWorker worker, final SandboxRun run) {
        if (refused.contains(run.token)) {
            throw new CheckFailure(
                    worker.name() + " begins " + run + " after it refused a run of the booking");
        }
    }
}
