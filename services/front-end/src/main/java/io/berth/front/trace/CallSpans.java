package io.berth.front.trace;

import io.berth.aws.FunctionName;
import io.berth.client.CallId;
import io.berth.client.ExplainedCall;
import io.berth.client.explain.CallStory;
import io.berth.wire.Qualifier;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.api.trace.TraceStateBuilder;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.IdGenerator;
import io.opentelemetry.sdk.trace.ReadWriteSpan;
import io.opentelemetry.sdk.trace.ReadableSpan;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.SpanProcessor;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Turns finished calls into OpenTelemetry's spans. Not thread-safe. */
final class CallSpans {
    private static final String REASON = "berth.reason";

    private final ChosenIds ids = new ChosenIds();
    private final io.opentelemetry.api.trace.Tracer tracer;
    private final List<SpanData> spans = new ArrayList<>();
    private CallTrace trace;

    /** Gives the SDK the IDs that the function has already been told. */
    private static final class ChosenIds implements IdGenerator {
        private String traceId;
        private String spanId;

        @Override
        public String generateSpanId() {
            return spanId;
        }

        @Override
        public String generateTraceId() {
            return traceId;
        }
    }

    /** Gathers the ended spans of the current call. */
    private final class Gatherer implements SpanProcessor {
        @Override
        public void onStart(final Context parent, final ReadWriteSpan span) {
            // Only ended spans are exported.
        }

        @Override
        public boolean isStartRequired() {
            return false;
        }

        @Override
        public void onEnd(final ReadableSpan span) {
            spans.add(span.toSpanData());
        }

        @Override
        public boolean isEndRequired() {
            return true;
        }
    }

    /** {@code instance} tells this front end from others. */
    CallSpans(final String instance) {
        final Resource frontEnd =
                Resource.getDefault().toBuilder()
                        .put("service.name", "berth")
                        .put("service.instance.id", instance)
                        .build();
        tracer =
                SdkTracerProvider.builder()
                        .setResource(frontEnd)
                        .setIdGenerator(ids)
                        .addSpanProcessor(new Gatherer())
                        .setSampler(Sampler.alwaysOn())
                        .build()
                        .get("io.berth.front");
    }

    /** {@code record} is the leader's record of the call, or null. */
    List<SpanData> of(final CallTrace finished, final ExplainedCall record) {
        trace = finished;
        ids.traceId = trace.caller.traceId();
        spans.clear();
        final FunctionName function = trace.function;
        final SpanBuilder server =
                tracer.spanBuilder("front end")
                        .setSpanKind(SpanKind.SERVER)
                        .setParent(callerContext());
        final Span frontEnd =
                start(server, trace.frontEndSpanId, trace.arrivedNs)
                        .setAttribute("berth.tenant", function.tenant())
                        .setAttribute("berth.trigger", lowerCase(trace.trigger))
                        .setAttribute("faas.invoked_name", function.name())
                        .setAttribute("faas.invocation_id", trace.requestId)
                        .setAttribute("aws.lambda.invoked_arn", function.arn())
                        .setAttribute("http.response.status_code", trace.status);
        final CallFacts facts = trace.facts;
        if (facts != null) {
            addPlacement(frontEnd, facts, record);
            if (facts.hasRun()) {
                addRun(frontEnd, facts);
            }
            if (facts.invocationId() != 0) {
                frontEnd.setAttribute("berth.call.id", CallId.of(facts.invocationId()).toString());
            }
        }
        if (facts != null && !facts.errorType().isEmpty()) {
            fail(frontEnd, facts);
        } else if (trace.status >= 500) {
            frontEnd.setStatus(StatusCode.ERROR)
                    .setAttribute("error.type", Integer.toString(trace.status));
        }
        end(frontEnd, trace.endedNs);
        return List.copyOf(spans);
    }

    private Context callerContext() {
        final TraceContext caller = trace.caller;
        if (caller.spanId() == null) {
            return Context.root();
        }
        final SpanContext parent =
                SpanContext.createFromRemoteParent(
                        caller.traceId(), caller.spanId(), TraceFlags.getSampled(), callerState());
        return Context.root().with(Span.wrap(parent));
    }

