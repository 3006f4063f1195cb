package io.berth.ops.network;

import io.berth.client.ClusterHandle;
import io.berth.errors.Failure;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ConnectOptions;
import io.berth.ops.cli.ReportingCommand;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code berth cluster check-network}. */
@Command(
        name = "check-network",
        description = {
            "Tests the network paths between this machine, the nodes, the event store and the workers.",
            "It tries each TCP port in use, and those for links with a TLS handshake. Unless links are required, it also sends small and full-size datagrams through each UDP port. It needs no leader."
                    + " Exits with 1 if a path is broken."
        })
public final class CheckNetworkCommand extends ReportingCommand {
    @Mixin private ConnectOptions connection;

    @Override
    protected boolean jsonReplacesText() {
        return true;
    }

    @Override
    protected void execute() {
        final ClusterHandle cluster = connection.handle();
        Checks.valid(cluster::identity);
        final List<String> notes = new CopyOnWriteArrayList<>();
        final List<String> broken = NetworkPaths.checkAll(cluster, notes::add);
        notes.forEach(out::println);
        broken.forEach(out::println);
        writeJson(new TreeMap<>(Map.of("ok", broken.isEmpty(), "broken", broken, "notes", notes)));
        if (!broken.isEmpty()) {
            throw new Failure(
                    broken.size() == 1 ? "1 path is broken" : broken.size() + " paths are broken");
        }
        out.println("all tested paths work");
    }
}
