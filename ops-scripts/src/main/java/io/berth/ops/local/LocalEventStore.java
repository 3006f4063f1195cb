package io.berth.ops.local;

import io.berth.concurrent.Await;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.ops.install.EventStoreTools;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;

/** Starts the event store of a local cluster. */
public final class LocalEventStore {
    /** The start of a member's name, which ends in its ID. */
    public static final String PREFIX = "events-";

    /** The settings file in a member's directory. */
    public static final String FILE = "events.properties";

    /** How long commands wait for the store to start. */
    public static final Duration START_LIMIT = Duration.ofSeconds(60);

    static final String MAIN = "io.berth.events.member.BerthEventStore";

    private final LocalCluster cluster;
    private final ClusterDescription description;
    private final List<LocalProcess> members;
    private String problem = "a member has not joined it";

    LocalEventStore(final LocalCluster cluster, final ClusterDescription description) {
        this.cluster = cluster;
        this.description = description;
        members = cluster.eventMembers();
    }

    /** Throws if something else has the directory or a port of a stopped member. */
    void checkLayout() {
        for (int id = 0; id < members.size(); id++) {
            final LocalProcess member = members.get(id);
            if (!Files.exists(member.directory().resolve(FILE))
                    && !Files.exists(member.logFile())) {
                ClusterDescription.requireNothingOf(cluster.directory(), List.of(member.name()));
            }
            if (!member.isRunning()) {
                LocalCluster.requireFree(description.eventPorts().get(id), cluster.directory());
            }
        }
    }

    /** Starts the stopped members. The nodes learn of them first, so an early event waits. */
    void start() {
        tools();
        try {
            for (final LocalProcess node : cluster.nodes()) {
                description.eventStore().writeTo(Files.createDirectories(NodeFiles.data(node)));
            }
        } catch (final IOException ex) {
            throw new Failure("cannot announce the event store: " + Errors.reason(ex), ex);
        }
        members.stream().filter(member -> !member.isRunning()).forEach(cluster::start);
    }

    void await(final Duration limit) {
        if (members.isEmpty()) {
            return;
        }
        final EventStoreTools tools = tools();
        final boolean isInTime =
                Await.until(
                        limit,
                        Duration.ofMillis(100),
                        () -> !hasMajority() || haveJoined() && responds(tools));
        if (!isInTime || !hasMajority()) {
            cluster.failIfEnded(members);
            throw new Failure(
                    "the event store is not ready after %s s: %s; logs are in %s"
                            .formatted(limit.toSeconds(), problem, cluster.directory()));
        }
    }

    private EventStoreTools tools() {
        return EventStoreTools.require("the event store in " + cluster.directory());
    }

    private boolean hasMajority() {
        return members.stream().filter(LocalProcess::isRunning).count() > members.size() / 2;
    }

    private boolean haveJoined() {
        return members.stream()
                .filter(LocalProcess::isRunning)
                .map(member -> NodeView.of(members.indexOf(member), true, CounterFile.of(member)))
                .allMatch(NodeView::isSettled);
    }

    private boolean responds(final EventStoreTools tools) {
        try {
            tools.status(cluster.handle(), Duration.ZERO);
            return true;
        } catch (final Failure ex) {
            problem = ex.getMessage();
            return false;
        }
    }
}
