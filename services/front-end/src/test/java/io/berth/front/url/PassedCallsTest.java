package io.berth.front.url;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.aws.FunctionName;
import io.berth.client.InvocationResult;
import io.berth.client.InvokeOptions;
import io.berth.client.ResultStream;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.front.access.LoopbackAuthenticator;
import io.berth.front.http.Routes;
import io.berth.front.http.Served;
import io.berth.front.invoke.ResultDraft;
import io.berth.front.invoke.Streams;
import io.berth.front.trace.Tracer;
import io.berth.invoker.Invocation;
import io.berth.invoker.Invoker;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PassedCallsTest implements Invoker {
    private static final EventContext ROOT =
            new EventContext("", "/", "", "", "", Map.of(), null, null, "", null, null);

    private volatile InvocationResult result;

    @Override
    public CompletableFuture<InvocationResult> invoke(final Invocation call) {
        throw new AssertionError("a passed request is always streamed");
    }

    @Override
    public CompletableFuture<ResultStream> stream(final Invocation call) {
        return CompletableFuture.completedFuture(ResultStream.of(new byte[0], result));
    }

    @ParameterizedTest
    @CsvSource({
        "UNKNOWN,WORKER_LOST,502",
        "RAN,RESULT_LOST,502",
        "RAN,TIMED_OUT,504",
        "NOT_RUN,NO_SERVER,503",
        "NOT_RUN,DEADLINE,429"
    })
    void shouldRespondLikeAProxyIfNoServerHasResponded(
            final ClientEnd end, final EndReason reason, final int status) throws IOException {
        result = new ResultDraft().build(end, reason, "");
        final HttpCalls calls =
                new HttpCalls(
                        this,
                        new Streams(this, 0),
                        InvokeOptions.defaults(),
                        (call, ended, text) -> {},
                        Tracer.OFF);
        final Routes routes = new Routes();
        routes.add(
                "GET",
                "/passed",
                request -> calls.pass(request, new FunctionName("default", "f"), null, "", ROOT));

        try (Served served = new Served(routes, new LoopbackAuthenticator(), Served.ROOMY)) {
            assertEquals(status, served.ask("GET /passed", "").status());
        }
    }
}
