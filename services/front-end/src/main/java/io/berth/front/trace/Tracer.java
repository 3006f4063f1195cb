package io.berth.front.trace;

import io.berth.aws.FunctionName;
import io.berth.front.http.Request;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.AsciiString;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/** Decides which calls are traced, and prepares their headers for the function. Thread-safe. */
public final class Tracer {
    /** Traces nothing, but still passes a caller's context on. */
    public static final Tracer OFF = new Tracer(TraceSettings.OFF, trace -> {});

    private static final AsciiString TRACEPARENT = AsciiString.cached("traceparent");
    private static final AsciiString TRACESTATE = AsciiString.cached("tracestate");
    private static final int MAX_STATE = 512;

    private final TraceSettings settings;
    private final Consumer<CallTrace> finished;

    /** {@code finished} receives each complete trace, on any thread, and must not block. */
    public Tracer(final TraceSettings settings, final Consumer<CallTrace> finished) {
        this.settings = settings;
        this.finished = finished;
    }

    /**
     * Rewrites the request's trace headers to what the function must see. The request's signature,
     * which may cover them, must have been checked.
     *
     * @return the call's trace, or null if it is not sampled.
     */
    public CallTrace begin(
            final Request request, final FunctionName function, final CallTrace.Trigger trigger) {
        final HttpHeaders headers = request.headers();
        final TraceContext w3c = TraceContext.ofW3c(headers.get(TRACEPARENT));
        if (w3c == null && !settings.isOn()) {
            return null;
        }
        final String xRay = headers.get(Request.TRACE_ID, "");
        final TraceContext caller = w3c != null || xRay.isEmpty() ? w3c : TraceContext.ofXRay(xRay);
        if (!samples(caller)) {
            // Without tracing, a function keeps getting the X-Amzn-Trace-Id that its caller sent.
            if (w3c != null && (settings.isOn() || xRay.isEmpty())) {
                headers.set(Request.TRACE_ID, w3c.toXRay(xRay));
            }
            return null;
        }
        // A tracestate belongs to the traceparent that it came with.
        if (w3c == null) {
            headers.remove(TRACESTATE);
        }
        final String state = String.join(",", headers.getAll(TRACESTATE));
        final CallTrace trace =
                new CallTrace(
                        caller == null ? TraceContext.newTrace() : caller,
                        state.length() > MAX_STATE ? "" : state,
                        function,
                        trigger,
                        request.id(),
                        finished);
        final TraceContext forFunction = trace.forFunction();
        headers.set(Request.TRACE_ID, forFunction.toXRay(xRay))
                .set(TRACEPARENT, forFunction.toW3c());
        request.whenAnswered(trace::onResponse);
        return trace;
    }

    private boolean samples(final TraceContext caller) {
        if (!settings.isOn()) {
            return false;
        }
        // The draw is not derived from the trace ID, which a caller could choose.
        return settings.followsCallers() && caller != null && caller.isSampled() != null
                ? caller.isSampled()
                : ThreadLocalRandom.current().nextDouble() < settings.share();
    }
}
