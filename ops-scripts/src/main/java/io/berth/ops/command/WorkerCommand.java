package io.berth.ops.command;

import io.berth.config.IngressEndpoints;
import io.berth.ops.Subcommands;
import io.berth.ops.install.HostAddress;
import io.berth.ops.install.HostSettings;
import io.berth.wire.Identity;
import io.berth.wire.NodeProof;
import io.berth.worker.WorkerContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth worker …}. */
@Command(
        name = "worker",
        description = {
            "Sets up this host as a worker.",
            "To manage the workers of a running cluster, use 'berth workers'."
        },
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({WorkerCommand.JoinCommand.class, HelpCommand.class})
public final class WorkerCommand {
    @Command(
            name = "join",
            description = {
                "Writes a worker's settings and key, and prints how to authorise it and which ports to open.",
                "The command starts nothing and keeps an existing key."
            })
    static final class JoinCommand extends SetUpCommand {
        private static final int WORKER_PORT = 20_210;
        private static final String ENDPOINT = "berth.worker.endpoint";

        @Parameters(
                index = "0",
                paramLabel = "NAME",
                description = "Name of the worker, unique in the cluster.")
        private String name;

        @Option(
                names = {"--nodes", "--ingress"},
                required = true,
                paramLabel = "HOST[:PORT],…",
                description = "Addresses of all nodes, as for 'berth node init'.")
        private String addresses;

        @Option(
                names = "--address",
                paramLabel = "HOST[:PORT]",
                description =
                        "Address at which clients reach the worker, which also uses the next port (default: this host's address on"
                                + " the route to the nodes, port 20210).")
        private String address;

        @Option(
                names = "--memory",
                paramLabel = "MB",
                converter = MegabytesConverter.class,
                description = "Memory that the worker offers to sandboxes (default: 4096).")
        private Integer memoryMb;

        @Option(
                names = "--zone",
                paramLabel = "N",
                description = "The worker's failure zone, 0 to 63 (default: 0).")
        private Integer zone;

        @Option(
                names = "--labels",
                paramLabel = "LABEL,…",
                description = "Labels that functions can require.")
        private String labels;

        JoinCommand() {
            super("worker");
        }

        @Override
        void setUp(final HostSettings settings) throws IOException {
            final List<HostAddress> nodes = HostAddress.parseAll("--nodes", addresses, NODE_PORT);
            final String ingress = HostAddress.join(nodes);
            final String known = address == null ? settings.stored(ENDPOINT) : address;
            final HostAddress self =
                    HostAddress.parse(
                            "--address",
                            known == null ? IngressEndpoints.localAddressTowards(ingress) : known,
                            WORKER_PORT);
            final String worker = settings.set("berth.worker.name", name, null);
            settings.set("berth.cluster.ingress", ingress, null);
            settings.set(ENDPOINT, self, null);
            settings.set("berth.worker.memory.mb", memoryMb, null);
            settings.set("berth.worker.zone", zone, null);
            settings.set("berth.worker.labels", labels, null);
            final Path key = directory(settings, "berth.worker.key", "worker.key");
            final Path code = directory(settings, "berth.worker.code.dir", "code");
            final Path logs = directory(settings, "berth.worker.function.log.dir", "functions");
            final String served =
                    httpAddress(
                            settings, storedAddress(settings.stored(ENDPOINT), WORKER_PORT), self);
            checkChanges(settings);
            HostSettings.makeDirectories(code);
            HostSettings.makeForService(logs);
            final Identity identity = Identity.loadOrMake(key);
            HostSettings.giveToService(key);
            write(settings, WorkerContext::load);
            out.printf(
                    "worker %s at %s; its key: %s%njars of functions go into %s%n",
                    worker, self, key, code);
            printFirewall(
                    served,
                    new Opening(
                            "UDP",
                            self.port() + "-" + (self.port() + 1),
                            "clients",
                            "payloads and results"),
                    new Opening(
                            "TCP",
                            "" + (self.port() + NodeProof.PORT_OFFSET),
                            hosts(nodes),
                            "logs, retries of calls"),
                    new Opening("UDP", ephemeralPorts(), hosts(nodes), "responses of the nodes"));
            out.printf(
                    "%nAuthorise it on the operator's machine:%n  berth keys add %s %s --role worker --ingress %s%n",
                    quoted(worker), identity.publicKey(), quoted(ingress));
            printStart(settings);
        }
    }
}
