package io.berth.ops.command;

import io.berth.config.ConfigurationException;
import io.berth.config.IngressEndpoints;
import io.berth.errors.Errors;
import io.berth.errors.UserError;
import io.berth.front.BerthFrontEnd;
import io.berth.front.FrontEndSettings;
import io.berth.front.access.AccessKey;
import io.berth.front.access.AccessKeys;
import io.berth.front.tls.FrontTlsSettings;
import io.berth.metrics.HttpAddress;
import io.berth.ops.access.AccessKeyOptions;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.HelpCommand;
import io.berth.ops.cli.Names;
import io.berth.ops.cli.Subcommands;
import io.berth.ops.cli.WritingCommand;
import io.berth.ops.install.HostAddress;
import io.berth.ops.install.HostSettings;
import io.berth.ops.local.LocalFrontEnds;
import io.berth.ops.local.ServedDirectory;
import io.berth.ops.network.PortTable.Opening;
import io.berth.ops.setup.SetUpCommand;
import io.berth.storage.PrivateFiles;
import io.berth.wire.Identity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth front-end …}. */
@Command(
        name = "front-end",
        description = "Sets up a front end, which serves AWS Lambda's API, and its access keys.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({
    FrontEndCommand.InitCommand.class,
    FrontEndCommand.AddKeyCommand.class,
    FrontEndCommand.LinkCommand.class,
    HelpCommand.class
})
public final class FrontEndCommand {

    @Command(
            name = "init",
            description = {
                "Writes a front end's settings and key, and prints how to authorise it and which ports to open.",
                "The command starts nothing and keeps existing keys."
            })
    static final class InitCommand extends SetUpCommand {
        @Option(
                names = {"--nodes", "--ingress"},
                required = true,
                paramLabel = "HOST[:PORT],…",
                description = "Addresses of all nodes, as for 'berth node init'.")
        private String addresses;

        InitCommand() {
            super("front-end");
        }

        /** The service may not create files in that directory. */
        private void prepareNodesFile(final Path file) throws IOException {
            if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
                serviceUser(output).give(Files.createFile(file));
            }
        }

