package io.berth.registry.rotation;

import io.berth.control.RotationReport;
import io.berth.registry.access.FrontEndState;
import io.berth.registry.rotation.RotationMessages.Heard;
import io.berth.schemas.protocol.KeyRole;
import io.berth.wire.Grant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The latest reports of the workers and front ends that have chosen this node. Thread-safe. */
final class ServiceReports {
    private static final long KEPT_NS = TimeUnit.MINUTES.toNanos(10);
    private static final int MAX_NAMES = 8_192;
    private static final int MAX_PER_NAME = 8;

    private final Map<String, Map<Long, Entry>> byName = new HashMap<>();

    private record Entry(String key, long heardNs, RotationReport report) {}

    /** {@code grant} is null if the cluster requires no keys and does not know this one. */
    synchronized void add(final Grant grant, final RotationReport report) {
        final boolean statesName = grant == null || grant.mayDoEverything();
        if (!statesName && grant.role() != KeyRole.WORKER && !grant.isFrontEnd()) {
            return;
        }
        final String name =
                statesName && !report.name().isEmpty()
                        ? report.name()
                        : grant == null ? FrontEndState.WITHOUT_KEY : grant.name();
        if (byName.size() < MAX_NAMES || byName.containsKey(name)) {
            final Map<Long, Entry> runs =
                    byName.computeIfAbsent(name, any -> new LinkedHashMap<>());
            runs.remove(report.run());
            runs.put(
                    report.run(),
                    new Entry(
                            grant == null ? "" : grant.key().toString(),
                            System.nanoTime(),
                            report));
            if (runs.size() > MAX_PER_NAME) {
                runs.remove(runs.keySet().iterator().next());
            }
        }
    }

    synchronized List<Heard> all() {
        final long nowNs = System.nanoTime();
        byName.values()
                .forEach(runs -> runs.values().removeIf(entry -> nowNs - entry.heardNs > KEPT_NS));
        byName.values().removeIf(Map::isEmpty);
        final List<Heard> all = new ArrayList<>();
        byName.forEach(
                (name, runs) ->
                        runs.values()
                                .forEach(
                                        entry ->
                                                all.add(
                                                        new Heard(
                                                                name,
                                                                entry.key,
                                                                TimeUnit.NANOSECONDS.toMillis(
                                                                        nowNs - entry.heardNs),
                                                                entry.report))));
        return all;
    }
}
