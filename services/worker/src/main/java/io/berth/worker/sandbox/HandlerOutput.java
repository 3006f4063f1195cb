package io.berth.worker.sandbox;

import io.berth.worker.logs.FunctionLogs;
import io.berth.worker.logs.SandboxLog;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/** Routes printed output to the log of the in-process function that owns the current thread. */
public final class HandlerOutput extends OutputStream {
    /** The log for threads that belong to no function: virtual threads and shared pools. */
    private final SandboxLog shared;

    private HandlerOutput(final FunctionLogs logs) {
        shared = logs.open("shared-threads", 0);
    }

    /** Returns the stream to pass to {@link System#setOut} and {@link System#setErr}. */
    public static PrintStream stream(final FunctionLogs logs) {
        return new PrintStream(new HandlerOutput(logs), true, StandardCharsets.UTF_8) {
            @Override
            public void close() {
                flush(); // the stream is shared, so no function may close it
            }
        };
    }

    @Override
    public void write(final int oneByte) {
        write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(final byte[] bytes, final int offset, final int count) {
        final FunctionThreads owner = FunctionThreads.of(Thread.currentThread());
        final SandboxLog log = owner == null || owner.output() == null ? shared : owner.output();
        log.write(bytes, offset, count);
    }
}
