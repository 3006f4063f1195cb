package io.berth.ops.events;

import io.berth.config.ResponsePorts;
import io.berth.events.member.EventStoreSettings;
import io.berth.metrics.HttpAddress;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.member.NodeConfiguration;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.Output;
import io.berth.ops.install.HostAddress;
import io.berth.ops.install.HostSettings;
import io.berth.ops.install.MemberSettings;
import io.berth.ops.network.PortTable.Opening;
import io.berth.ops.setup.SetUpCommand;
import io.berth.tls.LinkSettings;
import io.berth.tls.TlsSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code berth events init}, which is also the second half of {@code berth node init}. */
@Command(
        name = "init",
        description = {
            "Writes the settings of an event store member for the node on this host.",
            "Run it on every node's host to add the store to an existing cluster. The command starts nothing."
        })
public final class EventsInitCommand extends SetUpCommand {
    @Option(
            names = "--node",
            paramLabel = "FILE",
            defaultValue = "/etc/berth/node.properties",
            description =
                    "The node's settings, next to which the member's are written (default: ${DEFAULT-VALUE}).")
    private Path nodeFile;

    EventsInitCommand() {
        super("events");
    }

    /** Sets up the member of a node whose settings have just been written. */
    public static void follow(final Path nodeFile, final Output output) {
        final EventsInitCommand command = new EventsInitCommand();
        command.nodeFile = nodeFile;
        command.update = true;
        command.writeTo(output);
        command.run();
    }

    @Override
    protected Path file() {
        Checks.check(
                Files.isRegularFile(nodeFile),
                "there are no settings of a node in "
                        + nodeFile
                        + ": run 'berth node init', or give --node");
        return MemberSettings.fileFor(nodeFile.toAbsolutePath().normalize());
    }

    /**
     * Only a new member follows its node, because operators change the mode one service at a time.
     */
    @Override
    protected void followCluster(final HostSettings settings) {
        final HostSettings ofNode = new HostSettings(nodeFile);
        for (final String key : List.of(TlsSettings.KEY, LinkSettings.KEY, LinkSettings.EXCEPT)) {
            settings.set(key, ofNode.stored(key), null);
        }
    }

    @Override
    protected void setUp(final HostSettings settings) throws IOException {
        Checks.check(
                config == null || super.file().equals(file()),
                "backup, restore and resize expect the member's settings in "
                        + file()
                        + ": omit --config, and name the node's settings with --node");
        final NodeConfiguration node = NodeConfiguration.load(nodeFile);
        final String stored = settings.stored(MemberEndpoints.KEY);
        final List<MemberEndpoints> former =
                stored == null ? List.of() : MemberEndpoints.parse(stored);
        final List<MemberEndpoints> members = MemberSettings.members(node.members(), former);
        settings.set(EventStoreSettings.NODE_KEY, nodeFile.toAbsolutePath().normalize(), null);
        settings.set("berth.node.id", node.nodeId(), null);
        settings.set(MemberEndpoints.KEY, MemberEndpoints.format(members), null);
        settings.set(
                "berth.node.dir",
                data == null ? null : data.toAbsolutePath().normalize(),
                MemberSettings.directoryFor(node));
        final HostSettings ofNode = new HostSettings(nodeFile);
        for (final String key :
                List.of("berth.cluster.sources", "berth.failover.profile", ResponsePorts.KEY)) {
            settings.set(key, null, ofNode.stored(key));
        }
        final HostAddress own = consensusAddress(members, node);
        // Metrics need no key, so they are exposed no further than the node's.
        final String metrics = ofNode.stored(HttpAddress.KEY);
        final String host = metrics == null ? "127.0.0.1" : MemberEndpoints.host(metrics);
        final String served =
                httpAddress(
                        settings,
                        consensusAddress(former, node),
                        new HostAddress(host, own.port()));
        checkChanges(settings);
        write(
                settings,
                draft ->
                        Checks.check(
                                !EventStoreSettings.load(draft, line -> {})
                                        .member()
                                        .nodeDir()
                                        .equals(node.nodeDir()),
                                "--data must differ from the node's directory"));
        final NodeConfiguration member = MemberSettings.load(file());
        serviceUser(output).makeDirectory(member.nodeDir());
        out.printf(
                "event store member %s of %s at %s; its data: %s%n",
                member.nodeId(), members.size(), member.self().ingress(), member.nodeDir());
        printNextSteps(settings, member, served);
    }

    private void printNextSteps(
            final HostSettings settings, final NodeConfiguration member, final String served) {
        final List<String> ports =
                MemberSettings.addresses(member.self()).stream()
                        .map(address -> "" + MemberEndpoints.port(address))
                        .toList();
        printFirewall(
                served,
                new Opening(
                        "UDP",
                        String.join(",", ports.subList(1, ports.size())),
                        "nodes",
                        "the event store's Raft log"),
                new Opening(
                        "TCP",
                        ports.get(0),
                        "nodes, workers, front ends, clients, operators",
                        "events, schedules and usage"),
                linksAt(MemberEndpoints.port(member.self().ingress()), "nodes"),
                new Opening("UDP", responsePorts(), "nodes, workers", "responses and results"));
        out.printf("%nCheck the host:%n  berth doctor --config %s%n", quoted(file()));
        printStart(settings);
        out.printf(
                "%nA new store starts once all its members are running. They are clients of the workers, so the"
                        + " workers' firewalls must admit this host.%n");
    }

    /** Returns the endpoint whose TCP port serves metrics, or null if the node has no member. */
    private static HostAddress consensusAddress(
            final List<MemberEndpoints> members, final NodeConfiguration node) {
        return members.stream()
                .filter(member -> member.id() == node.nodeId())
                .map(MemberEndpoints::consensus)
                .map(
                        address ->
                                new HostAddress(
                                        MemberEndpoints.host(address),
                                        MemberEndpoints.port(address)))
                .findFirst()
                .orElse(null);
    }
}
