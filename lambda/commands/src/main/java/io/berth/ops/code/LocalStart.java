package io.berth.ops.code;

import io.berth.ops.cli.ConnectOptions;
import io.berth.ops.cli.Output;
import io.berth.ops.command.ClusterStartCommand;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.setup.SetUpCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine;

/** Starts the local cluster for the commands that need no preparation. */
public final class LocalStart {
    private final ConnectOptions connection;
    private final Output output;

    /** {@code output} receives the progress of the start. */
    public LocalStart(final ConnectOptions connection, final Output output) {
        this.connection = connection;
        this.output = output;
    }

    /** Returns whether a local cluster is selected that does not exist yet. */
    public boolean isNew() {
        return connection.isLocal() && !LocalCluster.isIn(connection.directory());
    }

    /** Returns whether a local cluster is selected of which no node runs. */
    public boolean isDown() {
        return isNew()
                || connection.isLocal()
                        && connection.localCluster().nodes().stream()
                                .noneMatch(LocalProcess::isRunning);
    }

    /** Starts what is missing of a local cluster. Returns whether anything was missing. */
    public boolean start() {
        return connection.isLocal() && start(null, start -> {});
    }

    /** Like {@link #start()}. {@code eventMembers} is null to keep their number. */
    public boolean startWithoutEventStore(final Integer eventMembers) {
        return start(eventMembers, ClusterStartCommand::leaveEventStore);
    }

    private boolean start(final Integer eventMembers, final Consumer<ClusterStartCommand> prepare) {
        final boolean isNew = isNew();
        if (!isNew
                && (eventMembers == null
                        || eventMembers == connection.localCluster().eventMembers().size())
                && connection.localCluster().processes().allMatch(LocalProcess::isRunning)) {
            return false;
        }
        final List<String> arguments = new ArrayList<>(List.of("--dir=" + connection.directory()));
        if (isNew) {
            arguments.addAll(List.of("--nodes=1", "--workers=1"));
        }
        if (eventMembers != null) {
            arguments.add("--event-members=" + eventMembers);
        }

        final ClusterStartCommand start =
                CommandLine.populateCommand(
                        new ClusterStartCommand(), arguments.toArray(String[]::new));
        start.writeTo(output);
        start.skipWaitForWarmUp();
        prepare.accept(start);
        start.run();
        return true;
    }

    public void tellHowToStop() {
        output.err()
                .println(
                        "the cluster is still running; to stop it: berth cluster stop"
                                + (connection.isGiven()
                                        ? " --dir " + SetUpCommand.quoted(connection.directory())
                                        : ""));
    }
}
