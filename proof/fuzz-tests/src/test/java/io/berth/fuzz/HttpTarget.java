package io.berth.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.client.InvocationResult;
import io.berth.client.InvokeOptions;
import io.berth.client.ResultStream;
import io.berth.front.access.AccessKeys;
import io.berth.front.access.KeyAuthenticator;
import io.berth.front.access.LoopbackAuthenticator;
import io.berth.front.http.Authenticator;
import io.berth.front.http.Connections;
import io.berth.front.http.Routes;
import io.berth.front.invoke.InvokeRoutes;
import io.berth.front.invoke.Streams;
import io.berth.front.trace.Tracer;
import io.berth.invoker.Invocation;
import io.berth.invoker.Invoker;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Any bytes on a connection to a front end, with access keys and without. */
public final class HttpTarget implements Invoker {
    private static final AccessKeys KEYS =
            new AccessKeys(ScratchFile.write("ID = shop/0123456789abcdef"));
    private static final List<Authenticator> GATES =
            List.of(
                    new LoopbackAuthenticator(),
                    new KeyAuthenticator(KEYS, Clock.fixed(Instant.EPOCH, ZoneOffset.UTC)));
    private static final Routes ROUTES = new Routes(Runnable::run);

    /** Larger bodies go to other threads. */
    private static final int LONGEST = 64 << 10;

    static {
        final Invoker none = new HttpTarget();
        new InvokeRoutes(
                        none,
                        new Streams(none, 1 << 20),
                        InvokeOptions.defaults(),
                        function -> true,
                        Tracer.OFF)
                .addTo(ROUTES);
    }

    private HttpTarget() {}

    /** Loads what the first input would have to wait for. */
    public static void fuzzerInitialize() {
        seeds().forEach(HttpTarget::fuzzerTestOneInput);
    }

    public static void fuzzerTestOneInput(final byte[] input) {
        for (final Authenticator gate : GATES) {
            final List<String> faults =
                    Connections.faultsOf(
                            ROUTES, gate, Arrays.copyOf(input, Math.min(LONGEST, input.length)));
            Findings.check(faults.isEmpty(), faults.toString());
        }
    }

    static List<byte[]> seeds() {
        final String signed =
                """
                POST /2015-03-31/functions/arn%3Aaws:lambda:us-east-1:000000000000:function:f/invocations?Qualifier=1 HTTP/1.1
                Host: localhost
                Authorization: AWS4-HMAC-SHA256 Credential=ID/19700101/local/lambda/aws4_request, SignedHeaders=host, Signature=00
                X-Amz-Date: 19700101T000000Z
                X-Amz-Client-Context: eyJhIjoxfQ==
                amz-sdk-request: attempt=2
                Content-Length: 11

                {"a":[1]}
                """;
        final String chunked =
                """
                POST /2021-11-15/functions/f:live/response-streaming-invocations HTTP/1.1
                Authorization: Bearer %s
                Origin: http://localhost
                Expect: 100-continue
                Transfer-Encoding: chunked

                2
                {}
                0

                """
                        .formatted(KEYS.find("ID").ticket(Instant.EPOCH));
        return Stream.of(signed, chunked, chunked + signed + "HEAD / HTTP/1.0\n\n")
                .map(text -> text.replace("\n", "\r\n").getBytes(UTF_8))
                .toList();
    }

    @Override
    public CompletableFuture<InvocationResult> invoke(final Invocation call) {
        throw call.function().notFound();
    }

    @Override
    public CompletableFuture<ResultStream> stream(final Invocation call) {
        throw call.function().notFound();
    }
}
