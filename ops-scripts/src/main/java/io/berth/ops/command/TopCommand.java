package io.berth.ops.command;

import io.berth.ops.Await;
import io.berth.ops.cluster.CellLook;
import io.berth.ops.cluster.RemoteCluster;
import io.berth.ops.output.ProgressLine;
import io.berth.ops.top.Terminal;
import io.berth.ops.top.TopScreen;
import java.time.Duration;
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
        final TopScreen screen = new TopScreen(connection.name());
        screen.add(CellLook.at(cluster));
        if (once || out != System.out || !ProgressLine.isTerminal()) {
            Await.until(interval, () -> false);
            screen.add(CellLook.at(cluster));
            screen.lines(Integer.MAX_VALUE, Integer.MAX_VALUE).forEach(out::println);
            return;
        }
        final Terminal terminal = new Terminal(out);
        try (Cleanup cleanup = new Cleanup("berth-terminal", terminal::close)) {
            terminal.show(screen);
            while (!Await.until(interval, Duration.ofMillis(100), terminal::isQuit)) {
                screen.add(CellLook.at(cluster));
                terminal.show(screen);
            }
        }
    }
}
