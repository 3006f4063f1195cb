package io.berth.front.trace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.client.CallId;
import io.berth.client.ExplainedCall;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.json.Json;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.schemas.protocol.PlacementPolicy;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.StartCause;
import io.berth.schemas.protocol.StopCause;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.sdk.trace.data.SpanData;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which calls are sampled, what their functions are told, and which spans they have. */
class TracerTest {
    private static final String TRACE = "0af7651916cd43dd8448eb211c80319c";
    private static final String ROOT = "Root=1-0af76519-16cd43dd8448eb211c80319c";
    private static final String SPAN = "b7ad6b7169203331";
    private static final String SAMPLED = "traceparent: 00-" + TRACE + '-' + SPAN + "-01";
    private static final String OTHER =
            "Root=1-11111111-222222222222222222222222;Parent=3333333333333333";
    private static final long MS = 1_000_000;

    private final BlockingQueue<CallTrace> finished = new LinkedBlockingQueue<>();
    @AutoClose private TracedRoutes routes;

    private void serve(final TraceSettings settings) throws IOException {
        routes = new TracedRoutes(settings, finished::add);
    }

    /** Returns the spans of the next finished call by name. */
    private Map<String, SpanData> spans(final ExplainedCall record) throws InterruptedException {
        final CallTrace trace = finished.poll(30, TimeUnit.SECONDS);
        final List<SpanData> spans = new CallSpans("test").of(trace, record);
        assertEquals(trace.spanCount(), spans.size());
        return spans.stream().collect(Collectors.toMap(SpanData::getName, span -> span));
    }

    /** Returns lines such as {@code front end > run}, with a mark on those that failed. */
    private static String outline(final Map<String, SpanData> spans) {
        final Map<String, String> names = new HashMap<>();
        spans.forEach((name, span) -> names.put(span.getSpanId(), name + " > "));
        return spans.values().stream()
                .map(
                        span ->
                                names.getOrDefault(span.getParentSpanId(), "")
                                        + span.getName()
                                        + (span.getStatus().getStatusCode() == StatusCode.ERROR
                                                ? "!"
                                                : ""))
                .sorted()
                .collect(Collectors.joining(", "));
    }

    private static String text(final SpanData span, final String key) {
        return span.getAttributes().get(AttributeKey.stringKey(key));
    }

    @ParameterizedTest
    @ValueSource(strings = {TracedRoutes.INVOKE, TracedRoutes.STREAM, TracedRoutes.URL})
    void shouldPassEitherHeaderOnWithoutTracing(final String line) throws IOException {
        serve(TraceSettings.OFF);
        routes.served.ask(line, "", SAMPLED);
        assertEquals(ROOT + ";Parent=" + SPAN + ";Sampled=1", routes.lastTraceId());
        routes.served.ask(line, "", SAMPLED, "X-Amzn-Trace-Id: " + OTHER);
        assertEquals(OTHER, routes.lastTraceId());
        assertNull(routes.calls.get(0).trace());
    }

    @ParameterizedTest
    @ValueSource(strings = {TracedRoutes.INVOKE, TracedRoutes.STREAM, TracedRoutes.URL})
    void shouldMakeTheRunTheParentOfTheFunctionAndKeepTheLineage(final String line)
            throws Exception {
        serve(TracedRoutes.sampling(0, true));
        assertEquals(
                200,
                routes.served
                        .ask(
                                line,
                                "",
                                SAMPLED,
                                "tracestate: a=1, Bad=2",
                                "tracestate: b=3",
                                "X-Amzn-Trace-Id: " + OTHER + ";Sampled=0;Lineage=3:eb76ca00:2")
                        .status());
        final Map<String, SpanData> spans = spans(null);
        assertEquals("front end, front end > placement, front end > run", outline(spans));
        assertEquals(
                ROOT
                        + ";Parent="
                        + spans.get("run").getSpanId()
                        + ";Sampled=1;Lineage=3:eb76ca00:2",
                routes.lastTraceId());
        assertEquals(SAMPLED, "traceparent: " + routes.signedTraceparent);
        assertEquals(SPAN, spans.get("front end").getParentSpanId());
        for (final SpanData span : spans.values()) {
            final List<String> state = new ArrayList<>();
            span.getSpanContext().getTraceState().forEach((key, value) -> state.add(key + value));
            assertEquals(TRACE + " [a1, b3]", span.getTraceId() + ' ' + state);
        }
    }

    @Test
    void shouldNameTheRunInTheHeadersOfAUrlsEvent() throws Exception {
        serve(TracedRoutes.sampling(1, true));
        routes.served.ask(TracedRoutes.URL, "", SAMPLED, "tracestate: a=1");
        final JsonNode headers =
                Json.MAPPER.readTree(routes.calls.get(0).payload()).path("headers");
        assertEquals(
                "00-" + TRACE + '-' + spans(null).get("run").getSpanId() + "-01",
                headers.path("traceparent").asText());
        assertEquals("a=1", headers.path("tracestate").asText());
        assertEquals(routes.lastTraceId(), headers.path("x-amzn-trace-id").asText());
    }

