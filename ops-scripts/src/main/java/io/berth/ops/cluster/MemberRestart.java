package io.berth.ops.cluster;

import io.berth.control.ControlException;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.node.member.RestartMode;
import io.berth.ops.local.LocalEventStore;
import io.berth.ops.local.NodeView;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Restarts the event store's members, the leader last, and only while all of them are present. */
final class MemberRestart {
    /**
     * How long the members get to finish an election, or to learn the keys from restarted nodes.
     */
    private static final Duration SETTLE = Duration.ofSeconds(10);

    private final ServiceRestart all;
    private final RemoteCluster store;

    MemberRestart(final ServiceRestart all, final String endpoints) {
        this.all = all;
        store = RemoteCluster.ofEventStore(endpoints, all.cluster.handle());
    }

    void run() {
        final List<Integer> left = new ArrayList<>(store.ids());
        while (!left.isEmpty()) {
            if (!store.await(
                    SETTLE,
                    () ->
                            store.leader().isPresent()
                                    && store.views().stream().allMatch(NodeView::isSettled))) {
                left.forEach(
                        id ->
                                all.leaveOut(
                                        LocalEventStore.PREFIX + id,
                                        "the event store lacks a member or a leader; see 'berth cluster status'"));
                return;
            }
            final int leader = store.leader().orElse(-1);
            final Integer id =
                    left.stream().filter(one -> one != leader).findFirst().orElse(leader);
            all.restart(LocalEventStore.PREFIX + id, store.ids().size() == 1, () -> restart(id));
            left.remove(id);
        }
    }

    private String restart(final int id) {
        final String name = LocalEventStore.PREFIX + id;
        final long committed = store.committed();
        final BooleanSupplier isBack = () -> store.isCaughtUp(id, committed);
        if (all.local != null) {
            all.bounce(all.local.eventMembers().get(id), isBack);
            return "";
        }
        try {
            if (store.node(id).restart() != RestartMode.EXIT) {
                all.tell(
                        name
                                + " restarts within its process: it loads new settings, but not a new version (berth.restart)");
            }
        } catch (final ControlException refusal) {
            return refusal.getMessage();
        } catch (final IOException ex) {
            // It may be stopping, so the next member must not.
            throw new Failure("stopped: " + name + " does not respond: " + Errors.reason(ex), ex);
        }
        all.await(name, isBack);
        return "";
    }
}
