package io.berth.worker.extension;

import io.berth.isolation.Guest;
import io.berth.json.JsonText;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Lambda's shutdown phase: the runtime may exit by itself, the last telemetry is delivered, and the
 * external extensions get SHUTDOWN. Each step has a time limit, whatever the sandbox does.
 */
public final class Shutdown {
    /** Lambda's limit for the whole phase. */
    private static final long LIMIT_MS = 2_000;

    /**
     * The limit once a run is interrupted. The balancer may reassign a dead worker's slot after the
     * timeout and a margin, which can be as short as this.
     */
    private static final long URGENT_LIMIT_MS = 1_000;

    private static final long RUNTIME_MS = 300;
    private static final long RUNTIME_WITH_INTERNAL_MS = 500;
    private static final long TELEMETRY_MS = 200;
    private static final long POLL_MS = 5;

    /** Why a sandbox shuts down. */
    public enum Reason {
        SPINDOWN,
        TIMEOUT,
        FAILURE
    }

    private enum Step {
        RUNTIME,
        TELEMETRY,
        EXTENSIONS
    }

    private final Reason reason;
    private final Extensions extensions;
    private final Telemetry telemetry;
    private final Guest guest;
    private final EventLoop loop;
    private final Runnable kill;
    private final List<Extension> awaited = new ArrayList<>();
    private Step step = Step.RUNTIME;
    private long deadlineMs = Long.MAX_VALUE;

    /**
     * Starts the phase. The caller asks the runtime to exit.
     *
     * @param kill ends the sandbox; may run more than once.
     */
    public Shutdown(
            final Reason reason,
            final Extensions extensions,
            final Telemetry telemetry,
            final Guest guest,
            final EventLoop loop,
            final Runnable kill) {
        this.reason = reason;
        this.extensions = extensions;
        this.telemetry = telemetry;
        this.guest = guest;
        this.loop = loop;
        this.kill = kill;
        extensions.closeRegistration();
        extensions.onExit = this::killIfDone;
        final boolean hasInternal = extensions.all().stream().anyMatch(one -> !one.isExternal);
        loop.schedule(
                this::killRuntime,
                hasInternal ? RUNTIME_WITH_INTERNAL_MS : RUNTIME_MS,
                TimeUnit.MILLISECONDS);
        limit(LIMIT_MS);
        telemetry.flush();
    }

    /** Shortens the phase, because it holds the slot of an interrupted run. */
    public void hurry() {
        limit(URGENT_LIMIT_MS);
    }

    private void limit(final long ms) {
        deadlineMs = Math.min(deadlineMs, System.currentTimeMillis() + ms);
        loop.schedule(kill, ms, TimeUnit.MILLISECONDS);
    }

    private void killRuntime() {
        if (step != Step.RUNTIME) {
            return;
        }
        if (guest.extensions() == null) {
            kill.run();
        } else {
            guest.killRuntime();
            runtimeExited();
        }
    }

    /** Continues with the next step. The runtime's output must have been read. */
    public void runtimeExited() {
        if (step == Step.RUNTIME) {
            step = Step.TELEMETRY;
            awaitTelemetry(TELEMETRY_MS);
        }
    }

    /** Delivers telemetry first, because extensions stop listening when they get SHUTDOWN. */
    private void awaitTelemetry(final long leftMs) {
        if (telemetry.flush() || leftMs <= 0) {
            notifyExtensions();
        } else {
            loop.schedule(() -> awaitTelemetry(leftMs - POLL_MS), POLL_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void notifyExtensions() {
        step = Step.EXTENSIONS;
        final String event =
                new JsonText()
                        .put("eventType", Extension.SHUTDOWN)
                        .put("deadlineMs", deadlineMs)
                        .put("shutdownReason", reason.name().toLowerCase(Locale.ROOT))
                        .toString();
        for (final Extension extension : extensions.all()) {
            if (extension.events.contains(Extension.SHUTDOWN)) {
                awaited.add(extension);
                extension.send(
                        new Extension.Event(
                                event,
                                () -> {
                                    awaited.remove(extension);
                                    killIfDone();
                                }));
            }
        }
        killIfDone();
    }

    private void killIfDone() {
        awaited.removeIf(extension -> extension.state == Extension.State.EXITED);
        if (step == Step.EXTENSIONS && awaited.isEmpty()) {
            kill.run();
        }
    }
}
