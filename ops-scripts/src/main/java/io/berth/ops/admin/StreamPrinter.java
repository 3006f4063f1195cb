package io.berth.ops.admin;

import java.io.PrintStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.DirectBuffer;

/** Prints a streamed result on a separate thread, so a full pipe cannot block the client. */
final class StreamPrinter {
    private final PrintStream out;
    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final AtomicInteger unread = new AtomicInteger();
    private volatile boolean isBroken;
    private long bytes;

    StreamPrinter(final PrintStream out) {
        this.out = out;
    }

    void print(final DirectBuffer buffer, final int offset, final int length, final Runnable then) {
        final byte[] part = new byte[length];
        buffer.getBytes(offset, part);
        bytes += length;
        unread.addAndGet(length);
        thread.execute(
                () -> {
                    out.writeBytes(part);
                    isBroken = out.checkError(); // also flushes
                    unread.addAndGet(-length);
                    then.run();
                });
    }

    int unread() {
        return unread.get();
    }

    long bytes() {
        return bytes;
    }

    /** Returns whether a write has failed, for example because the reader closed the pipe. */
    boolean isBroken() {
        return isBroken;
    }

    /** Waits until all parts are printed. */
    void finish() {
        CompletableFuture.runAsync(thread::shutdown, thread).join();
    }
}
