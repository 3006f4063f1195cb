package io.berth.front.events;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.catalog.StoredFunction.Recursion;
import io.berth.events.NewEvent;
import io.berth.events.Outcome;
import io.berth.events.Target;
import io.berth.front.http.Peer;
import io.berth.front.http.Routes;
import io.berth.front.http.Served;
import io.berth.front.invoke.RecursionGuard;
import io.berth.front.invoke.RecursionPolicies;
import io.berth.front.lookup.LeaderWatch;
import io.berth.wire.TraceHeader;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AsyncInvokeTest {
    private static final String EVENT = "X-Amz-Invocation-Type: Event";
    private static final String SDK_ID = "amz-sdk-invocation-id: ";
    private static final String KEY = "X-Berth-Idempotency-Key: ";

    private final List<NewEvent> events = new CopyOnWriteArrayList<>();
    private volatile Outcome outcome = Outcome.OK;
    @AutoClose private Served served;

    @BeforeEach
    void serve() throws IOException {
        final RecursionGuard guard =
                new RecursionGuard(
                        null,
                        new RecursionPolicies(any -> Recursion.TERMINATE, LeaderWatch.OFF),
                        (call, result, text) -> {});
        final Routes routes = new Routes();
        Served.invokeRoutes(guard).addTo(routes, new AsyncInvoke(this::submit, guard));
        served = new Served(routes);
    }

    private CompletableFuture<Outcome> submit(final NewEvent event) {
        events.add(event);
        return CompletableFuture.completedFuture(outcome);
    }

    private Peer.Answer send(final String payload, final String... headers) throws IOException {
        return served.ask(
                "POST /2015-03-31/functions/f:live/invocations",
                payload,
                Stream.concat(Stream.of(EVENT), Stream.of(headers)).toArray(String[]::new));
    }

    private String idOf(final String... headers) throws IOException {
        return send("{}", headers).headers().get("x-amzn-RequestId");
    }

    @Test
    void shouldSubmitTheEventAndRespondWithItsId() throws IOException {
        final Peer.Answer answer = send("[1]", "X-Berth-Delay-Seconds: 90");
        final NewEvent event = events.get(0);
        assertEquals("202 ", answer.summary());
        assertEquals(event.id().toString(), answer.headers().get("x-amzn-RequestId"));
        assertEquals(
                List.of(Target.of("default", "f:live"), "[1]", 90_000L, ""),
                List.of(
                        event.target(),
                        new String(event.payload(), UTF_8),
                        event.delayMs(),
                        event.traceId()));
    }

    @Test
    void shouldGiveOnlyRepeatsTheSameId() throws IOException {
        assertNotEquals(idOf(), idOf());
        assertEquals(idOf(SDK_ID + "a"), idOf(SDK_ID + "a"));
        assertNotEquals(idOf(SDK_ID + "a"), idOf(SDK_ID + "b"));
        assertNotEquals(idOf(SDK_ID + "a"), idOf(KEY + "a"));
        assertEquals(events.get(0).withKey("k").id().toString(), idOf(KEY + "k", SDK_ID + "a"));
    }

    @ParameterizedTest
    @CsvSource({
        "DUPLICATE, true, 202, ''",
        "CONFLICT, true, 409 ResourceConflictException, another payload",
        "NOT_FOUND, true, 404 ResourceNotFoundException, function:f:live",
        "NOT_ALLOWED, true, 403 AccessDeniedException, berth keys add",
        "TENANT_FULL, true, 429 TooManyRequestsException, --tenant-quota",
        "STORE_FULL, true, 429 TooManyRequestsException, --store-size",
        "DISK_FULL, true, 429 TooManyRequestsException, disk",
        "NO_STORE, true, 400 InvalidParameterValueException, berth events init",
        "UNAVAILABLE, false, 500 ServiceException, Nothing has changed",
        "UNKNOWN, true, 500 ServiceException, safe to send again",
        "UNKNOWN, false, 409 OutcomeUnknownException, berth events show"
    })
    void shouldReportTheOutcome(
            final Outcome given, final boolean hasKey, final String summary, final String text)
            throws IOException {
        outcome = given;
        final Peer.Answer answer = hasKey ? send("{}", KEY + "k") : send("{}");
        assertEquals(summary, answer.summary().strip());
        assertTrue(answer.body().contains(text), answer.body());
    }

    @ParameterizedTest
    @CsvSource({
        "{, A: b, Could not parse",
        "{}, X-Berth-Delay-Seconds: -1, 0 to 31536000",
        "{}, X-Berth-Delay-Seconds: 31536001, 0 to 31536000",
        "{}, X-Berth-Idempotency-Key:, 1 to 256",
        "{}, X-Amz-Tenant-Id: a#, tenantId"
    })
    void shouldSubmitNothingInvalid(final String payload, final String header, final String text)
            throws IOException {
        final Peer.Answer answer = send(payload, header);
        assertEquals(400, answer.status());
        assertTrue(answer.body().contains(text), answer.body());
        assertEquals(List.of(), events);
    }

    @Test
    void shouldAcceptOneMebibyteAndNoMore() throws IOException {
        final String largest = '"' + "x".repeat((1 << 20) - 2) + '"';
        assertEquals(202, send(largest).status());
        assertEquals("413 RequestTooLargeException", send(largest + ' ').summary());
    }

    @Test
    void shouldRefuseToStreamAnEvent() throws IOException {
        final String line = "POST /2021-11-15/functions/f/response-streaming-invocations";
        assertEquals("400 InvalidParameterValueException", served.ask(line, "", EVENT).summary());
    }

    @Test
    void shouldStopALoopBeforeItsEventIsSubmitted() throws IOException {
        String trace = TraceHeader.start("f");
        for (int i = 0; i < TraceHeader.MAX_RUNS - 1; i++) {
            assertEquals(202, send("{}", "X-Amzn-Trace-Id: " + trace).status());
            trace = events.get(i).traceId();
        }
        assertEquals(
                "400 RecursiveInvocationException",
                send("{}", "X-Amzn-Trace-Id: " + trace).summary());
        assertEquals(TraceHeader.MAX_RUNS - 1, events.size());
    }

    @Test
    void shouldGiveEachTenantIdItsOwnKeys() throws IOException {
        final String blue = idOf(KEY + "k", "X-Amz-Tenant-Id: blue");
        assertEquals(blue, idOf(KEY + "k", "X-Amz-Tenant-Id: blue"));
        assertEquals(
                3,
                Stream.of(blue, idOf(KEY + "k", "X-Amz-Tenant-Id: green"), idOf(KEY + "k"))
                        .distinct()
                        .count());
        assertEquals(
                List.of("blue", "blue", "green", ""),
                events.stream().map(NewEvent::tenantId).toList());
    }
}
