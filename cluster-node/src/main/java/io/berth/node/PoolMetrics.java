package io.berth.node;

import io.berth.metrics.Samples;
import io.berth.placement.view.PoolStatus;
import java.util.stream.Stream;

/** Converts the queue of a pool to metrics, which only the leader reports. */
final class PoolMetrics {
    private PoolMetrics() {}

    static void add(final Samples samples, final PoolStatus pool) {
        samples.add(
                "berth_pool_stranded_slots",
                "Slots that silent front ends hold",
                pool.stranded(),
                labels(pool));
        for (final PoolStatus.Team team : pool.teams()) {
            final String[] labels = labels(pool, "team", team.settings().name());
            samples.add(
                    "berth_team_held_slots",
                    "Slots that front ends hold for a team",
                    team.held(),
                    labels);
            samples.add(
                    "berth_team_waiting_requests",
                    "Requests of a team that wait for a slot",
                    team.waiting(),
                    labels);
            if (team.settings().slots() > 0) {
                samples.add(
                        "berth_team_slots",
                        "Slots that a team may hold",
                        team.settings().slots(),
                        labels);
            }
        }
        for (final PoolStatus.Lane lane : pool.lanes()) {
            if (lane.waiting() > 0) {
                final String[] labels =
                        labels(
                                pool,
                                "team",
                                lane.team(),
                                "model",
                                lane.model(),
                                "cause",
                                lane.cause().name());
                samples.add(
                        "berth_pool_waiting_requests",
                        "Requests that wait for a server",
                        lane.waiting(),
                        labels);
                samples.add(
                        "berth_pool_longest_wait_seconds",
                        "Time for which the oldest of them has waited",
                        lane.longestMs() / 1e3,
                        labels);
            }
        }
    }

    private static String[] labels(final PoolStatus pool, final String... more) {
        return Stream.concat(
                        Stream.of("tenant", pool.tenant(), "function", pool.function()),
                        Stream.of(more))
                .toArray(String[]::new);
    }
}
