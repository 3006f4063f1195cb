package io.berth.node.access;

import io.aeron.cluster.client.AeronCluster;
import io.berth.concurrent.BackgroundThread;
import io.berth.node.member.MemberContext;
import io.berth.node.member.NodeAccess;
import io.berth.node.member.NodeOperations;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.KeyOrder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;

/**
 * A background thread that saves the current keys to disk once the node has applied the Raft log,
 * enrols the node's own key when needed, and deletes the keys of removed nodes.
 */
public final class AccessKeeper implements AutoCloseable {
    private static final long START_POLL_MS = 100;
    private static final long POLL_MS = 500;
    private static final long JOIN_MS = 5_000;

    private final MemberContext ctx;
    private final NodeAccess access;
    private final BackgroundThread thread =
            new BackgroundThread("berth-access", JOIN_MS, this::run);
    private AccessList kept;
    private boolean hasComplained;

    private AccessKeeper(final MemberContext ctx) {
        this.ctx = ctx;
        access = ctx.access();
    }

    public static AccessKeeper startFor(final MemberContext ctx) {
        final AccessKeeper keeper = new AccessKeeper(ctx);
        keeper.thread.start();
        return keeper;
    }

    private void run() {
        try (NodeOperations node = NodeOperations.open(ctx.configuration().aeronDir())) {
            while (!access.view().isInitialised() || !node.status().isSettled()) {
                if (thread.pause(START_POLL_MS)) {
                    return;
                }
            }
            // The election may finish before the service has applied the committed entries.
            final long committed = node.status().commitPosition();
            while (ctx.window().position() < committed) {
                if (thread.pause(START_POLL_MS)) {
                    return;
                }
            }
            access.onCaughtUp();
            while (access.holdsLogins()) {
                if (thread.pause(START_POLL_MS)) {
                    return;
                }
            }
            do {
                final AccessList list = access.inForce();
                if (list != kept) {
                    keep(list);
                }
                if (access.view().wantsNodeKey()
                        && list.find(access.identity().publicKey()) == null
                        && node.status().isSettled()) {
                    enrol();
                }
                final List<String> removed = obsolete(list);
                if (!removed.isEmpty() && node.status().isLeader()) {
                    forget(removed);
                }
            } while (!thread.pause(POLL_MS));
        }
    }

    /** Returns the names of the keys of removed nodes and replaced hosts. */
    private List<String> obsolete(final AccessList list) {
        final List<String> names =
                new ArrayList<>(list.nodesOtherThan(ctx.configuration().memberIds()));
        ctx.configuration()
                .memberList()
                .roster()
                .successors()
                .forEach(
                        (id, successor) -> {
                            final Grant grant = list.current("node#" + id);
                            if (grant != null
                                    && grant.key().toString().equals(successor.formerKey())) {
                                names.add(grant.name());
                            }
                        });
        return names;
    }

    private void keep(final AccessList list) {
        try {
            access.keep(list);
            if (list.isRequired() != (kept != null && kept.isRequired())) {
                ctx.log()
                        .accept(
                                list.isRequired()
                                        ? "keys are required"
                                        : "keys are not required any more");
                if (list.isRequired() && SessionAuthenticator.isReplaced()) {
                    ctx.log().accept(SessionAuthenticator.REPLACED_WARNING);
                }
            }
            kept = list;
            hasComplained = false;
        } catch (final IOException failure) {
            if (!hasComplained) {
                ctx.log().accept("could not save the access list to disk: " + failure.getMessage());
            }
            hasComplained = true;
        }
    }

    private void enrol() {
        try {
            NodeSession.connect(ctx.configuration(), access.identity()).close();
        } catch (final RuntimeException ignored) {
            // An election or a full session table caused this. The next poll retries.
        }
    }

    /** Deletes the keys of nodes that a resize, a restore or a replacement has removed. */
    private void forget(final List<String> removed) {
        try (AeronCluster session = NodeSession.connect(ctx.configuration(), access.identity())) {
            final ExpandableArrayBuffer message = new ExpandableArrayBuffer();
            for (final String name : removed) {
                session.offer(message, 0, KeyOrder.withdraw(name, false).write(message));
            }
            thread.pause(POLL_MS);
        } catch (final RuntimeException ignored) {
            // The next poll retries while the keys are still listed.
        }
    }

    @Override
    public void close() {
        thread.close();
    }
}
