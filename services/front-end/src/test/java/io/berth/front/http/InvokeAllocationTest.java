package io.berth.front.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.berth.client.InvocationResult;
import io.berth.client.ResultStream;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.front.invoke.ResultDraft;
import io.berth.invoker.Invocation;
import io.berth.invoker.Invoker;
import io.berth.schemas.protocol.PlacementKind;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The garbage of an Invoke request on its event loop, without that of the cluster client. */
class InvokeAllocationTest implements Invoker {
    /** Holds without the compiler's escape analysis. */
    private static final long MAX_BYTES = 4_500;

    private static final int CALLS = 40;
    private static final String REQUEST =
            Peer.request(
                    "POST /2015-03-31/functions/orders/invocations",
                    "{\"name\":\"a\"}",
                    "Host: localhost");
    private static final InvocationResult RESULT = warmResult();

    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** The event loop's allocated bytes at each call. */
    private final long[] allocated = new long[CALLS];

    private volatile int calls;

    private static InvocationResult warmResult() {
        final ResultDraft draft = new ResultDraft();
        draft.placementKind = PlacementKind.WARM;
        return draft.build(ClientEnd.RAN, EndReason.NONE, "42");
    }

    @Override
    public CompletableFuture<InvocationResult> invoke(final Invocation call) {
        allocated[calls] = threads.getCurrentThreadAllocatedBytes();
        calls++;
        return CompletableFuture.completedFuture(RESULT);
    }

    @Override
    public CompletableFuture<ResultStream> stream(final Invocation call) {
        throw new UnsupportedOperationException();
    }

    @Test
    void shouldAllocateLittleFromOneRequestToTheNext() throws IOException {
        final Routes routes = new Routes();
        Served.invokeRoutes(this).addTo(routes);
        try (Served served = new Served(routes)) {
            final Peer peer = served.connect();
            for (int i = 0; i < CALLS; i++) {
                assertEquals("200 42", peer.send(REQUEST).answer().summary());
            }
        }
        final long least =
                IntStream.range(1, calls)
                        .mapToLong(i -> allocated[i] - allocated[i - 1])
                        .min()
                        .orElseThrow();
        assertTrue(least > 0 && least <= MAX_BYTES, least + " bytes per call");
    }
}
