package io.berth.proof.events;

import io.berth.config.IngressEndpoints;
import io.berth.control.ControlChannel;
import io.berth.events.Counts;
import io.berth.events.EventClient;
import io.berth.node.member.NodeOperations;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.Signal;
import io.berth.proof.harness.Harness;
import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The event store of a harness's cluster. */
public final class StoreMembers {
    private final Harness harness;
    private final EventClient client;

    /** Waits until the store is ready. */
    public StoreMembers(final Harness harness) {
        this.harness = harness;
        client = new EventClient(harness.cluster().handle(), Harness.LIMIT);
        harness.cluster().awaitEventStore(Harness.LIMIT);
    }

    /** Returns a client that outwaits any fail-over. */
    public EventClient client() {
        return client;
    }

    public List<LocalProcess> all() {
        return harness.cluster().eventMembers();
    }

    public LocalProcess leader() {
        return all().get(client.status().leader());
    }

    /** Kills processes, and waits until they have exited. */
    public void kill(final List<LocalProcess> victims) {
        victims.forEach(LocalProcess::keepDown);
        victims.forEach(victim -> victim.signal(Signal.KILL));
        harness.await(
                "the processes to exit", () -> victims.stream().noneMatch(LocalProcess::isRunning));
    }

    /** Starts the stopped members, and waits until all follow the log closely. */
    public void startAll() {
        all().stream().filter(member -> !member.isRunning()).forEach(harness.cluster()::start);
        harness.await(
                "the members to be ready",
                () -> {
                    harness.cluster().failIfEnded(all());
                    return all().stream().allMatch(StoreMembers::isReady);
                });
    }

    private static boolean isReady(final LocalProcess member) {
        try {
            URI.create("http://" + member.httpAddress() + "/ready")
                    .toURL()
                    .openConnection(Proxy.NO_PROXY)
                    .getInputStream()
                    .close();
            return true;
        } catch (final IOException notReady) {
            return false;
        }
    }

    /** Has all members take a snapshot, and waits for the leader's. */
    public void snapshot() {
        final Path driver = leader().aeronDirectory();
        final long before = NodeOperations.snapshotCount(driver);
        harness.await("a snapshot to begin", () -> NodeOperations.requestSnapshot(driver));
        harness.await("the snapshot", () -> NodeOperations.snapshotCount(driver) > before);
    }

    /** Waits until no event waits or runs. */
    public void awaitDrained() {
        harness.await(
                Harness.LIMIT,
                () -> "all events to end, " + client.status().counts(),
                () -> {
                    final Counts counts = client.status().counts();
                    return counts.waiting() + counts.running() == 0;
                });
    }

    /**
     * Returns whether all members have digests at some log positions in common, and agree on those.
     */
    public boolean haveOneState() {
        try {
            final List<Map<String, Long>> all = new ArrayList<>();
            for (final String address : IngressEndpoints.addresses(client.endpoints())) {
                all.add(
                        new ControlChannel(address, harness.cluster().handle()::identity)
                                .ask("/digests", null, 5_000)
                                .numbers("digest."));
            }
            final Set<String> common = new HashSet<>(all.get(0).keySet());
            all.forEach(digests -> common.retainAll(digests.keySet()));
            return !common.isEmpty()
                    && common.stream()
                            .allMatch(
                                    name ->
                                            all.stream()
                                                            .map(digests -> digests.get(name))
                                                            .distinct()
                                                            .count()
                                                    == 1);
        } catch (final IOException silent) {
            return false;
        }
    }
}
