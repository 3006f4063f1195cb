package io.berth.ops.cluster;

import io.berth.errors.Errors;
import io.berth.errors.UserError;
import io.berth.node.repair.LogEnd;
import io.berth.ops.install.EventStoreTools;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.NodeFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Restores the event store's part of a backup, or says that the store is left as it is. */
public final class EventRestore {
    private static final Duration STOP_LIMIT = Duration.ofSeconds(20);

    private final boolean isAlone;
    private final Choice choice;
    private final Consumer<String> lines;

    /** The store's backup, or null if there is none or it is declined. */
    private final StoredBackup backup;

    /** What the operator wants done with the store. */
    public enum Choice {
        /** Restore it only if that loses nothing. */
        NONE(""),
        KEEP(" --without-events"),
        REPLACE(" --replace-events");

        private final String option;

        Choice(final String option) {
            this.option = option;
        }
    }

    /**
     * Verifies the store's part, before anything is changed.
     *
     * @param from a backup of the cluster, or of only the store.
     */
    public EventRestore(final Path from, final Choice choice, final Consumer<String> lines) {
        final boolean isDeclined = choice == Choice.KEEP;
        this.choice = choice;
        this.lines = lines;
        isAlone = StoredBackup.in(from).isOfEvents();
        if (isAlone && isDeclined) {
            throw new UserError(
                    from + " is a backup of only the event store: omit --without-events");
        }
        final Path directory = isAlone ? from : from.resolve(EventBackup.DIRECTORY);
        backup = isDeclined || !Files.exists(directory) ? null : StoredBackup.in(directory);
        if (backup == null && choice == Choice.REPLACE) {
            throw new UserError(from + " has no backup of the event store: omit --replace-events");
        }
        if (backup != null) {
            backup.verify(lines);
        }
    }

    /**
     * Keeps a local cluster's store if it is intact and has all that the backup has. A command on
     * one server cannot tell that, because it sees only one member.
     */
    public static EventRestore of(
            final LocalCluster cluster,
            final Path from,
            final Choice choice,
            final Consumer<String> lines) {
        final boolean keeps = choice == Choice.NONE && hasNewerStore(cluster, from);
        if (keeps) {
            lines.accept(
                    "the event store is intact and newer than its backup; --replace-events would restore it too");
        }
        return new EventRestore(from, keeps ? Choice.KEEP : choice, lines);
    }

    private static boolean hasNewerStore(final LocalCluster cluster, final Path from) {
        try {
            final LogEnd ofBackup = LogEnd.of(from.resolve(EventBackup.DIRECTORY));
            for (final LocalProcess member : cluster.eventMembers()) {
                final Path data = NodeFiles.data(member);
                if (!NodeFiles.hasUsedLog(data) || LogEnd.of(data).compareTo(ofBackup) < 0) {
                    return false;
                }
            }
            return !ofBackup.equals(LogEnd.NONE)
                    && !cluster.eventMembers().isEmpty()
                    && ClusterRestore.isBackupOf(cluster, from);
        } catch (final IOException damaged) {
            return false;
        }
    }

    /** Returns whether the backup holds nothing for the nodes, which may then keep running. */
    public boolean isAlone() {
        return isAlone;
    }

    boolean replacesStore() {
        return backup != null;
    }

    /** Returns the options that repeat this restore on another host. */
    String options() {
        return choice.option;
    }

    /** Throws if the backup's events have nowhere to go. {@code remedy} adds a store. */
    public void requireStore(final boolean exists, final String remedy) {
        if (replacesStore() && !exists) {
            throw new UserError(
                    EventStoreTools.INSTALLED.isPresent()
                            ? "the backup has events and schedules, but there is no event store here: add one with '"
                                    + remedy
                                    + "', or give --without-events"
                            : Errors.needsPlatform(
                                            "restoring the events and schedules in this backup")
                                    + ", or give --without-events");
        }
    }

    /** Throws if a member with one of these directories would lose events without being told to. */
    public void requireConsent(final List<Path> members) {
        if (replacesStore()
                && choice != Choice.REPLACE
                && members.stream().anyMatch(EventRestore::isUsed)) {
            throw new UserError(
                    "the event store has data of its own, and the backup lacks any events accepted after %s: add --replace-events to lose those%s"
                            .formatted(
                                    backup.manifest().takenAt(),
                                    isAlone
                                            ? ""
                                            : ", or --without-events to keep the store as it is"));
        }
    }

    private static boolean isUsed(final Path data) {
        try {
            return NodeFiles.hasUsedLog(data);
        } catch (final IOException ex) {
            throw new UserError("cannot read " + data + ": " + Errors.reason(ex), ex);
        }
    }

    /** Replaces the state of a local cluster's members, and leaves them stopped. */
    public void replace(final LocalCluster cluster) {
        if (cluster.eventMembers().isEmpty()) {
            return;
        }
        if (replacesStore()) {
            cluster.eventMembers().forEach(member -> member.stop(STOP_LIMIT));
            cluster.eventMembers().forEach(member -> putInto(NodeFiles.data(member)));
        }
        describe();
    }

    void putInto(final Path data) {
        try {
            backup.putIntoMember(data);
        } catch (final IOException ex) {
            throw new UserError(
                    "cannot restore the event store in " + data + ": " + Errors.reason(ex), ex);
        }
    }

    /** Says what the restore means for accepted events. */
    void describe() {
        if (replacesStore()) {
            lines.accept(
                    ("the event store has the state of %s; events accepted since then will not run, and remain only in"
                                    + " each member's directory 'replaced'")
                            .formatted(backup.manifest().takenAt()));
            lines.accept(
                    "events, schedules and mappings start PAUSED, because events that have ended since then would run again:"
                            + " check 'berth events list', then run 'berth events resume --all'");
        } else {
            lines.accept(
                    "the event store is not restored"
                            + (choice == Choice.KEEP ? "" : ", because it is not in the backup")
                            + ": it keeps its events and schedules, and events of functions that no longer exist will fail");
        }
    }
}