        @Override
        protected void setUp(final HostSettings settings) throws IOException {
            final List<HostAddress> nodes = HostAddress.parseAll("--nodes", addresses, NODE_PORT);
            final String ingress =
                    settings.set(FrontEndSettings.INGRESS, HostAddress.join(nodes), null);
            final HostAddress self =
                    HostAddress.parse(
                            "--http",
                            IngressEndpoints.localAddressTowards(ingress),
                            FrontEndSettings.DEFAULT_PORT);
            final String served =
                    settings.set(
                            HttpAddress.KEY,
                            http != null && http.matches("\\d+") ? self.host() + ':' + http : http,
                            self);
            final Path key = directory(settings, FrontEndSettings.KEY, "front-end.key");
            final Path accessKeys =
                    directory(settings, FrontEndSettings.ACCESS_KEYS, AccessKeys.FILE_NAME);
            checkChanges(settings);
            HostSettings.makeDirectories(key.getParent());
            final Identity identity = Identity.loadOrMake(key);
            serviceUser(output).give(key);
            prepareNodesFile(key.resolveSibling(BerthFrontEnd.NODES_FILE));
            serviceUser(output)
                    .give(
                            PrivateFiles.createDirectory(
                                    key.resolveSibling(FrontTlsSettings.DIRECTORY)));
            AccessKeys.loadOrMake(accessKeys);
            serviceUser(output).give(accessKeys);
            write(settings, draft -> FrontEndSettings.load(draft, warning -> {}));
            final HostAddress kept = http == null ? storedAddress(served, self.port()) : null;
            if (kept != null && !kept.isHere()) {
                output.err()
                        .printf(
                                "berth: this host does not have the address of %s=%s; change it with --update --http %s%n",
                                HttpAddress.KEY, served, self.host() + ':' + kept.port());
            }
            out.printf("front end at %s; its key: %s%n", served, key);
            printFirewall(
                    "",
                    new Opening(
                            "TCP",
                            served.replaceAll(".*:|/", ""),
                            "users, workers, monitoring",
                            "Lambda's API, web console, /metrics"),
                    new Opening(
                            "UDP",
                            responsePorts(),
                            hosts(nodes) + ", workers",
                            "responses and results"));
            out.printf(
                    "%nAuthorise it on the operator's machine, for all tenants that it serves:%n  berth keys add %s %s --role "
                            + "owner --tenants default --ingress %s%n",
                    quoted("front-end-" + self.host()), identity.publicKey(), quoted(ingress));
            out.printf(
                    "%nCreate an access key, or copy %s from another front end:%n  berth front-end add-key default --config "
                            + "%s%n",
                    accessKeys, quoted(file()));
            printStart(settings);
        }
    }

    /** A command about the access keys of a front end on this host. */
    abstract static class AccessCommand extends WritingCommand {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "TENANT",
                defaultValue = "default",
                description = "Tenant whose functions may be accessed (default: ${DEFAULT-VALUE}).")
        String tenant;

        @Option(
                names = "--config",
                paramLabel = "FILE",
                description =
                        "The front end's settings file (default: that of the local cluster, otherwise "
                                + "/etc/berth/front-end.properties).")
        private Path config;

        @Option(
                names = "--dir",
                paramLabel = "DIR",
                description = "Directory of the local cluster (default: .berth).")
        private Path directory;

        abstract void handle(Path file, FrontEndSettings settings) throws IOException;

        @Override
        public final void run() {
            Names.check("TENANT", tenant);
            Checks.check(config == null || directory == null, "give --config or --dir, not both");
            final Path file = file().toAbsolutePath().normalize();
            Checks.check(
                    Files.exists(file),
                    "no front end has its settings in "
                            + file
                            + ": 'berth cluster start' or 'berth front-end init' sets one up");
            try {
                handle(file, FrontEndSettings.load(file, warning -> {}));
            } catch (final IOException | ConfigurationException ex) {
                throw new UserError(Errors.reason(ex), ex);
            }
        }

        private Path file() {
            if (config != null) {
                return config;
            }
            final Path home = directory == null ? Path.of(".berth") : directory;
            final Path local =
                    ServedDirectory.isIn(home)
                            ? new ServedDirectory(home).frontEndFile()
                            : LocalFrontEnds.settingsIn(home);
            return directory != null || Files.exists(local)
                    ? local
                    : Path.of("/etc/berth/front-end.properties");
        }
    }

    @Command(
            name = "add-key",
            description = {
                "Creates an access key for a tenant, and prints it as environment variables for AWS clients.",
                "To revoke a key, delete its line from the access key file."
            })
    static final class AddKeyCommand extends AccessCommand {
        @Mixin private AccessKeyOptions limits;

        @Override
        void handle(final Path file, final FrontEndSettings settings) throws IOException {
            final boolean isFirst = settings.accessKeys() == null;
            final AccessKeys keys =
                    isFirst
                            ? AccessKeys.loadOrMake(file.resolveSibling(AccessKeys.FILE_NAME))
                            : settings.accessKeys();
            final AccessKey key = keys.add(tenant, limits.isInvokeOnly, limits.expires);
            if (isFirst) {
                final HostSettings changed = new HostSettings(file);
                changed.set(FrontEndSettings.ACCESS_KEYS, keys.file(), null);
                changed.write(draft -> {});
                SetUpCommand.serviceUser(output).give(keys.file());
            }
            out.printf(
                    "export AWS_ENDPOINT_URL=%s%nexport AWS_ACCESS_KEY_ID=%s%nexport AWS_SECRET_ACCESS_KEY=%s%n",
                    SetUpCommand.quoted(settings.apiUrl()), key.id(), key.secret());
            if (settings.tls().issued() != null) {
                out.println(
                        "export AWS_CA_BUNDLE="
                                + SetUpCommand.quoted(settings.tls().internal().authority()));
            }
            output.err()
                    .println(
                            "added to "
                                    + keys.file()
                                    + (limits.expires == null
                                            ? ""
                                            : ", valid until " + limits.expires)
                                    + (isFirst
                                            ? "; restart the front end: until then it "
                                                    + (settings.usesClusterAccess()
                                                            ? "denies the key"
                                                            : "requires no key")
                                            : "; a front end that was started with this file reads it within a second, and any other needs a restart"));
            if (settings.usesClusterAccess()) {
                output.warn(
                        "this key is only in that file; 'berth access-keys create' creates one for all front ends");
            }
        }
    }

    @Command(
            name = "link",
            description = {
                "Prints a link to the web console.",
                "If the front end uses access keys, anyone with the link can see and invoke the tenant's functions and "
                        + "read their logs."
            })
    static final class LinkCommand extends AccessCommand {
        @Option(
                names = "--valid",
                paramLabel = "DURATION",
                defaultValue = "12h",
                description = "How long the link is valid (default: ${DEFAULT-VALUE}).")
        private Duration valid;

        @Override
        void handle(final Path file, final FrontEndSettings settings) {
            out.println(
                    settings.apiUrl()
                            + '/'
                            + (settings.requiresAccessKeys() ? "#ticket=" + ticket(settings) : ""));
        }

        private String ticket(final FrontEndSettings settings) {
            return AccessKey.forConsole(
                            settings.accessKeys() == null ? List.of() : settings.accessKeys().all(),
                            tenant)
                    .orElseThrow(
                            () ->
                                    new UserError(
                                            "tenant "
                                                    + tenant
                                                    + (settings.usesClusterAccess()
                                                            ? " has no suitable key in this front end's file: for the cluster's keys, run 'berth access-keys link'"
                                                            : " has no access key that allows the web console: create one with 'berth front-end add-key'")))
                    .ticket(Instant.now().plus(valid));
        }
    }
}
