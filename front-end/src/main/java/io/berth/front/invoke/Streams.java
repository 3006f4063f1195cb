package io.berth.front.invoke;

import io.berth.client.ResultStream;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Shares;
import io.berth.wire.PayloadLimits;
import java.util.concurrent.CompletableFuture;

/** Opens streamed calls, no more at a time than there is memory for. Safe from any thread. */
public final class Streams {
    /** What the client keeps of a stream, and the part that is on its way to the peer. */
    private static final int BYTES_EACH = 4 * PayloadLimits.WINDOW;

    private final Invoker invoker;
    private final Shares memory;

    public Streams(final Invoker invoker, final long memoryBytes) {
        this.invoker = invoker;
        memory = new Shares(memoryBytes / BYTES_EACH);
    }

    /**
     * @return completes with the first byte or the end, so that a refusal, by which it fails, can
     *     still have its status. What it gives must be read to its end or abandoned.
     */
    public CompletableFuture<StreamedResult> open(final Invocation call) {
        final int units = 1 + call.payload().length / BYTES_EACH;
        final Shares.Share room = memory.of(call.function().tenant());
        if (!room.tryTake(units)) {
            throw LambdaError.busy(
                    "too many streams: the limit is one per MiB of berth.front.body.memory");
        }
        return CompletableFuture.completedFuture(call)
                .thenCompose(invoker::stream)
                .thenApply(stream -> withRoom(stream, room, units))
                .whenComplete(
                        (result, failure) -> {
                            if (failure != null) {
                                room.release(units);
                            }
                        })
                .thenCompose(result -> result.begin(call.function()));
    }

    /** The stream of an earlier attempt is here all at once, and is copied to be sent. */
    private static StreamedResult withRoom(
            final ResultStream stream, final Shares.Share room, final int units) {
        final int more = stream.result().isDone() ? 2 * stream.available() / BYTES_EACH : 0;
        if (!room.tryTake(more)) {
            throw LambdaError.resultLost("unread streams use all of berth.front.body.memory.");
        }
        return new StreamedResult(stream, () -> room.release(units + more));
    }
}
