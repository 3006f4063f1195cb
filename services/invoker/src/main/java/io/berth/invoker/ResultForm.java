package io.berth.invoker;

import io.berth.client.InvocationResult;
import io.berth.client.ResultStream;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.repeat.PastRun;
import io.berth.schemas.payload.RunEnd;
import io.berth.schemas.protocol.PlacementKind;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** The form in which a caller receives a result: buffered or streamed. */
interface ResultForm<T> {
    /** Invokes the function. Completes when the call finishes or its first byte is streamed. */
    CompletableFuture<T> send(Invocation call);

    /** Returns the call's outcome, or null if the function is still running. */
    InvocationResult endOf(T sent);

    /** Converts the stored result of another attempt to this form. */
    T replay(PastRun run, long workerId);

    /** A buffered result. */
    record Whole(Invoker cell) implements ResultForm<InvocationResult> {
        @Override
        public CompletableFuture<InvocationResult> send(final Invocation call) {
            return cell.invoke(call);
        }

        @Override
        public InvocationResult endOf(final InvocationResult sent) {
            return sent;
        }

        @Override
        public InvocationResult replay(final PastRun run, final long workerId) {
            return resultOf(
                    run, workerId, run.end() == RunEnd.COMPLETED ? written(run) : run.body());
        }
    }

    /** A streamed result. */
    record Streamed(Invoker cell) implements ResultForm<ResultStream> {
        @Override
        public CompletableFuture<ResultStream> send(final Invocation call) {
            return cell.stream(call).thenCompose(Streamed::begun);
        }

        private static CompletableFuture<ResultStream> begun(final ResultStream stream) {
            final CompletableFuture<ResultStream> begun = new CompletableFuture<>();
            stream.onReady(
                    () -> {
                        if (stream.result().isDone() || stream.available() > 0) {
                            begun.complete(stream);
                        }
                    });
            return begun;
        }

        @Override
        public InvocationResult endOf(final ResultStream sent) {
            return sent.result().getNow(null);
        }

        @Override
        public ResultStream replay(final PastRun run, final long workerId) {
            return run.end() == RunEnd.COMPLETED
                    ? ResultStream.of(written(run), resultOf(run, workerId, new byte[0]))
                    : ResultStream.of(run.streamed(), resultOf(run, workerId, run.body()));
        }
    }

    private static byte[] written(final PastRun run) {
        return run.streamed().length == 0
                ? run.body()
                : ByteBuffer.allocate(run.streamed().length + run.body().length)
                        .put(run.streamed())
                        .put(run.body())
                        .array();
    }

    private static InvocationResult resultOf(
            final PastRun run, final long workerId, final byte[] payload) {
        final EndReason reason =
                switch (run.end()) {
                    case COMPLETED -> EndReason.NONE;
                    case TIMED_OUT -> EndReason.TIMED_OUT;
                    case CANCELLED -> EndReason.CANCELLED;
                    default -> EndReason.FUNCTION_ERROR;
                };
        return new InvocationResult(
                ClientEnd.RAN,
                reason,
                payload,
                PlacementKind.NONE,
                workerId,
                run.invocationId(),
                0,
                0,
                -1,
                0,
                run.durationNs(),
                EndReason.NONE,
                0,
                0,
                0,
                "an earlier attempt at this request ended " + run.end(),
                run.attributes(),
                run.version());
    }
}
