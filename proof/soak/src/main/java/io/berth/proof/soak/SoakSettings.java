package io.berth.proof.soak;

import io.berth.proof.failover.FailoverSettings;
import io.berth.proof.load.EchoScript;
import io.berth.wire.Drafts;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * The settings of a soak test.
 *
 * @param schedule all calls, starting with the warm-up.
 * @param ratePerSecond the call rate after any ramp.
 * @param length the measured time, after the warm-up.
 * @param startUp how long a sandbox takes to start.
 * @param payloadBytes the payload size: 8 for only the run time, or more to have it echoed.
 * @param seed the seed for the choice of functions and for the failovers.
 * @param history the directory in which calls are recorded and checked, or null for no history.
 * @param intervalLog the file for each interval's latencies, or null for no file.
 * @param script the function to call over HTTP, or null for synthetic functions and the client.
 * @param own the deployed function to call, or null if the test creates its functions.
 * @param slow the latency above which a call is explained, or null for the p99.
 */
public record SoakSettings(
        SoakSchedule schedule,
        double ratePerSecond,
        Duration warmUp,
        Duration length,
        int tenants,
        Duration startUp,
        Duration keepAlive,
        Duration deadline,
        int payloadBytes,
        long seed,
        Path history,
        Path intervalLog,
        EchoScript script,
        Maintenance maintenance,
        OwnFunction own,
        List<Threshold> thresholds,
        Duration slow) {
    private static final Duration LONG = Duration.ofHours(1);
    private static final Duration MAX_BETWEEN_LOOKS = Duration.ofSeconds(30);
    private static final Duration LEAST_BETWEEN_LOOKS = Duration.ofMillis(500);
    private static final Duration LEAST_WHILE_SETTLING = Duration.ofSeconds(5);
    private static final int LOOKS = 400;

    /**
     * The failovers, snapshots and resource checks of a local cluster during a soak test.
     *
     * @param strikeEvery the time between failovers, or zero for none.
     * @param strike the settings of each failover, or null without failovers.
     * @param snapshotEvery the time between snapshots, each followed by a purge, or zero for none.
     * @param noCollections whether a garbage collection in a node fails the test.
     * @param settle how long a process may warm up before its resource growth counts.
     */
    public record Maintenance(
            Duration strikeEvery,
            FailoverSettings strike,
            Duration snapshotEvery,
            boolean noCollections,
            Duration settle,
            Duration deployEvery,
            Duration stallEvery) {
        /** No failovers and no snapshots; only resource growth is checked. */
        public static final Maintenance NONE =
                new Maintenance(
                        Duration.ZERO,
                        null,
                        Duration.ZERO,
                        false,
                        Duration.ofSeconds(30),
                        Duration.ZERO,
                        Duration.ZERO);

        /** Returns whether failovers are injected. */
        public boolean strikes() {
            return !strikeEvery.isZero();
        }

        /** Whether snapshots are taken and the log is purged. */
        public boolean snapshots() {
            return !snapshotEvery.isZero();
        }
    }

    public static SoakSettings of(final Consumer<Draft> values) {
        return Drafts.filled(SoakSettings.class, new Draft(), values);
    }

    /** Returns whether the calls go through a front end. */
    public boolean isOverHttp() {
        return script != null || own != null && own.url() != null;
    }

    int warmUpCalls() {
        return schedule.shape().callsBefore(warmUp);
    }

    int measuredCalls() {
        return schedule.size() - warmUpCalls();
    }

    /** Returns the length of the intervals in the plots and in the interval log. */
    Duration interval() {
        return Duration.ofSeconds(length.compareTo(LONG) <= 0 ? 1 : 10);
    }

    /**
     * Returns the time until the next sample of the processes' resource use. Samples within
     * --settle are not judged, and would take CPU from a cluster that is still catching up.
     */
    Duration lookInterval(final Duration elapsed) {
        final boolean isSettling =
                elapsed.plus(LEAST_WHILE_SETTLING).compareTo(maintenance.settle()) < 0;
        final Duration least = isSettling ? LEAST_WHILE_SETTLING : LEAST_BETWEEN_LOOKS;
        final Duration even = length.dividedBy(LOOKS);
        return even.compareTo(MAX_BETWEEN_LOOKS) > 0
                ? MAX_BETWEEN_LOOKS
                : even.compareTo(least) < 0 ? least : even;
    }

    /** A mutable builder for the settings. */
    public static final class Draft {
        public SoakSchedule schedule;
        public double ratePerSecond;
        public Duration warmUp;
        public Duration length;
        public int tenants;
        public Duration startUp;
        public Duration keepAlive;
        public Duration deadline;
        public int payloadBytes;
        public long seed;
        public Path history;
        public Path intervalLog;
        public EchoScript script;
        public Maintenance maintenance;
        public OwnFunction own;
        public List<Threshold> thresholds = List.of();
        public Duration slow;
    }

    /** Returns the rate for a report, without a fraction if it has none. */
    BigDecimal rate() {
        return new BigDecimal(
                BigDecimal.valueOf(ratePerSecond).stripTrailingZeros().toPlainString());
    }
}
