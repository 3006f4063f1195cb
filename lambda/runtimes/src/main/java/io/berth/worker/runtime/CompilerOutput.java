package io.berth.worker.runtime;

import io.berth.isolation.Guest;
import io.berth.isolation.GuestSpec;
import io.berth.isolation.Launcher;
import io.berth.packaging.CodeCache;
import io.netty.channel.Channel;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * What a compiler in a sandbox prints, within limits of time and size. The stream ends only if the
 * compiler succeeds, and otherwise throws. Closing it kills the compiler. For one thread.
 */
final class CompilerOutput extends InputStream {
    private static final long MAX_BYTES = 250L << 20;
    private static final long TIME_LIMIT_S = 120;
    private static final long MIN_POLL_NS = TimeUnit.MICROSECONDS.toNanos(100);
    private static final long MAX_POLL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Guest compiler;
    private final int memoryMb;
    private final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIME_LIMIT_S);
    private long totalBytes;

    /** Starts the compiler, which gets no Runtime API. */
    CompilerOutput(final Launcher launcher, final GuestSpec spec) throws IOException {
        compiler = launcher.launch(spec, Channel::close);
        memoryMb = spec.memoryMb();
    }

    /** Returns the output of a compiler that starts when the content is written. */
    static CodeCache.Content of(final Launcher launcher, final GuestSpec spec) {
        return file -> {
            try (InputStream output = new CompilerOutput(launcher, spec)) {
                output.transferTo(file);
            }
        };
    }

    @Override
    public int read() throws IOException {
        final byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(final byte[] bytes, final int offset, final int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (!hasOutput()) {
            final int status = compiler.end().join().number();
            if (status != 0) {
                throw new IOException(
                        "the compiler failed, was killed, or needs more than " + memoryMb + " MB");
            }
            return -1;
        }
        final int count = compiler.output().read(bytes, offset, length);
        totalBytes += count;
        if (totalBytes > MAX_BYTES) {
            throw new IOException("the compiled code exceeds " + (MAX_BYTES >> 20) + " MB");
        }
        return count;
    }

    /** Waits for output or the compiler's end. A blocking read would have no time limit. */
    private boolean hasOutput() throws IOException {
        for (long pollNs = MIN_POLL_NS;
                System.nanoTime() - deadlineNs < 0;
                pollNs = Math.min(2 * pollNs, MAX_POLL_NS)) {
            final boolean hasEnded = compiler.end().isDone();
            if (compiler.output().available() > 0) {
                return true;
            }
            if (hasEnded) {
                return false;
            }
            LockSupport.parkNanos(pollNs);
        }
        throw new IOException("the compiler needs more than " + TIME_LIMIT_S + " s");
    }

    @Override
    public void close() {
        compiler.kill();
        compiler.end().join();
    }
}
