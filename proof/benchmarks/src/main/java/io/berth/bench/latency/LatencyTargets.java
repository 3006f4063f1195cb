package io.berth.bench.latency;

import io.berth.bench.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The targets for ratios between subjects. The median over the rounds must meet each target. */
public final class LatencyTargets {
    private static final String DECISION = "decision";
    private static final String ECHO = "echo";
    private static final String INVOKE = "invoke";
    private static final String UDP = "udp";
    private static final double MAX_P50 = 1.10;
    private static final double MAX_P99 = 1.25;
    private static final double LEAST_THROUGHPUT = 0.8;
    private static final double UDP_SHARE = 1.5;
    private static final double LEAST_THROUGHPUT_OF_BOOKED = 0.5;
    private static final double LEAST_THROUGHPUT_OF_INVOKE = 0.5;
    private static final double MAX_P99_OF_BOOKED = 2.5;

    /** The subject without replication. It has no target, because its durability is lower. */
    private static final String UNREPLICATED = "unreplicated";

    private static final double MAX_P50_OF_PEER = 0.4;
    private static final double MAX_P50_OF_SYNCED_PEER = 0.6;
    private static final double LEAST_THROUGHPUT_OF_PEER = 3;
    private static final double LEAST_THROUGHPUT_OF_SYNCED_PEER = 1.2;

    private LatencyTargets() {}

    /** Returns the targets that the report has data for, at the run's file sync level. */
    public static List<Target> of(final LatencyReport report, final int fileSyncLevel) {
        final List<Target> targets = new ArrayList<>();
        for (final ModeRatio ratio : report.ratios()) {
            if (ratio.of().equals(DECISION) && ratio.to().equals(ECHO)) {
                targets.add(most("p50", ratio, ratio.p50(), MAX_P50));
                targets.add(most("p99", ratio, ratio.p99(), MAX_P99));
                if (ratio.load().mode() == Load.Mode.WINDOW) {
                    targets.add(leastThroughput(ratio, LEAST_THROUGHPUT));
                }
            } else if (ratio.of().equals(INVOKE) && ratio.load().mode() == Load.Mode.WINDOW) {
                targets.add(leastThroughput(ratio, LEAST_THROUGHPUT_OF_INVOKE));
            } else if (ratio.to().equals(UDP)) {
                bookedTarget(report, ratio).ifPresent(targets::add);
            } else if (ratio.of().equals(DECISION) && !ratio.to().equals(UNREPLICATED)) {
                targets.add(peerTarget(ratio, fileSyncLevel > 0));
            }
        }
        for (final ModeResults invoke : report.of(INVOKE)) {
            invokeTarget(report, invoke).ifPresent(targets::add);
        }
        return targets;
    }

    /** Compares a booked call, which needs no placement decision, with a UDP round trip. */
    private static Optional<Target> bookedTarget(
            final LatencyReport report, final ModeRatio ratio) {
        return switch (ratio.load().mode()) {
            case CLOSED -> Optional.of(most("p50", ratio, ratio.p50(), UDP_SHARE));
            case WINDOW -> Optional.of(leastThroughput(ratio, LEAST_THROUGHPUT_OF_BOOKED));
            case OPEN ->
                    hasLowestRate(report, ratio)
                            ? Optional.of(most("p99", ratio, ratio.p99(), MAX_P99_OF_BOOKED))
                            : Optional.empty();
        };
    }

    /** Higher rates may exceed the capacity for booked calls, so they have no latency target. */
    private static boolean hasLowestRate(final LatencyReport report, final ModeRatio ratio) {
        return report.ratios().stream()
                .mapToLong(other -> other.load().ratePerS())
                .noneMatch(rate -> rate > 0 && rate < ratio.load().ratePerS());
    }

    /** Returns the target against one competing system; meeting all implies beating the best. */
    private static Target peerTarget(final ModeRatio ratio, final boolean isSynced) {
        return ratio.load().mode() == Load.Mode.WINDOW
                ? leastThroughput(
                        ratio,
                        isSynced ? LEAST_THROUGHPUT_OF_SYNCED_PEER : LEAST_THROUGHPUT_OF_PEER)
                : most(
                        "p50",
                        ratio,
                        ratio.p50(),
                        isSynced ? MAX_P50_OF_SYNCED_PEER : MAX_P50_OF_PEER);
    }

    private static Target most(
            final String what, final ModeRatio ratio, final PairedRatio value, final double most) {
        return value.atMost(most, name(ratio.of(), ratio.to(), ratio.load(), what));
    }

    private static Target leastThroughput(final ModeRatio ratio, final double least) {
        return ratio.throughput()
                .atLeast(least, name(ratio.of(), ratio.to(), ratio.load(), "operations a second"));
    }

    /** Compares an invocation with the sum of a decision and 1.5 UDP round trips. */
    private static Optional<Target> invokeTarget(
            final LatencyReport report, final ModeResults invoke) {
        final Optional<ModeResults> decision = report.find(DECISION, invoke.load());
        final Optional<ModeResults> udp = report.find(UDP, invoke.load());
        if (decision.isEmpty() || udp.isEmpty()) {
            return Optional.empty();
        }
        final double[] sum = decision.get().p50s();
        final double[] ways = udp.get().p50s();
        for (int i = 0; i < sum.length; i++) {
            sum[i] += UDP_SHARE * ways[i];
        }
        final PairedRatio value = PairedRatio.of(invoke.p50s(), sum);
        return Optional.of(
                value.atMost(1, name(INVOKE, "decision + 1.5 udp", invoke.load(), "p50")));
    }

    private static String name(
            final String of, final String to, final Load load, final String what) {
        return String.format(
                "%s / %s, %s%s, %s",
                of,
                to,
                load.mode().label(),
                load.ratePerS() == 0 ? "" : " " + load.ratePerS() + "/s",
                what);
    }
}
