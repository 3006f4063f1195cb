package io.berth.registry.rotation;

import io.berth.client.AdminClient;
import io.berth.control.ControlChannel;
import io.berth.control.ControlJson;
import io.berth.control.front.FrontEndPoll;
import io.berth.registry.access.AccessClient;
import io.berth.registry.access.FrontEndState;
import io.berth.registry.rotation.RotationMessages.Heard;
import io.berth.schemas.protocol.WorkerState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Follows the workers and front ends through a rotation of the CA, by their reports to the nodes.
 */
final class RotatingServices {
    /** A process that has not reported for this long has ended, or has finished the rotation. */
    private static final long FRESH_MS = 5_000;

    private final RotationContext context;
    private final RotatingNodes nodes;

    /** How many processes of each name run. */
    private final Map<String, Integer> expected = new TreeMap<>();

    /** The names of the keys that several front ends have used. */
    private final Set<String> shared = new HashSet<>();

    private final Set<String> skipped = new TreeSet<>();

    /** Returns why a service is behind, or an empty string. It gets one report for each process. */
    interface Condition {
        String obstacle(String name, List<Heard> reports);
    }

    RotatingServices(final RotationContext context, final RotatingNodes nodes) {
        this.context = context;
        this.nodes = nodes;
    }

    /** Returns the services that run, as far as the rotation waits for them. */
    Set<String> expected() {
        return expected.keySet();
    }

    boolean isShared(final String name) {
        return shared.contains(name);
    }

    Set<String> skipped() {
        return skipped;
    }

    /** Finds the services that run now. The others follow when they start. */
    void survey() {
        context.require(
                () -> {
                    expected.clear();
                    context.withLeader(AdminClient::listWorkers).stream()
                            .filter(worker -> worker.state() != WorkerState.DEAD)
                            .forEach(worker -> expected.put(worker.name(), 1));
                    // A new leader has not heard from all front ends yet.
                    final List<FrontEndState> frontEnds =
                            new AccessClient(context.anyNode())
                                    .await(
                                            Duration.ofMillis(2 * FrontEndPoll.WAIT_MS),
                                            all -> all.stream().allMatch(FrontEndState::connected));
                    final Set<String> names = new HashSet<>();
                    for (final FrontEndState frontEnd : frontEnds) {
                        if (!names.add(frontEnd.name())) {
                            shared.add(frontEnd.name());
                        }
                        if (frontEnd.connected()) {
                            expected.merge(frontEnd.name(), 1, Integer::sum);
                        }
                    }
                    return Map.of();
                });
    }

    /** Waits until the condition holds for every service. */
    void await(final Condition condition) {
        skipped.addAll(context.await(() -> behind(condition, false)));
        expected.keySet().removeAll(skipped);
    }

    /** Like {@link #await}, for their last reports. It only warns of those that are behind. */
    void awaitEnd(final Condition condition) {
        skipped.addAll(context.tolerate(() -> behind(condition, true)));
    }

    private Map<String, String> behind(final Condition condition, final boolean isLast)
            throws IOException {
        final Map<String, List<Heard>> reports = reports(isLast);
        final Map<String, String> behind = new TreeMap<>();
        expected.forEach(
                (name, processes) ->
                        behind.put(
                                name,
                                reports.getOrDefault(name, List.of()).size()
                                                >= (isLast ? 1 : processes)
                                        ? condition.obstacle(name, reports.get(name))
                                        : "it does not report, so it is cut off, has no TLS, or runs a release before 0.5"));
        behind.values().removeIf(String::isEmpty);
        return behind;
    }

    private Map<String, List<Heard>> reports(final boolean isLast) throws IOException {
        final List<Heard> all = new ArrayList<>();
        for (final ControlChannel node : nodes.all()) {
            all.addAll(
                    List.of(
                            ControlJson.read(
                                    RotatingNodes.send(node, RotationMessages.REPORTS, null),
                                    Heard[].class)));
        }
        all.sort(Comparator.comparingLong(Heard::ageMs));
        final Map<String, List<Heard>> byName = new HashMap<>();
        final Set<Long> runs = new HashSet<>();
        for (final Heard heard : all) {
            if (runs.add(heard.report().run())
                    && (heard.ageMs() < FRESH_MS || isLast && !byName.containsKey(heard.name()))) {
                byName.computeIfAbsent(heard.name(), name -> new ArrayList<>()).add(heard);
            }
        }
        return byName;
    }
}
