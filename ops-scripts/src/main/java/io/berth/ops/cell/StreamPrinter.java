package io.berth.ops.cell;

import java.io.PrintStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.DirectBuffer;

/** Prints a streamed result on a thread of its own: a full pipe must not stop the client's. */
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
                    isBroken = out.checkError(); // which flushes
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

    /** Whether nobody takes the output any more. */
    boolean isBroken() {
        return isBroken;
    }

    /** Waits until all is printed. */
    void finish() {
        CompletableFuture.runAsync(thread::shutdown, thread).join();
    }
}
