package io.berth.front.invoke;

import io.berth.client.InvocationFuture;
import io.berth.client.ResultStream;
import io.berth.front.cell.FunctionName;
import io.berth.front.http.Chunks;
import io.berth.front.http.LambdaError;
import java.util.concurrent.CompletableFuture;

/**
 * The bytes of a result as the function writes them. They end however the call does: {@link
 * #result} says whether they are whole. Safe from any thread.
 */
public final class StreamedResult implements Chunks {
    private final ResultStream stream;
    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private CompletableFuture<byte[]> wanted;
    private volatile boolean isAbandoned;

    StreamedResult(final ResultStream stream, final Runnable onEnd) {
        this.stream = stream;
        ended.thenRun(onEnd);
    }

    CompletableFuture<StreamedResult> begin(final FunctionName function) {
        stream.onReady(this::advance);
        return begun.thenApply(
                nothing -> {
                    final LambdaError refusal =
                            stream.isEnded() ? Outcomes.refusal(function, result().join()) : null;
                    if (refusal != null) {
                        abandon();
                        throw refusal;
                    }
                    return this;
                });
    }

    /** Complete once {@link #next} has given null. */
    public InvocationFuture result() {
        return stream.result();
    }

    /** The published version that runs; 0: none. */
    public int version() {
        return stream.version();
    }

    /** As the function has named it; empty: it has not. */
    public String contentType() {
        return stream.contentType();
    }

    @Override
    public CompletableFuture<byte[]> next() {
        final CompletableFuture<byte[]> chunk = new CompletableFuture<>();
        synchronized (this) {
            wanted = chunk;
        }
        advance();
        return chunk;
    }

    /** The function runs to its end, as with Lambda; what it writes is dropped. */
    @Override
    public void abandon() {
        isAbandoned = true;
        advance();
    }

    private synchronized void advance() {
        final boolean isDone = result().isDone();
        if (!isDone && stream.available() == 0) {
            return;
        }
        if (wanted != null || isAbandoned) {
            final CompletableFuture<byte[]> chunk = wanted;
            final byte[] bytes = stream.poll();
            wanted = null;
            if (isDone && (isAbandoned || bytes.length == 0)) {
                ended.complete(null);
            }
            if (chunk != null) {
                chunk.complete(bytes.length == 0 ? null : bytes);
            }
        }

        begun.complete(null);
    }
}
