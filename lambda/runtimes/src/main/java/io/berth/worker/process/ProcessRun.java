package io.berth.worker.process;

import io.berth.json.JsonText;
import io.berth.worker.sandbox.Run;
import io.berth.worker.sandbox.SandboxSpec;

/** The state of one run in a sandbox process. Used only on the event loop. */
final class ProcessRun {
    enum State {
        /** Waiting for the runtime to request {@code /next}. */
        QUEUED,
        DELIVERED,
        /** The runtime is sending the result or error. */
        POSTING,
        /** The result has arrived; the following request to {@code /next} completes the run. */
        ANSWERED,
        /** The run has its outcome. It keeps its slot while extensions are working on it. */
        CONCLUDED
    }

    final Run run;
    State state = State.QUEUED;
    long answeredNs;
    String contentType = "";
    byte[] result;
    long resultBytes;

    /** The duration of the initialisation if this is the sandbox's first run; otherwise 0. */
    long initNs;

    /** True until the extensions that got this run's INVOKE event have asked for their next. */
    boolean isWithExtensions;

    /** True once the run's end in a sandbox that shuts down has been published. */
    boolean isAborted;

    /** The run's error, or null if it has not failed. */
    FunctionError error;

    /** True if the error is a broken connection. A process exit replaces it as the better cause. */
    boolean isCut;

    /** True if the runtime reported an error after its result, as it does before it exits. */
    boolean isDying;

    /** Why the run was interrupted, or null if it was not. */
    FunctionError interruption;

    /**
     * The payload of a run that was sent ahead, kept in case the bootstrap drops it. Otherwise
     * null.
     */
    byte[] event;

    /** The number by which the bootstrap names a run that was sent ahead. */
    long key;

    private String traceId;

    ProcessRun(final Run run) {
        this.run = run;
    }

    /**
     * Takes a payload that is not lent. Lambda's runtimes get an empty object in place of nothing.
     */
    byte[] takeEvent(final FunctionTraits function) {
        final byte[] payload = event == null ? run.takePayload() : event;
        event = null;
        return payload.length > 0 || function.isHandler() ? payload : new byte[] {'{', '}'};
    }

    /** Returns the trace ID, which is the same for the runtime, extensions and telemetry. */
    String traceId(final SandboxSpec spec) {
        if (traceId == null) {
            traceId = RuntimeAnswers.traceId(spec, run);
        }
        return traceId;
    }

    JsonText tracing(final SandboxSpec spec) {
        return new JsonText().put("type", "X-Amzn-Trace-Id").put("value", traceId(spec));
    }
}
