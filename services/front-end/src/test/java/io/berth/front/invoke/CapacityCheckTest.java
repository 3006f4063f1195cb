package io.berth.front.invoke;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.InvocationResult;
import io.berth.client.ResultStream;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.front.http.Peer;
import io.berth.front.http.Routes;
import io.berth.front.http.Served;
import io.berth.invoker.Invocation;
import io.berth.invoker.Invoker;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The balancer rejects every call of a function of 1,024 MB for lack of capacity. */
class CapacityCheckTest implements Invoker {
    private static final String INVOKE = "POST /2015-03-31/functions/f/invocations";
    private static final String STREAM =
            "POST /2021-11-15/functions/f/response-streaming-invocations";
    private static final InvocationResult REJECTED = rejected();

    private final AtomicInteger reads = new AtomicInteger();
    private volatile String overview;
    private volatile long nowNs;
    @AutoClose private Served served;

    @BeforeEach
    void serve() throws IOException {
        final Invoker invoker = new CapacityCheck(this, new WorkerSizes(this::read, () -> nowNs));
        final Routes routes = new Routes();
        Served.invokeRoutes(invoker).addTo(routes);
        served = new Served(routes);
    }

    private static InvocationResult rejected() {
        final ResultDraft draft = new ResultDraft();
        draft.retryAfterNs = 1;
        draft.limitCurrent = 1_024;
        draft.limitAllowed = 100;
        draft.message = "the workers are full";
        return draft.build(ClientEnd.NOT_RUN, EndReason.NO_CAPACITY, "");
    }

    private byte[] read(final String tenant) {
        reads.incrementAndGet();
        return overview.replace('\'', '"').getBytes(UTF_8);
    }

    private void setWorkers(final int count, final String listed) {
        overview = "{'tenant': {'workerCount': %s, 'workers': [%s]}}".formatted(count, listed);
    }

    @Override
    public CompletableFuture<InvocationResult> invoke(final Invocation call) {
        return CompletableFuture.completedFuture(REJECTED);
    }

    @Override
    public CompletableFuture<ResultStream> stream(final Invocation call) {
        return CompletableFuture.completedFuture(ResultStream.of(new byte[0], REJECTED));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "1|{'memoryMb': 512}|502|needs 1024 MB of memory, but the largest worker has 512 MB",
                "0|``|502|No worker is connected",
                "2|{'memoryMb': 512}, {'memoryMb': 1024}|429|Rate Exceeded. Cause: the workers are full",
                "300|{'memoryMb': 512}|429|Rate Exceeded. Cause: the workers are full",
                "1|no JSON|429|Rate Exceeded. Cause: the workers are full"
            })
    void shouldNameTheCauseAndThrottleOnlyWhatMayFit(
            final int count, final String workers, final int status, final String message)
            throws IOException {
        setWorkers(count, workers);
        for (final String request : new String[] {INVOKE, STREAM}) {
            final Peer.Answer answer = served.ask(request, "");
            assertEquals(status, answer.status());
            assertTrue(answer.body().contains(message), answer::body);
        }
        assertEquals(1, reads.get());
    }

    @Test
    void shouldLearnOfALargerWorkerWithinASecond() throws IOException {
        setWorkers(1, "{'memoryMb': 512}");
        assertEquals(502, served.ask(INVOKE, "").status());
        setWorkers(1, "{'memoryMb': 2048}");
        for (int i = 0; i < 5; i++) {
            nowNs += TimeUnit.SECONDS.toNanos(1);
            assertEquals(429, served.ask(INVOKE, "").status());
        }
        assertEquals(2, reads.get());
    }
}
