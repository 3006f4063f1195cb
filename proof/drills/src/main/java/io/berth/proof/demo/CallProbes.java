package io.berth.proof.demo;

import io.berth.client.FunctionSettings;
import io.berth.proof.harness.Harness;
import io.berth.proof.load.BackgroundLoad;
import io.berth.proof.load.CallLog;
import io.berth.proof.load.LoadCall;
import io.berth.proof.load.LoadTarget;
import io.berth.proof.load.OpenEndedRate;
import io.berth.schemas.protocol.BookingMode;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Calls two empty functions beside the replay: one that may be booked, and one whose every call
 * goes through the Raft log. A bare round trip is measured at the same pace.
 */
final class CallProbes implements AutoCloseable {
    static final int PER_SECOND = 100;

    private static final String TENANT = "probe";
    private static final List<String> FUNCTIONS = List.of("booked", "logged");
    private static final Duration DEADLINE = Duration.ofSeconds(30);
    private static final Duration LEAST_CALM = Duration.ofSeconds(3);

    private final CallLog calls = new CallLog();
    private final BackgroundLoad load;
    private final RoundTripProbe roundTrips;
    private volatile boolean isCalm;
    private long calmFromNs;

    CallProbes(final Harness harness) {
        for (final String name : FUNCTIONS) {
            harness.createFunction(
                    Harness.synthetic(
                            TENANT, name, DEADLINE, FunctionSettings.NONE_RESERVED, 1_000));
        }
        harness.operator().setBookings(TENANT, FUNCTIONS.get(1), BookingMode.OFF);
        final LoadTarget client = new FromSending(harness.connect(DEADLINE, TENANT, FUNCTIONS));
        load =
                new BackgroundLoad(
                        OpenEndedRate.steady(2 * PER_SECOND, 2, 0), client, DEADLINE, calls);
        roundTrips = new RoundTripProbe(1_000 / PER_SECOND, () -> isCalm);
    }

    /** Starts the period whose latencies are reported. It lasts until {@link #finish}. */
    void beginCalm() {
        calmFromNs = System.nanoTime();
        isCalm = true;
    }

    boolean hasSamples() {
        return System.nanoTime() - calmFromNs >= LEAST_CALM.toNanos();
    }

    /** Stops the probes. {@code killNs} is the time of the leader's death, or null if it lived. */
    ProbeReport finish(final Long killNs) {
        isCalm = false;
        final int open = load.stop();
        return ProbeReport.of(
                calls.where(call -> call.index() % 2 == 0),
                calls.where(call -> call.index() % 2 == 1),
                open,
                roundTrips.finish(),
                calmFromNs,
                killNs);
    }

    @Override
    public void close() {
        roundTrips.close();
        load.close();
    }

    /**
     * Counts from the send, as the round trip does. No call waits for another, so no delay is
     * omitted.
     */
    private record FromSending(LoadTarget client) implements LoadTarget {
        @Override
        public void invoke(
                final int index,
                final int functionIndex,
                final long runNs,
                final long intendedStartNs) {
            client.invoke(index, functionIndex, runNs, System.nanoTime());
        }

        @Override
        public int poll() {
            return client.poll();
        }

        @Override
        public void idle(final int work, final long longestNs) {
            // A wait of less than a millisecond would spin, and take a core from the cluster.
            client.idle(work, Math.max(longestNs, 1_500_000));
        }

        @Override
        public void listener(final Consumer<LoadCall> listener) {
            client.listener(listener);
        }

        @Override
        public void close() {
            client.close();
        }
    }
}
