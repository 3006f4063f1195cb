package io.berth.events.member;

import io.berth.concurrent.BackgroundThread;
import io.berth.control.ControlChannel;
import io.berth.control.ControlRequest;
import io.berth.control.Fields;
import io.berth.node.member.NodeConfiguration;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.agrona.concurrent.NanoClock;

/**
 * The wall clock for schedules, which is never far ahead of the clocks of all other members. A
 * leader whose clock has jumped forward would otherwise make every schedule skip the times until
 * then. It never blocks. Thread-safe.
 */
final class AgreedClock {
    static final String PATH = "/clock";

    private static final long TOLERANCE_MS = 2_000;
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long RENEW_NS = TimeUnit.MINUTES.toNanos(1);

    private final List<LongSupplier> others;
    private final LongSupplier ownMs;
    private final NanoClock clock;
    private final Executor thread;
    private final Consumer<String> log;
    private boolean isAsking;
    private long askedNs;
    private boolean isKnown;
    private long theirMs;
    private long theirNs;
    private String told = "";

    /** Each of {@code others} returns a member's time, or 0 if that member does not respond. */
    AgreedClock(
            final List<LongSupplier> others,
            final LongSupplier ownMs,
            final NanoClock clock,
            final Executor thread,
            final Consumer<String> log) {
        this.others = others;
        this.ownMs = ownMs;
        this.clock = clock;
        this.thread = thread;
        this.log = log;
        askedNs = clock.nanoTime() - RETRY_NS;
    }

    static AgreedClock of(final NodeConfiguration member, final Consumer<String> log) {
        return new AgreedClock(
                member.otherNodes(() -> null).stream()
                        .map(other -> (LongSupplier) () -> timeOf(other))
                        .toList(),
                System::currentTimeMillis,
                System::nanoTime,
                BackgroundThread.onDemand("berth-events-clock"),
                log);
    }

    static void serve(final ControlRequest request) throws IOException {
        request.answer(new Fields().with("ms", System.currentTimeMillis()));
    }

    private static long timeOf(final ControlChannel other) {
        try {
            return other.ask(PATH, null, 1_000).number("ms");
        } catch (final IOException silent) {
            return 0;
        }
    }

    /**
     * Returns whether {@link #wallMs} has been compared with another member's clock, if there is
     * one.
     */
    synchronized boolean isKnown() {
        return isKnown || others.isEmpty();
    }

    /** Returns the time in milliseconds since 1970. */
    synchronized long wallMs() {
        final long nowMs = ownMs.getAsLong();
        final long nowNs = clock.nanoTime();
        if (!others.isEmpty()
                && !isAsking
                && nowNs - askedNs >= (isKnown && nowMs <= boundMs() ? RENEW_NS : RETRY_NS)) {
            isAsking = true;
            thread.execute(
                    () ->
                            onTime(
                                    others.stream()
                                            .map(
                                                    other ->
                                                            new long[] {
                                                                other.getAsLong(), clock.nanoTime()
                                                            })
                                            .max(Comparator.comparingLong(sample -> sample[0]))
                                            .orElseThrow()));
        }
        return isKnown ? Math.min(nowMs, boundMs()) : nowMs;
    }

    private long boundMs() {
        return theirMs + TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - theirNs) + TOLERANCE_MS;
    }

    /** The sample holds the other's time and this member's monotonic time of the response. */
    private synchronized void onTime(final long[] sample) {
        isAsking = false;
        askedNs = clock.nanoTime();
        if (sample[0] > 0) {
            isKnown = true;
            theirMs = sample[0];
            theirNs = sample[1];
        }
        final String problem;
        if (!isKnown) {
            problem =
                    "no other member tells its time, so schedules wait: open the TCP port of the members' ingress between them";
        } else {
            problem =
                    ownMs.getAsLong() > boundMs()
                            ? "this member's clock is ahead of the others', so schedules follow theirs: correct it"
                            : "";
        }
        if (!problem.isEmpty() && !problem.equals(told)) {
            log.accept("warning: " + problem);
        }
        told = problem;
    }
}
