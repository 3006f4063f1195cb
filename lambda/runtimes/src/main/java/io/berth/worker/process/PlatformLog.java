package io.berth.worker.process;

import io.berth.isolation.Guest;
import io.berth.json.JsonText;
import io.berth.worker.extension.Telemetry;
import io.berth.worker.output.LogLevel;
import io.berth.worker.output.PlatformEvent;
import io.berth.worker.sandbox.Run;
import io.berth.worker.sandbox.RunLog;
import io.berth.worker.sandbox.SandboxSpec;
import java.time.Instant;

/**
 * Describes a sandbox's start and runs with Lambda's platform events, for a JSON log and for
 * telemetry. Without either, a run creates no event. Used only on the event loop.
 */
final class PlatformLog {
    private final SandboxSpec spec;
    private final FunctionTraits function;
    private final RunLog log;
    private final Guest guest;
    private final boolean isJson;
    private final LogLevel lowest;
    private final long launchedNs = System.nanoTime();
    private final Instant launched = Instant.now();
    private Telemetry telemetry;
    private boolean isRuntimeInitialised;

    /** The duration of the initialisation, until the first run has taken it; otherwise 0. */
    private long initNs;

    PlatformLog(
            final SandboxSpec spec,
            final FunctionTraits function,
            final RunLog log,
            final Guest guest) {
        this.spec = spec;
        this.function = function;
        this.log = log;
        this.guest = guest;
        isJson = function.logging().isJson();
        lowest = LogLevel.named(function.logging().systemLevel());
        if (isJson) {
            log.omitTextRecords();
            write(initStart());
        }
    }

    /** Sends the events to subscribers too, beginning with the start of the initialisation. */
    void sendTo(final Telemetry subscribers) {
        telemetry = subscribers;
        telemetry.publish(initStart());
    }

    private boolean isWanted() {
        return isJson || telemetry != null && telemetry.isWanted();
    }

    void publish(final PlatformEvent event) {
        publish(null, event);
    }

    private void publish(final Run run, final PlatformEvent event) {
        write(run, event);
        send(event);
    }

    /** Logs an event without sending it to subscribers. */
    void write(final PlatformEvent event) {
        write(null, event);
    }

    private void write(final Run run, final PlatformEvent event) {
        if (isJson && event.level().isAtLeast(lowest)) {
            log.note(run, event.json());
        }
    }

    private void send(final PlatformEvent event) {
        if (telemetry != null) {
            telemetry.publish(event);
        }
    }

    // ---- initialisation; an error is null for a success

    private PlatformEvent initStart() {
        final JsonText record =
                initRecord()
                        .put("functionName", spec.bareName())
                        .put("functionVersion", spec.qualifier())
                        .put("instanceId", Long.toHexString(spec.id()))
                        .put("instanceMaxMemory", (long) spec.memoryMb() << 20);
        return new PlatformEvent(launched, "platform.initStart", record.toString(), LogLevel.INFO);
    }

    private JsonText initRecord() {
        return new JsonText()
                .put("initializationType", function.initializationType())
                .put("phase", "init");
    }

    /** Reports the outcome of the runtime's initialisation, unless that has been done. */
    void runtimeInitialised(final FunctionError error) {
        if (!isRuntimeInitialised && isWanted()) {
            publish(
                    PlatformEvent.of(
                            "initRuntimeDone",
                            withStatus(initRecord(), error),
                            level(error, LogLevel.DEBUG)));
        }
        isRuntimeInitialised = true;
    }

    void initialised(final FunctionError error) {
        runtimeInitialised(error);
        initNs = System.nanoTime() - launchedNs;
        if (isWanted()) {
            final boolean isOnDemand =
                    function.initializationType().equals(FunctionTraits.ON_DEMAND);
            publish(
                    PlatformEvent.of(
                            "initReport",
                            withStatus(initRecord(), error)
                                    .put("metrics", new JsonText().putMillis("durationMs", initNs)),
                            level(error, isOnDemand ? LogLevel.DEBUG : LogLevel.INFO)));
        }
    }

    // ---- runs; a failure is null unless the sandbox ends, so also after a function's exception

    void started(final ProcessRun run) {
        if (isWanted()) {
            publish(
                    run.run,
                    PlatformEvent.of(
                            "start", record(run).put("version", spec.qualifier()), LogLevel.INFO));
        }
    }

    /** Reports that the runtime's part is over. The log gets its report now, for the log tail. */
    void runtimeDone(final ProcessRun run, final FunctionError failure) {
        run.initNs = initNs;
        initNs = 0;
        if (isWanted()) {
            final JsonText metrics =
                    new JsonText()
                            .putMillis("durationMs", run.run.elapsedNs())
                            .put("producedBytes", run.resultBytes);
            publish(
                    run.run,
                    PlatformEvent.of(
                            "runtimeDone",
                            withStatus(record(run), failure).put("metrics", metrics),
                            level(failure, LogLevel.DEBUG)));
            if (isJson) {
                write(run.run, report(run, failure));
            }
        }
    }

    /** Reports to subscribers that the extensions' part is over, too. */
    void ended(final ProcessRun run, final FunctionError failure) {
        if (telemetry != null && telemetry.isWanted()) {
            if (failure != null) {
                send(
                        new PlatformEvent(
                                Instant.now(),
                                "platform.fault",
                                FunctionError.quoted(
                                        failure.forRequest(run.run.requestId()).message()),
                                LogLevel.TRACE));
            }
            send(
                    PlatformEvent.of(
                            "end",
                            new JsonText().put("requestId", run.run.requestId()),
                            LogLevel.TRACE));
            send(report(run, failure));
        }
    }

    private PlatformEvent report(final ProcessRun run, final FunctionError failure) {
        final long tookNs = run.run.elapsedNs();
        final JsonText metrics =
                new JsonText()
                        .putMillis("durationMs", tookNs)
                        .put("billedDurationMs", tookNs / 1_000_000 + 1)
                        .put("memorySizeMB", spec.memoryMb())
                        .put("maxMemoryUsedMB", guest.peakMemoryBytes() >> 20);
        if (run.initNs > 0) {
            metrics.putMillis("initDurationMs", run.initNs);
        }
        return PlatformEvent.of(
                "report",
                withStatus(record(run), failure).put("metrics", metrics),
                level(failure, LogLevel.INFO));
    }

    private JsonText record(final ProcessRun run) {
        final JsonText record =
                new JsonText()
                        .put("requestId", run.run.requestId())
                        .put("tracing", run.tracing(spec));
        final String tenantId = run.run.attributes().tenantId();
        return tenantId.isEmpty() ? record : record.put("tenantId", tenantId);
    }

    private static JsonText withStatus(final JsonText record, final FunctionError failure) {
        if (failure == null) {
            return record.put("status", "success");
        }
        return failure.isTimeout()
                ? record.put("status", "timeout")
                : record.put("status", "error")
                        .putJson("errorType", FunctionError.quoted(failure.type()));
    }

    private static LogLevel level(final FunctionError failure, final LogLevel ofSuccess) {
        return failure == null ? ofSuccess : LogLevel.WARN;
    }
}
