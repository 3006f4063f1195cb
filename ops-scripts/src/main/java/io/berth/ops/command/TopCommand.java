package io.berth.ops.command;

import io.berth.concurrent.Await;
import io.berth.concurrent.Cleanup;
import io.berth.control.AnyNode;
import io.berth.control.activity.VersionActivity;
import io.berth.control.requests.HttpQuery;
import io.berth.node.control.ServersRoute;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ConnectOptions;
import io.berth.ops.cli.WritingCommand;
import io.berth.ops.cluster.ClusterSurvey;
import io.berth.ops.cluster.RemoteCluster;
import io.berth.ops.output.ProgressLine;
import io.berth.ops.top.Terminal;
import io.berth.ops.top.TopScreen;
import io.berth.placement.view.PoolStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code berth top}. */
@Command(
        name = "top",
        description = {
            "Shows a live view of the cluster: calls, latencies, queues, limits, workers, the leader and warnings.",
            "Rates and latencies cover the last 10 s. The view keeps running when nodes fail. Press q to quit."
        })
public final class TopCommand extends WritingCommand {
    @Option(
            names = "--interval",
            paramLabel = "DURATION",
            defaultValue = "2s",
            description = "Refresh interval, 500ms to 1h (default: ${DEFAULT-VALUE}).")
    private Duration interval;

    @Option(
            names = "--once",
            description =
                    "Print the view once, after one interval, and exit. This is the default if the output is not a terminal.")
    private boolean once;

    @Mixin private ConnectOptions connection;

    @Override
    public void run() {
        Checks.check(
                interval.toMillis() >= 500 && interval.toSeconds() <= 3_600,
                "--interval is 500ms to 1h");
        final RemoteCluster cluster =
                RemoteCluster.connect(connection.handle(), connection.timeout());
        final AnyNode nodes = connection.anyNode();
        final TopScreen screen = new TopScreen(connection.name());
        screen.add(ClusterSurvey.at(cluster));
        if (once || out != System.out || !ProgressLine.isTerminal()) {
            Await.until(interval, () -> false);
            screen.add(ClusterSurvey.at(cluster));
            screen.show(activity(nodes));
            screen.showPools(pools(nodes));
            screen.lines(Integer.MAX_VALUE, Integer.MAX_VALUE).forEach(out::println);
            return;
        }
        final Terminal terminal = new Terminal(out);
        try (Cleanup cleanup = new Cleanup("berth-terminal", terminal::close)) {
            terminal.show(screen);
            while (!Await.until(interval, Duration.ofMillis(100), terminal::isQuit)) {
                screen.add(ClusterSurvey.at(cluster));
                screen.show(activity(nodes));
                screen.showPools(pools(nodes));
                terminal.show(screen);
            }
        }
    }

    /** Returns nothing if no node responds, which the view already reports. */
    private static List<VersionActivity> activity(final AnyNode nodes) {
        try {
            return new HttpQuery("", "").askForCalls(nodes).versions();
        } catch (final IOException unavailable) {
            return List.of();
        }
    }

    /** Returns nothing if no node responds, or if the key is not an operator's. */
    private static List<PoolStatus> pools(final AnyNode nodes) {
        try {
            return ServersRoute.ask(nodes, "", "", 0).pools();
        } catch (final IOException unavailable) {
            return List.of();
        }
    }
}