    @Test
    void shouldMakeTheFrontEndTheParentOfAnEventsFunction() throws Exception {
        serve(TracedRoutes.sampling(1, true));
        routes.served.ask(
                TracedRoutes.INVOKE,
                "",
                "X-Amzn-Trace-Id: " + ROOT,
                "X-Amz-Invocation-Type: Event");
        final Map<String, SpanData> spans = spans(null);
        assertEquals("front end", outline(spans));
        assertEquals(TRACE, spans.get("front end").getTraceId());
        assertFalse(spans.get("front end").getParentSpanContext().isValid());
        assertEquals(
                ROOT + ";Parent=" + spans.get("front end").getSpanId() + ";Sampled=1",
                routes.lastTraceId());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0 | true  | true  | " + SAMPLED,
                "0 | false | false | " + SAMPLED,
                "1 | true  | false | traceparent: 00-" + TRACE + '-' + SPAN + "-00",
                "1 | false | true  | traceparent: 00-" + TRACE + '-' + SPAN + "-00",
                "0 | true  | true  | X-Amzn-Trace-Id: " + OTHER + "; Sampled=1",
                "1 | true  | false | X-Amzn-Trace-Id: " + OTHER + ";Sampled=0",
                "1 | true  | true  | X-Amzn-Trace-Id: " + OTHER + ";Sampled=?",
                "0 | true  | false | X-Amzn-Trace-Id: Root=nonsense;Sampled=1",
                "0 | true  | true  | traceparent: 01-0AF7651916CD43DD8448EB211C80319C-"
                        + SPAN
                        + "-03-later",
                "0 | true  | false | " + SAMPLED + "-later",
                "0 | true  | false | traceparent: ff-" + TRACE + '-' + SPAN + "-01",
                "0 | true  | false | traceparent: 00-" + TRACE + "-0000000000000000-01",
                "0 | true  | false | traceparent: 00-00000000000000000000000000000000-"
                        + SPAN
                        + "-01",
                "1 | true  | true  | traceparent: nonsense"
            })
    void shouldSampleAsAValidHeaderOrElseTheShareSays(
            final double share,
            final boolean followsCallers,
            final boolean isSampled,
            final String header)
            throws IOException {
        serve(TracedRoutes.sampling(share, followsCallers));
        assertEquals(200, routes.served.ask(TracedRoutes.INVOKE, "", header).status());
        assertEquals(isSampled, routes.calls.get(0).trace() != null);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    RAN     | NONE                 | WARM   | 200 | front end, front end > placement, front end > run, placement > queue
                    RAN     | FUNCTION_ERROR       | QUEUED | 200 | front end > placement, front end > run!, front end!, placement > queue
                    NOT_RUN | FUNCTION_CONCURRENCY | NONE   | 429 | front end > placement!, front end!
                    NOT_RUN | DEADLINE             | NONE   | 429 | front end > placement!, front end!, placement > queue
                    NOT_RUN | START_FAILED         | NONE   | 200 | front end > placement!, front end!, placement > cold start!, placement > queue
                    """)
    void shouldShowWhereACallWaitedOrFailed(
            final ClientEnd end,
            final EndReason reason,
            final PlacementKind kind,
            final long status,
            final String expected)
            throws Exception {
        serve(TracedRoutes.sampling(1, true));
        routes.result = TracedRoutes.result(end, reason, kind, 2 * MS);
        routes.served.ask(TracedRoutes.INVOKE, "");
        final Map<String, SpanData> spans = spans(null);
        assertEquals(expected, outline(spans));
        assertEquals(
                status,
                spans.get("front end")
                        .getAttributes()
                        .get(AttributeKey.longKey("http.response.status_code")));
    }

    @Test
    void shouldDivideAColdCallsWaitAsTheLeaderTells() throws Exception {
        serve(TracedRoutes.sampling(1, true));
        routes.result =
                TracedRoutes.result(ClientEnd.RAN, EndReason.NONE, PlacementKind.COLD, 30 * MS);
        routes.served.ask(TracedRoutes.INVOKE, "");
        final Map<String, SpanData> spans =
                spans(
                        new ExplainedCall(
                                CallId.of(1L << 56),
                                InvocationState.COMPLETED,
                                PlacementKind.COLD,
                                40 * MS,
                                10 * MS,
                                0,
                                1,
                                0,
                                false,
                                0,
                                255,
                                0,
                                new ExplainedCall.Obstacle(
                                        RejectReason.NONE, RejectReason.TENANT_CONCURRENCY, 5, 5),
                                new ExplainedCall.Arrival(0, 2, 0, 0, 0, StopCause.NONE, -1),
                                new ExplainedCall.Start(
                                        StartCause.DEMAND,
                                        PlacementPolicy.HYBRID,
                                        20 * MS,
                                        1,
                                        512,
                                        0,
                                        0,
                                        false),
                                "shop",
                                "f",
                                "w1"));
        final long startNs = spans.get("placement").getStartEpochNanos();
        assertEquals(
                List.of(
                        "0 to 30: w1 (zone 0) had the first new sandbox to be ready when the call was next in the queue",
                        "0 to 10: TENANT_CONCURRENCY, tenant shop has 5 of 5 in flight",
                        "10 to 30: every sandbox of the function was busy or still starting"),
                Stream.of("placement", "queue", "cold start")
                        .map(spans::get)
                        .map(
                                span ->
                                        "%s to %s: %s"
                                                .formatted(
                                                        (span.getStartEpochNanos() - startNs) / MS,
                                                        (span.getEndEpochNanos() - startNs) / MS,
                                                        text(span, "berth.reason")))
                        .toList());
        assertEquals(startNs + 30 * MS, spans.get("run").getStartEpochNanos());
        assertTrue(spans.get("front end").getStartEpochNanos() <= startNs);
        assertTrue(
                spans.get("front end").getEndEpochNanos() >= spans.get("run").getEndEpochNanos());
    }
}
