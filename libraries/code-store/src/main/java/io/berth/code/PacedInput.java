package io.berth.code;

import io.berth.storage.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Makes its reader pause often, so that calls do not wait for whole time slices behind the hashing
 * and unpacking of an image. The pauses grow while they end late, which shows that CPUs are short.
 *
 * <p>A lower priority would not do: it has no effect between control groups, and a starved thread
 * would delay the safepoints of its JVM.
 */
public final class PacedInput extends BulkInput {
    /** Hashing or decompressing this much takes less than the time between two pauses. */
    public static final int STEP_BYTES = 16 << 10;

    static final long WORK_NS = 400_000;
    static final long SHORTEST_PAUSE_NS = 20_000;
    static final long LONGEST_PAUSE_NS = 2_000_000;

    /** An idle host wakes a thread within this time. */
    private static final long LATE_NS = 250_000;

    private static final int RECOVERY_STEPS = 16;

    private final InputStream in;
    private final LongSupplier clockNs;
    private final LongConsumer sleep;
    private long pauseNs = SHORTEST_PAUSE_NS;
    private long resumedNs;

    public PacedInput(final InputStream in) {
        this(in, System::nanoTime, LockSupport::parkNanos);
    }

    PacedInput(final InputStream in, final LongSupplier clockNs, final LongConsumer sleep) {
        this.in = in;
        this.clockNs = clockNs;
        this.sleep = sleep;
        resumedNs = clockNs.getAsLong();
    }

    /**
     * Paces content from a file of this length only if that is a whole part of a layer. Other files
     * are small or are zips, for which a cold start may be waiting.
     */
    static InputStream ifPart(final long fileBytes, final InputStream content) {
        return fileBytes == CodeStore.PART_BYTES ? new PacedInput(content) : content;
    }

    /** Copies a file of the code store, and returns its digest. */
    static String copy(final Path file, final OutputStream out) throws IOException {
        try (InputStream in = ifPart(Files.size(file), Files.newInputStream(file))) {
            return Sha256.copy(in, out, Long.MAX_VALUE);
        }
    }

    /** Returns the digest of a file of the code store. */
    static String digestOf(final Path file) throws IOException {
        return copy(file, OutputStream.nullOutputStream());
    }

    @Override
    public int read(final byte[] buffer, final int offset, final int length) throws IOException {
        final long nowNs = clockNs.getAsLong();
        if (nowNs - resumedNs >= WORK_NS) {
            sleep.accept(pauseNs);
            resumedNs = clockNs.getAsLong();
            pauseNs =
                    resumedNs - nowNs - pauseNs > LATE_NS
                            ? Math.min(LONGEST_PAUSE_NS, 2 * pauseNs + LATE_NS)
                            : Math.max(SHORTEST_PAUSE_NS, pauseNs - pauseNs / RECOVERY_STEPS);
        }
        return in.read(buffer, offset, Math.min(length, STEP_BYTES));
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