    /** Drops invalid members. The builder puts each member first, so the last must go in first. */
    private TraceState callerState() {
        final TraceStateBuilder state = TraceState.builder();
        final String[] members = trace.traceState.split(",");
        for (int i = members.length - 1; i >= 0; i--) {
            final String[] member = members[i].strip().split("=", 2);
            if (member.length == 2) {
                state.put(member[0], member[1]);
            }
        }
        return state.build();
    }

    private void addPlacement(
            final Span frontEnd, final CallFacts facts, final ExplainedCall record) {
        final Map<String, String> told =
                record == null ? Map.of() : new CallStory(record).answers();
        final Span placement =
                child(frontEnd, "placement", facts.sentNs())
                        .setAttribute("berth.placement", lowerCase(facts.kind()))
                        .setAttribute(
                                REASON, told.getOrDefault("why this worker", whyPlaced(facts)));
        final long queuedUntilNs = facts.waitedUntilNs() - coldStartNs(facts, record);
        if (facts.hasQueued()) {
            end(
                    child(placement, "queue", facts.sentNs())
                            .setAttribute(REASON, told.getOrDefault("why queued", whyQueued(facts)))
                            .setAttribute("berth.remedy", told.get("what helps")),
                    queuedUntilNs);
        }
        if (facts.hasColdStart()) {
            final Span start =
                    child(placement, "cold start", queuedUntilNs)
                            .setAttribute(
                                    REASON, told.getOrDefault("why cold", "no sandbox was free"))
                            .setAttribute("berth.sandbox", told.get("its sandbox"));
            if (!facts.hasRun()) {
                fail(start, facts);
            }
            end(start, facts.waitedUntilNs());
        }
        if (!facts.hasRun()) {
            fail(placement, facts);
        }
        end(placement, facts.waitedUntilNs());
    }

    /**
     * Returns the part of the wait in which the call's sandbox was starting; all of it if unknown.
     */
    private static long coldStartNs(final CallFacts facts, final ExplainedCall record) {
        final long waitNs = facts.waitedUntilNs() - facts.sentNs();
        if (!facts.hasColdStart()) {
            return 0;
        }
        return record == null || record.start().startNs() <= 0
                ? waitNs
                : Math.min(waitNs, record.start().startNs());
    }

    private static String whyPlaced(final CallFacts facts) {
        return switch (facts.kind()) {
            case WARM -> "a sandbox of the function was idle, or booked by this front end";
            case COLD -> "a new sandbox was started for the call";
            case QUEUED -> "a sandbox became free while the call waited";
            default -> facts.message();
        };
    }

    private static String whyQueued(final CallFacts facts) {
        return switch (facts.kind()) {
            case WARM ->
                    "the call waited in the front end for a free booking, or for the leader's response";
            case COLD, QUEUED -> "no sandbox was free";
            default -> facts.message();
        };
    }

    private void addRun(final Span frontEnd, final CallFacts facts) {
        final Span run =
                start(builder(frontEnd, "run"), trace.runSpanId, facts.waitedUntilNs())
                        .setAttribute("faas.coldstart", facts.hasColdStart())
                        .setAttribute("faas.version", Qualifier.nameOf(facts.version()))
                        .setAttribute("berth.worker.id", Long.toUnsignedString(facts.workerId()));
        if (facts.runNs() > 0) {
            run.setAttribute("berth.run.duration_ms", facts.runNs() / 1e6);
        }
        if (!facts.errorType().isEmpty()) {
            fail(run, facts);
        }
        end(run, facts.endedNs());
    }

    private static void fail(final Span span, final CallFacts facts) {
        span.setStatus(StatusCode.ERROR, facts.message())
                .setAttribute("error.type", facts.errorType());
    }

    private SpanBuilder builder(final Span parent, final String name) {
        return tracer.spanBuilder(name).setParent(Context.root().with(parent));
    }

    private Span child(final Span parent, final String name, final long startNs) {
        return start(builder(parent, name), TraceContext.newSpanId(), startNs);
    }

    private Span start(final SpanBuilder span, final String id, final long startNs) {
        ids.spanId = id;
        return span.setStartTimestamp(trace.epochNs(startNs), TimeUnit.NANOSECONDS).startSpan();
    }

    private void end(final Span span, final long endNs) {
        span.end(trace.epochNs(endNs), TimeUnit.NANOSECONDS);
    }

    private static String lowerCase(final Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
