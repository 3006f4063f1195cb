package io.berth.ops.command;

import io.berth.node.member.NodeAccess;
import io.berth.node.member.NodeConfiguration;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.HelpCommand;
import io.berth.ops.cli.Subcommands;
import io.berth.ops.install.EventStoreTools;
import io.berth.ops.install.HostAddress;
import io.berth.ops.install.HostSettings;
import io.berth.ops.join.MasterKeyCommand;
import io.berth.ops.network.PortTable.Opening;
import io.berth.ops.setup.SetUpCommand;
import io.berth.tls.LinkSettings;
import io.berth.wire.Identity;
import io.berth.wire.PublicKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code berth node …}. */
@Command(
        name = "node",
        description = "Sets up this host as a node.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({NodeCommand.InitCommand.class, MasterKeyCommand.class, HelpCommand.class})
public final class NodeCommand {
    @Command(
            name = "init",
            description = {
                "Writes a node's settings and key and its event store member's settings, and prints which ports to open.",
                "Run the same command on every node's host, including a host that replaces a failed one. The command "
                        + "starts nothing and deletes nothing."
            })
    static final class InitCommand extends SetUpCommand {
        private static final int PORTS = 5;
        private static final String ID = "berth.node.id";
        private static final String MEMBERS = "berth.cluster.members";

        @Option(
                names = "--nodes",
                required = true,
                paramLabel = "HOST[:PORT],…",
                description =
                        "Addresses of all nodes, in the same order on every host. A node uses five ports, or six with links, starting at PORT "
                                + "(default: 20110).")
        private String addresses;

        @Option(
                names = "--id",
                paramLabel = "N",
                description =
                        "Position of this node in --nodes, from 0 (default: the position of this host's address).")
        private Integer id;

        @Option(
                names = "--operator",
                paramLabel = "PUBLIC-KEY",
                description =
                        "Public key of a new cluster's first operator, as 'berth keys make' prints it.")
        private String operator;

        @Option(
                names = "--open",
                description =
                        "Set up no operator: anyone who can reach the new cluster has full access.")
        private boolean open;

        @Option(
                names = "--allow-clear-text",
                description =
                        "Set up a node of a cluster without links, whose calls and Raft log anyone on the network can read and forge.")
        private boolean allowsClearText;

        InitCommand() {
            super("node");
        }

        @Override
        protected void setUp(final HostSettings settings) throws IOException {
            final List<HostAddress> nodes = HostAddress.parseAll("--nodes", addresses, NODE_PORT);
            Checks.check(
                    nodes.stream().flatMap(node -> ports(node).stream()).distinct().count()
                            == PORTS * nodes.size(),
                    "--nodes: two nodes have the same address; on one host their ports must be 5 apart");
            Checks.check(operator == null || !open, "--operator and --open exclude each other");
            Checks.check(
                    operator != null || open || !settings.isNew(),
                    "--operator is missing: the public key that 'berth keys make' prints on the operator's machine");
            final int place = place(nodes);
            Checks.check(
                    settings.stored(ID) == null
                            || settings.stored(ID).equals(Integer.toString(place)),
                    file()
                            + " is of node "
                            + settings.stored(ID)
                            + ", not "
                            + place
                            + ": keep the order of --nodes");
            final HostAddress self = nodes.get(place);
            settings.set(ID, place, null);
            settings.set(MEMBERS, members(nodes), null);
            directory(settings, "berth.node.dir", "");
            settings.set(
                    "berth.keys.operator",
                    operator == null ? null : PublicKey.parse(operator),
                    null);
            final String served =
                    httpAddress(settings, formerHttpAddress(settings, place), self.plus(1));
            if (allowsClearText && !settings.has(LinkSettings.KEY)) {
                settings.set(LinkSettings.KEY, "off", null);
            }
            checkChanges(settings);
            write(settings, draft -> check(NodeConfiguration.load(draft), settings, self));
            final Path data = NodeConfiguration.load(file()).nodeDir();
            serviceUser(output).makeDirectory(data);
            final Path key = data.resolve(NodeAccess.KEY_FILE);
            Identity.loadOrMake(key);
            serviceUser(output).give(key);
            out.printf(
                    "node %s of %s at %s; its key and data: %s%n", place, nodes.size(), self, data);
            printNextSteps(settings, nodes, self, served);
            EventStoreTools.INSTALLED.ifPresent(
                    store -> store.setUpMember(file(), out, output.err()));
        }

        private void check(
                final NodeConfiguration node, final HostSettings settings, final HostAddress self) {
            Checks.check(
                    !node.lacksChoiceOfLinks(),
                    "this node would send calls and its Raft log in clear text: copy the cluster's master.key and ca.crt to %s, run 'berth node master-key --config %s' for a new cluster, or add --allow-clear-text"
                            .formatted(file().getParent(), quoted(file())));
            Checks.check(
                    allowsClearText
                            || self.isLoopback()
                            || settings.stored(LinkSettings.KEY) != null
                            || Files.exists(node.access().masterKey()),
                    "a node needs the cluster's master key: copy it from another node's host to "
                            + node.access().masterKey());
        }

        private void printNextSteps(
                final HostSettings settings,
                final List<HostAddress> nodes,
                final HostAddress self,
                final String served) {
            printFirewall(
                    served,
                    new Opening(
                            "UDP",
                            "" + self.port(),
                            "nodes, workers, front ends, clients, operators",
                            "sessions"),
                    new Opening(
                            "UDP",
                            (self.port() + 1)
                                    + "-"
                                    + (self.port() + PORTS - 1)
                                    + ", "
                                    + responsePorts(),
                            hosts(nodes),
                            "the Raft log"),
                    new Opening(
                            "TCP",
                            "" + self.port(),
                            "operators, owners, front ends, nodes, workers",
                            "code, berth cluster, berth top"),
                    linksAt(self.port(), "nodes, workers, front ends, clients, operators"));
            out.printf("%nCheck the host:%n  berth doctor --config %s%n", quoted(file()));
            printStart(settings);
            out.printf(
                    "%nA new cluster starts once all its nodes are running. Then run, as its operator:%n  berth cluster status"
                            + " --ingress %s%n",
                    quoted(HostAddress.join(nodes)));
        }

        private static String members(final List<HostAddress> nodes) {
            return IntStream.range(0, nodes.size())
                    .mapToObj(node -> node + "," + HostAddress.join(ports(nodes.get(node))))
                    .collect(Collectors.joining("|"));
        }

        private static HostAddress formerHttpAddress(final HostSettings settings, final int place) {
            for (final String member :
                    Objects.toString(settings.stored(MEMBERS), "").split("\\|")) {
                final String[] fields = member.split(",");
                if (fields.length > 1 && fields[0].strip().equals(Integer.toString(place))) {
                    final HostAddress ingress = storedAddress(fields[1], NODE_PORT);
                    return ingress == null ? null : ingress.plus(1);
                }
            }
            return null;
        }

        private static List<HostAddress> ports(final HostAddress node) {
            return IntStream.range(0, PORTS).mapToObj(node::plus).toList();
        }

        private int place(final List<HostAddress> nodes) {
            if (id != null) {
                Checks.check(
                        id >= 0 && id < nodes.size(),
                        "--id is 0 to " + (nodes.size() - 1) + ", not " + id);
                return id;
            }
            final List<HostAddress> here = nodes.stream().filter(HostAddress::isHere).toList();
            Checks.check(
                    here.size() == 1,
                    "this host has "
                            + (here.isEmpty() ? "none" : here.size())
                            + " of the addresses in --nodes: correct them, or choose the node with --id");
            return nodes.indexOf(here.get(0));
        }
    }
}
