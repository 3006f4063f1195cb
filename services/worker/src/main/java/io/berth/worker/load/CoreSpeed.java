package io.berth.worker.load;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.zip.Deflater;

/**
 * Measures how fast one core is by compressing a fixed buffer. That is native code, so the result
 * does not depend on the JIT compiler.
 *
 * <p>A busy hyper-thread on the same core can halve the speed for many seconds, even in CPU time.
 * So the measurements are spread over time, and only the best ones ever count. Otherwise identical
 * workers would differ by how busy they have been.
 */
final class CoreSpeed {
    static final int MAX = 65_535;

    /** The speed counts as unknown until this many measurements have been taken. */
    static final int MIN_MEASUREMENTS = 16;

    /** The number of measurements taken in consecutive rounds after startup. */
    static final int FIRST_MEASUREMENTS = 40;

    static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);

    /** The duration of the benchmark on a core of speed 1,000. */
    static final long REFERENCE_NS = 540_000;

    private static final int BYTES = 16 << 10;
    private static final int TRIES = 2;

    private final LongSupplier workNs;
    private long measurements;
    private long measuredNs;
    private long bestNs = Long.MAX_VALUE;

    /** The time that determines the speed. The best one may stem from a jump of the CPU clock. */
    private long secondBestNs = Long.MAX_VALUE;

    /**
     * @param workNs runs the benchmark and returns its CPU time, or 0 if unknown.
     */
    CoreSpeed(final LongSupplier workNs) {
        this.workNs = workNs;
    }

    /** Returns the core's speed, or 0 while it is unknown. */
    int value() {
        return measurements < MIN_MEASUREMENTS || secondBestNs == Long.MAX_VALUE
                ? 0
                : (int) Math.max(1, Math.min(MAX, 1_000 * REFERENCE_NS / secondBestNs));
    }

    /**
     * Takes another measurement if one is due. An idle worker needs them too, because the balancer
     * avoids a worker that seemed slow at its start.
     */
    void update(final long nowNs) {
        if (measurements < FIRST_MEASUREMENTS || nowNs - measuredNs >= INTERVAL_NS) {
            measurements++;
            measuredNs = nowNs;
            for (int i = 0; i < TRIES; i++) {
                final long tookNs = workNs.getAsLong();
                if (tookNs > 0) {
                    secondBestNs = Math.min(secondBestNs, Math.max(bestNs, tookNs));
                    bestNs = Math.min(bestNs, tookNs);
                }
            }
        }
    }

    /** The benchmark, which compresses a fixed buffer. */
    static final class Compression implements LongSupplier {
        private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        private final byte[] input = new byte[BYTES];
        private final byte[] output = new byte[BYTES];

        Compression() {
            final Random random = new Random(1);
            for (int i = 0; i < input.length; i++) {
                input[i] = (byte) random.nextInt(16);
            }
        }

        @Override
        public long getAsLong() {
            if (!threads.isCurrentThreadCpuTimeSupported()) {
                return 0;
            }
            final Deflater deflater = new Deflater();
            try {
                deflater.setInput(input);
                deflater.finish();
                final long beforeNs = threads.getCurrentThreadCpuTime();
                deflater.deflate(output);
                return threads.getCurrentThreadCpuTime() - beforeNs;
            } finally {
                deflater.end();
            }
        }
    }
}
