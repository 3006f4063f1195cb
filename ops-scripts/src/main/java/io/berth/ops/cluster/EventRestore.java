package io.berth.ops.cluster;

import io.berth.errors.Errors;
import io.berth.errors.UserError;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.NodeFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;

/** Restores the event store's part of a backup, or says that the store is left as it is. */
public final class EventRestore {
    private static final Duration STOP_LIMIT = Duration.ofSeconds(20);

    private final boolean isAlone;
    private final boolean isDeclined;
    private final Consumer<String> lines;

    /** The store's backup, or null if there is none or it is declined. */
    private final StoredBackup backup;

    /**
     * Verifies the store's part, before anything is changed.
     *
     * @param from a backup of the cluster, or of only the store.
     * @param isDeclined whether the store is to be left as it is.
     */
    public EventRestore(final Path from, final boolean isDeclined, final Consumer<String> lines) {
        this.isDeclined = isDeclined;
        this.lines = lines;
        isAlone = StoredBackup.in(from).isOfEvents();
        if (isAlone && isDeclined) {
            throw new UserError(
                    from + " is a backup of only the event store: omit --without-events");
        }
        final Path directory = isAlone ? from : from.resolve(EventBackup.DIRECTORY);
        backup = isDeclined || !Files.exists(directory) ? null : StoredBackup.in(directory);
        if (backup != null) {
            backup.verify(lines);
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
        return isDeclined ? " --without-events" : "";
    }

    /** Throws if the backup's events have nowhere to go. {@code remedy} adds a store. */
    public void requireStore(final boolean exists, final String remedy) {
        if (replacesStore() && !exists) {
            throw new UserError(
                    "the backup has events and schedules, but there is no event store here: add one with '"
                            + remedy
                            + "', or give --without-events");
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
                    "the store starts PAUSED, because events that have ended since then would run again:"
                            + " check 'berth events list', then run 'berth events resume --all'");
        } else {
            lines.accept(
                    "the event store is not restored"
                            + (isDeclined ? "" : ", because it is not in the backup")
                            + ": it keeps its events and schedules, and events of functions that no longer exist will fail");
        }
    }
}
