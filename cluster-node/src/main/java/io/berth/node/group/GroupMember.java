package io.berth.node.group;

import io.berth.metrics.Monitored;
import io.berth.node.control.ControlServer;
import io.berth.node.member.NodeAccess;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.repair.ExternalState;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * One run of a member of a Raft group, from a start to the next stop or restart. {@link
 * NodeLauncher} does what all groups share: locks, recovery, rejoining, elections, snapshots,
 * purging, backups and repair.
 */
public interface GroupMember extends Monitored, AutoCloseable {
    /** Reads a member's settings file. */
    interface Loader {
        /** Throws {@link NodeStartException} for an invalid setting. */
        GroupMember load(Path file, Consumer<String> log);
    }

    NodeConfiguration configuration();

    /** Returns the keys that the control service accepts until the member has started. */
    NodeAccess access(Consumer<String> log);

    /** Returns what fetches the state that snapshots keep outside the archive. */
    ExternalState externalState(Consumer<String> log);

    default GroupContext newContext() {
        return new GroupContext(configuration());
    }

    /** Is called once the control port is open, before the member has any state. */
    default void open(final ControlServer control, final Consumer<String> log) {}

    /** Changes the context before the launch. */
    default void configure(final GroupContext context) {}

    /** Adds the group's routes, once the member runs. */
    void serve(GroupContext context, ControlServer control);

    /** Is called before the member's components are closed. */
    void stop();

    /** Is called once they are closed, or have failed to start. */
    @Override
    default void close() {}
}
