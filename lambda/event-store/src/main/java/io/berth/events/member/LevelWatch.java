package io.berth.events.member;

import io.berth.cluster.ServiceCounters;
import io.berth.concurrent.BackgroundThread;
import io.berth.control.ControlChannel;
import io.berth.events.state.StoredFormat;
import io.berth.node.control.ControlClient;
import io.berth.node.member.NodeConfiguration;
import io.berth.wire.Identity;
import java.io.IOException;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Finds the feature level that the store may use: that of the nodes, once every member supports it.
 * An operator therefore raises one level, and can roll back all processes until then.
 *
 * @param nodes each returns the level of a node, or 0 if it does not respond.
 * @param members each returns the newest level that another member supports, or 0 if it does not
 *     report one.
 */
record LevelWatch(List<IntSupplier> nodes, List<IntSupplier> members) {
    private static final long INTERVAL_MS = 5_000;

    static LevelWatch of(final NodeConfiguration member, final ClusterKeys keys) {
        final Supplier<Identity> key = keys.access()::identity;
        return new LevelWatch(
                keys.nodes().known().stream()
                        .map(node -> counter(node, key, ServiceCounters.Kind.FEATURE_LEVEL))
                        .toList(),
                member.otherNodes(key).stream()
                        .map(
                                other ->
                                        counter(
                                                other,
                                                key,
                                                ServiceCounters.Kind.NEWEST_FEATURE_LEVEL))
                        .toList());
    }

    private static IntSupplier counter(
            final ControlChannel process,
            final Supplier<Identity> key,
            final ServiceCounters.Kind kind) {
        return () -> {
            try {
                return new ControlClient(process.address(), key.get())
                        .report()
                        .byLabel()
                        .getOrDefault(kind.label(), 0L)
                        .intValue();
            } catch (final IOException silent) {
                return 0;
            }
        };
    }

    /**
     * Returns the highest possible level, and at least the current one. It blocks while it asks.
     */
    int possible(final int current) {
        int level =
                Math.min(
                        StoredFormat.NEWEST_LEVEL,
                        nodes.stream().mapToInt(IntSupplier::getAsInt).max().orElse(0));
        for (int i = 0; i < members.size() && level > current; i++) {
            level = Math.min(level, members.get(i).getAsInt());
        }
        return Math.max(level, current);
    }

    /**
     * Reports the possible level from another thread, until it is the newest or the result is
     * closed.
     */
    AutoCloseable start(final int current, final IntConsumer onLevel) {
        final Watch watch = new Watch(this, current, onLevel);
        watch.thread.start();
        return watch.thread;
    }

    private static final class Watch {
        private final BackgroundThread thread;

        Watch(final LevelWatch levels, final int first, final IntConsumer onLevel) {
            thread =
                    new BackgroundThread(
                            "berth-events-level", 0, () -> run(levels, first, onLevel));
        }

        private void run(final LevelWatch levels, final int first, final IntConsumer onLevel) {
            int level = first;
            for (long pauseMs = 0;
                    level < StoredFormat.NEWEST_LEVEL && !thread.pause(pauseMs);
                    pauseMs = INTERVAL_MS) {
                level = levels.possible(level);
                onLevel.accept(level);
            }
        }
    }
}
