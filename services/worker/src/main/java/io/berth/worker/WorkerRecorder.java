package io.berth.worker;

import io.berth.schemas.payload.RunDecoder;
import io.berth.schemas.payload.RunEnd;
import io.berth.wire.BookingMark;
import io.berth.worker.history.History;
import io.berth.worker.history.ProcessKey;
import io.berth.worker.history.ResultHash;
import io.berth.worker.history.RunOutcome;
import io.berth.worker.history.StopReason;
import io.berth.worker.history.StreamHash;
import io.berth.worker.protocol.WorkerObserver;
import org.agrona.collections.Long2ObjectHashMap;

/** Records a worker's sandbox and run events in a {@link History}. */
public final class WorkerRecorder implements WorkerObserver {
    private final History history;
    private final long worker;
    private final Long2ObjectHashMap<StreamHash> streams = new Long2ObjectHashMap<>();

    public WorkerRecorder(final History history, final String name) {
        this.history = history;
        worker = ProcessKey.of(name);
    }

    @Override
    public void onAttempt(final long token, final long request, final int attempt) {
        history.attempted(token, request, attempt);
    }

    @Override
    public void onIncarnation(final long incarnation) {
        history.incarnation(worker, incarnation);
    }

    @Override
    public void onSandboxStarted(
            final long sandboxId, final long functionId, final int functionVersion) {
        history.sandboxStarted(sandboxId, functionId, functionVersion);
    }

    @Override
    public void onSandboxStopped(final long sandboxId, final long functionId, final Stop reason) {
        history.sandboxStopped(
                sandboxId,
                functionId,
                switch (reason) {
                    case BY_ITSELF -> StopReason.BY_ITSELF;
                    case COMMANDED -> StopReason.COMMANDED;
                    case DRAIN -> StopReason.DRAIN;
                    case DEAD -> StopReason.DEAD;
                });
    }

    @Override
    public void onBegun(final RunDecoder run, final long functionId) {
        if (BookingMark.isBooking(run.payloadLength())) {
            history.beganBooked(
                    run.token(),
                    run.sequence(),
                    run.invocationId(),
                    run.clientId(),
                    run.sandboxId(),
                    run.sandboxSlot(),
                    run.timeoutNs());
            return;
        }
        history.began(
                run.token(),
                run.invocationId(),
                run.clientId(),
                run.sandboxId(),
                run.sandboxSlot(),
                functionId,
                run.timeoutNs());
    }

    @Override
    public void onStreamed(final long token, final byte[] part) {
        streams.computeIfAbsent(token, any -> new StreamHash()).add(part);
    }

    @Override
    public void onStuck(final long token, final long run, final RunEnd told, final byte[] body) {
        history.stuck(token, run, outcomeOf(told), ResultHash.of(body));
    }

    @Override
    public void onGivenUp(final long token, final long run, final RunEnd told, final byte[] body) {
        history.givenUp(token, run, outcomeOf(told), ResultHash.of(body));
    }

    @Override
    public void onEnded(final long token, final long run, final RunEnd end, final byte[] body) {
        final StreamHash stream = streams.remove(token);
        final boolean isStreamed = stream != null && end == RunEnd.COMPLETED;
        history.ended(
                token,
                run,
                outcomeOf(end),
                isStreamed ? stream.add(body).value() : ResultHash.of(body));
    }

    private static RunOutcome outcomeOf(final RunEnd end) {
        return switch (end) {
            case COMPLETED -> RunOutcome.COMPLETED;
            case TIMED_OUT -> RunOutcome.TIMED_OUT;
            case CANCELLED -> RunOutcome.CANCELLED;
            default -> RunOutcome.FAILED;
        };
    }
}
