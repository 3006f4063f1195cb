package io.berth.worker.logs;

import io.berth.control.ControlJson;
import io.berth.logs.LogNote;
import io.berth.worker.control.WorkerRoute;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** Adds a front end's {@link LogNote} to a function's log. */
public final class NotesRoute implements WorkerRoute {
    private final FunctionLogs logs;

    private record Call(long placedId, String requestId, boolean wantsTail) implements LoggedCall {}

    public NotesRoute(final FunctionLogs logs) {
        this.logs = logs;
    }

    @Override
    public CompletableFuture<byte[]> answer(final byte[] question) {
        try {
            final LogNote.ToWorker note = ControlJson.read(question, LogNote.ToWorker.class);
            try (SandboxLog log = logs.open(note.function(), note.functionId())) {
                log.note(
                        new Call(note.invocationId(), note.requestId(), false),
                        "berth: " + note.text());
            }
            return CompletableFuture.completedFuture(new byte[0]);
        } catch (final IOException malformed) {
            return CompletableFuture.failedFuture(malformed);
        }
    }
}
