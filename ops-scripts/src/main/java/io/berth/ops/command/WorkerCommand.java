package io.berth.ops.command;

import io.berth.config.ConfigurationException;
import io.berth.config.IngressEndpoints;
import io.berth.errors.Errors;
import io.berth.errors.UserError;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.HelpCommand;
import io.berth.ops.cli.Subcommands;
import io.berth.ops.cli.WritingCommand;
import io.berth.ops.install.HostAddress;
import io.berth.ops.install.HostSettings;
import io.berth.ops.install.ServiceUser;
import io.berth.ops.network.PortTable.Opening;
import io.berth.ops.setup.SetUpCommand;
import io.berth.ops.setup.WorkerOptions;
import io.berth.wire.Identity;
import io.berth.wire.NodeProof;
import io.berth.worker.WorkerContext;
import io.berth.worker.load.HostMemory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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
@Subcommands({
    WorkerCommand.JoinCommand.class,
    WorkerCommand.RepairCommand.class,
    HelpCommand.class
})
public final class WorkerCommand {
    private static final String LOGS = "berth.worker.function.log.dir";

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
                        "Address at which clients reach the worker, which also uses the next port, and for links PORT plus 5 (default: this host's address on"
                                + " the route to the nodes, port 20210).")
        private String address;

        @Mixin private WorkerOptions options;

        JoinCommand() {
            super("worker");
        }

        @Override
        protected void setUp(final HostSettings settings) throws IOException {
            Checks.check(
                    options.isolation == null || Platform.INSTALLED.exists(),
                    Errors.needsPlatform("--isolation"));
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
            settings.set("berth.worker.memory.mb", options.memoryMb, defaultMemoryMb(settings));
            settings.set("berth.worker.zone", options.zone, null);
            settings.set("berth.worker.labels", options.labels, null);
            settings.set("berth.worker.isolation", options.isolation, null);
            final Path key = directory(settings, "berth.worker.key", "worker.key");
            final Path code = directory(settings, "berth.worker.code.dir", "code");
            final Path logs = directory(settings, LOGS, "functions");
            final String served =
                    httpAddress(
                            settings, storedAddress(settings.stored(ENDPOINT), WORKER_PORT), self);
            checkChanges(settings);
            HostSettings.makeDirectories(code);
            serviceUser(output).makeDirectory(logs);
            final Identity identity = Identity.loadOrMake(key);
            serviceUser(output).give(key);
            write(settings, WorkerContext::load);
            serviceUser(output).giveWorkerDirectory(logs.toAbsolutePath().getParent());
            out.printf(
                    "worker %s at %s; its key: %s%njars of functions go into %s%n",
                    worker, self, key, code);
            printMemory();
            printFirewall(
                    served,
                    new Opening(
                            "UDP",
                            self.port() + "-" + (self.port() + 1),
                            "clients, front ends, nodes",
                            "payloads and results"),
                    new Opening(
                            "TCP",
                            "" + (self.port() + NodeProof.PORT_OFFSET),
                            hosts(nodes),
                            "logs, retries of calls"),
                    linksAt(self.port(), "clients, front ends, nodes"),
                    new Opening("UDP", responsePorts(), hosts(nodes), "responses of the nodes"));
            out.printf(
                    "%nAuthorise it on the operator's machine:%n  berth keys add %s %s --role worker --ingress %s%n",
                    quoted(worker), identity.publicKey(), quoted(ingress));
            out.printf("%nCheck the host:%n  berth doctor --config %s%n", quoted(file()));
            printStart(settings);
        }

        /**
         * Returns null for an existing worker whose host has the memory that it offers by default.
         */
        private static Integer defaultMemoryMb(final HostSettings settings) {
            final HostMemory host = HostMemory.ofThisHost();
            return settings.isNew() || host.totalMb() < WorkerContext.DEFAULT_MEMORY_MB
                    ? host.offerMb()
                    : null;
        }

        private void printMemory() {
            final int offeredMb = WorkerContext.load(file()).memoryMb();
            out.printf("memory for sandboxes: %s MB%n", offeredMb);
            HostMemory.ofThisHost()
                    .shortage(offeredMb)
                    .ifPresent(line -> output.tell("warning: " + line));
        }
    }

    @Command(
            name = "repair",
            description = {
                "Gives the worker's data directory to the user berth, if it belongs to root.",
                "Run it as root. The Debian package runs it at each upgrade. A running worker needs no restart."
            })
    static final class RepairCommand extends WritingCommand {
        @Option(
                names = "--config",
                paramLabel = "FILE",
                defaultValue = "/etc/berth/worker.properties",
                description = "The worker's settings file (default: ${DEFAULT-VALUE}).")
        private Path config;

        @Override
        public void run() {
            Checks.check(
                    Files.isRegularFile(config),
                    "there are no settings of a worker in "
                            + config
                            + ": run 'berth worker join', or give --config");
            try {
                final ServiceUser service = SetUpCommand.serviceUser(output);
                Checks.check(
                        service.isAvailable(),
                        "run this as root, on a host that has the user berth");
                final String logs = new HostSettings(config).stored(LOGS);
                // A relative path depends on where the worker starts, and 'worker join' writes
                // none.
                final Path data =
                        logs != null && logs.startsWith("/") ? Path.of(logs).getParent() : null;
                out.println(
                        data != null && service.giveWorkerDirectory(data)
                                ? data + " now belongs to the user berth"
                                : "the worker's directory was not changed");
            } catch (final IOException | ConfigurationException ex) {
                throw new UserError(Errors.reason(ex), ex);
            }
        }
    }
}
