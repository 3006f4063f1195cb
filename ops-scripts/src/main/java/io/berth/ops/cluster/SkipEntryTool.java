package io.berth.ops.cluster;

import io.berth.cluster.EntrySkip;
import io.berth.cluster.FailedEntry;
import io.berth.concurrent.Await;
import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import io.berth.config.SettingsFile;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.node.FailedEntryFile;
import io.berth.node.member.SkipProperty;
import io.berth.ops.local.CounterFile;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Makes all nodes of a stopped local cluster skip one Raft log entry (rule 32), and compares their
 * state digests before and after that entry.
 */
public final class SkipEntryTool {
    private static final String PROPERTIES = "node.properties";

    private final LocalCluster cluster;

    public SkipEntryTool(final LocalCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Sets the skip property on every node, starts the cluster and compares the digests. It then
     * takes a snapshot, which makes the property unnecessary. {@code limit} applies to each step.
     *
     * @throws UserError if a node is running, or the nodes did not stop at that entry.
     * @throws Failure if the digests differ or a step times out.
     */
    public Map<String, Object> skip(
            final long position, final Duration limit, final Consumer<String> lines) {
        final FailedEntry failed = agreed(position);
        lines.accept(
                "position %s, rolling digest before it %s: %s"
                        .formatted(
                                position, EntrySkip.digest(failed.digestBefore()), failed.entry()));
        cluster.nodes().forEach(node -> addProperty(node, failed.skip()));
        cluster.startNodes();
        final int leader = cluster.awaitLeader(limit);
        lines.accept("node " + leader + " leads");
        final List<SkipView> views = compared(position, limit);
        for (final SkipView view : views) {
            lines.accept(
                    "node %s: digest %s before, %s after"
                            .formatted(
                                    view.node(),
                                    EntrySkip.digest(view.digestBefore()),
                                    EntrySkip.digest(view.digestAfter())));
        }
        cluster.startWorkers();
        takeSnapshot(limit, lines);
        forget();
        lines.accept(
                "the entry was skipped on all nodes; a snapshot was taken, so "
                        + SkipProperty.KEY
                        + " can be removed");
        return report(failed, views, leader);
    }

    /** Returns the entry at which the nodes stopped. Throws unless a majority agrees on it. */
    private FailedEntry agreed(final long position) {
        cluster.nodes().stream()
                .filter(LocalProcess::isRunning)
                .findFirst()
                .ifPresent(
                        node -> {
                            throw new UserError(
                                    node.name()
                                            + " is running; an entry can only be skipped in a stopped cluster: run 'berth cluster stop'");
                        });
        FailedEntry agreed = null;
        int count = 0;
        for (final LocalProcess node : cluster.nodes()) {
            final Optional<FailedEntry> failed = failedEntry(node).read();
            if (failed.isEmpty()) {
                continue;
            }
            if (failed.get().position() != position) {
                throw new UserError(
                        "%s stopped at position %s, not at %s"
                                .formatted(node.name(), failed.get().position(), position));
            }
            if (agreed != null && agreed.digestBefore() != failed.get().digestBefore()) {
                throw differing(position);
            }
            agreed = failed.get();
            count++;
        }
        if (2 * count <= cluster.nodes().size()) {
            throw new UserError(
                    ("%s of %s nodes have stopped at position %s, but skipping an entry needs a majority;"
                                    + " nothing is changed")
                            .formatted(count, cluster.nodes().size(), position));
        }
        return agreed;
    }

    static Failure differing(final long position) {
        return new Failure(
                ("the nodes differ before position %s:"
                                + " an entry must not be skipped in logs that produce different states;"
                                + " rebuild the node that differs")
                        .formatted(position));
    }

    private static FailedEntryFile failedEntry(final LocalProcess node) {
        return new FailedEntryFile(node.directory().resolve("data"));
    }

    /** Adds an entry to those that the node skips from its next start. */
    public static void addProperty(final LocalProcess node, final EntrySkip skip) {
        addProperty(node.directory().resolve(PROPERTIES), skip);
    }

    static void addProperty(final Path file, final EntrySkip skip) {
        try {
            final List<EntrySkip> skips =
                    new ArrayList<>(
                            SkipProperty.parse(
                                    ProcessProperties.load(file).text(SkipProperty.KEY)));
            skips.removeIf(other -> other.position() == skip.position());
            skips.add(skip);
            SettingsFile.set(file, SkipProperty.KEY, SkipProperty.format(skips));
        } catch (final IOException ex) {
            throw new UserError("cannot change " + file + ": " + Errors.reason(ex), ex);
        } catch (final ConfigurationException ex) {
            throw new UserError(file + ": " + ex.getMessage(), ex);
        }
    }

    private List<SkipView> compared(final long position, final Duration limit) {
        if (!Await.until(
                limit, () -> views().stream().allMatch(view -> view.position() == position))) {
            cluster.failIfEnded(cluster.nodes());
            throw new Failure("not all nodes have skipped the entry in time: " + views());
        }
        final List<SkipView> views = views();
        if (!views.stream().allMatch(view -> view.isSameAs(views.get(0)))) {
            throw new Failure("the nodes differ around position " + position + ": " + views);
        }
        return views;
    }

    private List<SkipView> views() {
        return IntStream.range(0, cluster.nodes().size())
                .mapToObj(node -> SkipView.read(node, cluster.node(node)))
                .toList();
    }

    /** Takes a snapshot, and retries if the leader changes during the request. */
    private void takeSnapshot(final Duration limit, final Consumer<String> lines) {
        final SnapshotTool tool = new SnapshotTool(cluster);
        final Failure[] failure = new Failure[1];
        final boolean taken =
                Await.until(
                        limit,
                        () -> {
                            try {
                                tool.take(limit, lines);
                                return true;
                            } catch (final Failure ex) {
                                failure[0] = ex;
                                return false;
                            }
                        });
        if (!taken) {
            throw failure[0];
        }
    }

    private void forget() {
        try {
            for (final LocalProcess node : cluster.nodes()) {
                failedEntry(node).remove();
            }
        } catch (final IOException ex) {
            throw new UserError("cannot delete a failed-entry file: " + Errors.reason(ex), ex);
        }
    }

    private static Map<String, Object> report(
            final FailedEntry failed, final List<SkipView> views, final int leader) {
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("position", failed.position());
        report.put("entry", failed.entry());
        report.put("failure", failed.failure());
        report.put("leader", leader);
        report.put("digestBefore", EntrySkip.digest(views.get(0).digestBefore()));
        report.put("digestAfter", EntrySkip.digest(views.get(0).digestAfter()));
        report.put("nodes", views.size());
        return report;
    }

    /**
     * The last log entry that a node skipped (rule 32), with the rolling digests around it.
     *
     * @param position the entry's end position, or 0 if the node has skipped none since it started.
     */
    private record SkipView(int node, long position, long digestBefore, long digestAfter) {
        static SkipView read(final int node, final LocalProcess process) {
            final CounterFile counters = CounterFile.of(process);
            return new SkipView(
                    node,
                    counters.labelled("berth-skipped-position").orElse(0),
                    counters.labelled("berth-skipped-digest-before").orElse(0),
                    counters.labelled("berth-skipped-digest-after").orElse(0));
        }

        boolean isSameAs(final SkipView other) {
            return position == other.position
                    && digestBefore == other.digestBefore
                    && digestAfter == other.digestAfter;
        }
    }
}
