package io.berth.isolation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.Channel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What a launcher adds to a cold start. Not part of the build: docs/lambda/operate/isolation.md has
 * the command.
 */
class LaunchBenchmark {
    private static final int ROUNDS = Integer.getInteger("berth.starts", 60);

    /** Long enough for the next sandbox to be prepared. */
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(60);

    @LauncherContractTest.EachKind
    void measure(final LauncherKind kind, @TempDir final Path directory) throws IOException {
        try (Scripts scripts = Scripts.of(kind, directory)) {
            final long[] bare = new long[ROUNDS];
            final long[] launched = new long[ROUNDS];
            for (int round = 0; round < ROUNDS; round++) {
                LockSupport.parkNanos(PAUSE_NS);
                final long begin = System.nanoTime();
                new ProcessBuilder("bash", "-c", "echo").start().getInputStream().read();
                final long between = System.nanoTime();
                final Guest guest = scripts.start("echo");
                assertEquals('\n', guest.output().read());
                launched[round] = System.nanoTime() - between;
                bare[round] = between - begin;
                Scripts.endOf(guest);
            }
            System.out.printf(
                    "%s: first byte after %.1f ms, of a bare process after %.1f ms (medians)%n",
                    kind, medianMs(launched), medianMs(bare));
        }
    }

    @Test
    void measureSpares(@TempDir final Path directory) throws IOException {
        try (Scripts scripts = Scripts.of(LauncherKind.BUBBLEWRAP, directory)) {
            final GuestSpec spec = scripts.spec("", Map.of());
            final long[] assigned = new long[ROUNDS];
            final long[] answered = new long[ROUNDS];
            for (int round = 0; round < ROUNDS; round++) {
                final Scripts.Waiting waiting = scripts.spareFor(spec);
                LockSupport.parkNanos(PAUSE_NS);
                final long begin = System.nanoTime();
                waiting.spare().assign(spec, Channel::close);
                assigned[round] = System.nanoTime() - begin;
                final Guest guest = waiting.tell("echo");
                assertEquals('\n', guest.output().read());
                answered[round] = System.nanoTime() - begin;
                Scripts.endOf(guest);
            }
            System.out.printf(
                    "spare: assigned after %.1f ms, first byte after %.1f ms (medians)%n",
                    medianMs(assigned), medianMs(answered));
        }
    }

    private static double medianMs(final long[] times) {
        Arrays.sort(times);
        return times[times.length / 2] / 1e6;
    }
}
