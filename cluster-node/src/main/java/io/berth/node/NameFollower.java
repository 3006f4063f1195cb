package io.berth.node;

import io.aeron.cluster.client.AeronCluster;
import io.aeron.exceptions.AeronException;
import io.berth.cluster.ServiceWindow;
import io.berth.concurrent.Await;
import io.berth.concurrent.BackgroundThread;
import io.berth.concurrent.Throttle;
import io.berth.node.access.NodeSession;
import io.berth.node.member.NodeAccess;
import io.berth.placement.view.ServerStatus;
import io.berth.schemas.protocol.ChangeServerEncoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.wire.ServerAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.ExpandableArrayBuffer;

/**
 * While this node leads, keeps a server attached for each address of a pool's DNS names (rule 77).
 */
final class NameFollower implements AutoCloseable {
    private static final long POLL_MS = 500;

    /** The JVM keeps an answer for 30 s, so most rounds ask no name server. */
    private static final long ROUND_NS = TimeUnit.SECONDS.toNanos(2);

    private static final long JOIN_MS = 5_000;
    private static final Duration SEND_LIMIT = Duration.ofSeconds(1);

    private final PlacementContext context;
    private final BackgroundThread thread;
    private final Throttle lines = new Throttle(TimeUnit.MINUTES.toNanos(10), System::nanoTime);

    NameFollower(final PlacementContext context) {
        this.context = context;
        thread =
                new BackgroundThread(
                        "berth-names-" + context.configuration().nodeId(), JOIN_MS, this::run);
        thread.start();
    }

    private void run() {
        long seen = -1;
        long dueNs = System.nanoTime();
        boolean hasNames = false;
        while (!thread.pause(POLL_MS)) {
            final ServiceWindow window = context.window();
            final long changes = window == null ? -1 : window.changes().countAsLeader();
            if (changes >= 0 && (changes != seen || hasNames && System.nanoTime() - dueNs >= 0)) {
                try {
                    hasNames = follow(window);
                    seen = changes;
                    dueNs = System.nanoTime() + ROUND_NS;
                } catch (final IOException | AeronException ignored) {
                    // An election or a busy node caused this, and the next round tries again.
                }
            }
        }
    }

    /** Returns whether the cluster has any name. */
    private boolean follow(final ServiceWindow window) throws IOException {
        final List<ServerStatus> names =
                window.look(journal -> journal.pools().list("", "", true)).stream()
                        .flatMap(pool -> pool.names().stream())
                        .toList();
        if (names.isEmpty()) {
            return false;
        }
        final List<NamePlan.Step> steps =
                new NamePlan(
                                window.look(journal -> journal.servers().list("", "", true)),
                                ServerAddress::resolve,
                                this::tell)
                        .stepsFor(names);
        if (!steps.isEmpty()) {
            final NodeAccess access = context.access();
            try (AeronCluster session =
                    NodeSession.connect(
                            context.configuration(),
                            access.inForce().isRequired() ? access.identity() : null)) {
                steps.forEach(step -> send(session, step));
            }
        }
        return true;
    }

    private void tell(final String line) {
        if (lines.admits(line)) {
            context.log().accept(line);
        }
    }

    /** It awaits no response, because the next round sees what is still missing. */
    private static void send(final AeronCluster session, final NamePlan.Step step) {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final int length =
                new ChangeServerEncoder()
                        .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                        .action(step.action())
                        .tenant(step.name().tenant())
                        .name(step.name().function())
                        .address(step.url())
                        .check("")
                        .options(step.name().address())
                        .limit();
        Await.until(SEND_LIMIT, () -> session.offer(buffer, 0, length) > 0);
    }

    @Override
    public void close() {
        thread.close();
    }
}
