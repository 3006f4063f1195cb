package io.berth.events.member;

import io.berth.events.Counts;
import io.berth.events.MappingInfo;
import io.berth.events.QueueInfo;
import io.berth.events.StoreInfo;
import io.berth.events.state.TenantRow;
import io.berth.metrics.Samples;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The metrics that only the leader reports. */
record LeaderMetrics(StoreInfo store, long overdueMs, List<MappingInfo> mappings) {
    /** Adds them, or returns false if this member does not lead. */
    static boolean collect(final StoreService service, final Samples samples) {
        try {
            service.ask(leader -> CompletableFuture.completedFuture(of(leader))).addTo(samples);
            return true;
        } catch (final IOException notLeader) {
            return false;
        }
    }

    private static LeaderMetrics of(final Leadership leader) {
        final Stream<QueueInfo> queues = leader.view.allQueues(leader.nowMs());
        final long overdueMs =
                queues.mapToLong(one -> one.paused() ? 0 : one.overdueMs()).max().orElse(0);
        return new LeaderMetrics(
                leader.view.status(0),
                overdueMs,
                leader.view.mappings(TenantRow.ALL).stream()
                        .map(leader.pollers()::describe)
                        .toList());
    }

    private void addTo(final Samples samples) {
        final Counts counts = store.counts();
        samples.add(
                "berth_events_paused", "1 while the whole store is paused", store.paused() ? 1 : 0);
        samples.add(
                "berth_events_bytes",
                "What counts against the size limit of the store",
                store.bytes());
        samples.add(
                "berth_events_limit_bytes", "Size limit of the store", store.limits().storeBytes());
        samples.add("berth_events_accepted_total", "Events accepted", counts.accepted());
        samples.add(
                "berth_events_failed_total",
                "Events that failed and are not retried",
                counts.failures());
        samples.addEach(
                "berth_events_stored",
                "Events that the store remembers",
                "state",
                Map.of(
                        "waiting",
                        counts.waiting(),
                        "running",
                        counts.running(),
                        "done",
                        counts.done(),
                        "failed",
                        counts.failed(),
                        "cancelled",
                        counts.cancelled()));
        samples.add(
                "berth_events_overdue_seconds",
                "How long the oldest event that is not paused has been due",
                overdueMs / 1e3);
        samples.add("berth_events_mappings", "Event source mappings", mappings.size());
        samples.add(
                "berth_events_mapping_problems",
                "Event source mappings whose records do not get through",
                mappings.stream().filter(info -> !info.problem().isEmpty()).count());
    }
}
