package io.berth.front.invoke;

import io.berth.client.InvocationResult;
import io.berth.concurrent.TenantPool;
import io.berth.concurrent.Throttle;
import io.berth.control.AnyNode;
import io.berth.errors.Failure;
import io.berth.invoker.Invocation;
import io.berth.json.Json;
import io.berth.logs.LogNote;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Writes notes to the function's log, at most one a second for each function, and to the front
 * end's log, at most one a minute. Thread-safe.
 */
public final class LoggedNotes implements CallNotes {
    private static final int MAX_TEXT = 500;
    private static final int MAX_WAITING = 64;

    private final AnyNode nodes;
    private final Consumer<String> log;
    private final Throttle toFunction = new Throttle(TimeUnit.SECONDS.toNanos(1), System::nanoTime);
    private final Throttle toFrontEnd = new Throttle(TimeUnit.MINUTES.toNanos(1), System::nanoTime);
    private final TenantPool senders = new TenantPool("berth-front-notes", 2, MAX_WAITING);

    public LoggedNotes(final AnyNode nodes, final Consumer<String> log) {
        this.nodes = nodes;
        this.log = log;
    }

    @Override
    public void add(final Invocation call, final InvocationResult result, final String text) {
        if (!toFunction.admits(call.target())) {
            return;
        }
        final LogNote note =
                new LogNote(
                        call.function().tenant(),
                        result == null || result.version() == 0
                                ? call.function().inCluster()
                                : call.function().name() + ':' + result.version(),
                        result == null ? 0 : result.workerId(),
                        result == null ? 0 : result.invocationId(),
                        call.options().attributes().requestId(),
                        // The text may quote the function, which must not forge a line.
                        text.substring(0, Math.min(text.length(), MAX_TEXT))
                                .replaceAll("[^ -~]", "?"));
        if (toFrontEnd.admits(call.target())) {
            log.accept(call.target() + ", request " + note.requestId() + ": " + note.text());
        }
        try {
            senders.of(note.tenant()).execute(() -> send(note));
        } catch (final Failure ignored) {
            // Too many notes are waiting for the nodes; the front end's log has to do.
        }
    }

    private void send(final LogNote note) {
        try {
            nodes.ask(LogNote.PATH, Json.bytes(note), 2 * LogNote.LIMIT_MS);
        } catch (final IOException ignored) {
            // The nodes are unreachable; the front end's log has to do.
        }
    }
}
