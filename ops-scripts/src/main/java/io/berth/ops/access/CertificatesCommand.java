package io.berth.ops.access;

import io.berth.catalog.TenantDocuments;
import io.berth.client.ClusterHandle;
import io.berth.config.TextFile;
import io.berth.control.AnyNode;
import io.berth.control.ControlJson;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ConnectOptions;
import io.berth.ops.cli.HelpCommand;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.cli.Subcommands;
import io.berth.ops.local.LocalMasterKey;
import io.berth.ops.output.TextTable;
import io.berth.registry.acme.AcmeRoutes;
import io.berth.registry.node.AcmeAccount;
import io.berth.registry.node.ClusterProfile;
import io.berth.text.PlainText;
import io.berth.tls.PemFile;
import io.berth.tls.SecureUrls;
import io.berth.wire.NameText;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code berth certificates …}. */
@Command(
        name = "certificates",
        description =
                "Gets certificates for the front ends' public port from an ACME server, such as Let's Encrypt.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({
    CertificatesCommand.Enable.class,
    CertificatesCommand.ListAll.class,
    CertificatesCommand.Replace.class,
    CertificatesCommand.Disable.class,
    HelpCommand.class
})
public final class CertificatesCommand {
    private static final int RESPONSE_MS = 120_000;

    /** A command that asks the leader. */
    abstract static class AcmeCommand extends ReportingCommand {
        @Mixin ConnectOptions connection;

        abstract Map<String, ?> use(AnyNode nodes, TenantDocuments documents) throws IOException;

        /** Validates the arguments before the command connects. */
        void check() {}

        @Override
        protected final boolean jsonReplacesText() {
            return true;
        }

        @Override
        protected final void execute() {
            check();
            final ClusterHandle handle = connection.nodes().handle();
            try (AdminSession cluster = connection.connect()) {
                writeJson(
                        use(
                                new AnyNode(handle.ingress(), handle::identity),
                                new TenantDocuments(cluster.catalog(output::warn).storage)));
            } catch (final IOException ex) {
                throw new Failure(Errors.reason(ex), ex);
            }
        }
    }

    @Command(
            name = "enable",
            description = {
                "Creates an account at an ACME server, from which the leader then orders and renews the certificates.",
                "The server must reach a front end on port 80 under each name. Repeat the command to retry failed names at once."
            })
    static final class Enable extends AcmeCommand {
        private static final String LETS_ENCRYPT = "https://acme-v02.api.letsencrypt.org/directory";
        private static final int MAX_KEY_BYTES = 4 << 10;
        private static final int MAX_AUTHORITIES = 8;

        @Option(
                names = "--server",
                paramLabel = "URL",
                description =
                        "URL of the server's directory (default: as before, or Let's Encrypt).")
        private String server;

        @Option(names = "--accept-terms", description = "Accept the server's terms of service.")
        private boolean acceptsTerms;

        @Option(
                names = "--email",
                paramLabel = "ADDRESS",
                description = "Where the server may send notices about a new account.")
        private String email = "";

        @Option(
                names = "--ca",
                paramLabel = "FILE",
                description = "The private CA of the server's own HTTPS certificate, in PEM.")
        private Path authority;

        @Option(
                names = "--key-id",
                paramLabel = "ID",
                description = "ID of the external account, if the server needs one.")
        private String keyId = "";

        @Option(
                names = "--mac-key-file",
                paramLabel = "FILE",
                description = "File with the HMAC key of that account.")
        private Path macKey;

        private String authorities;
        private String macKeyText;

        @Override
        void check() {
            Checks.check(
                    server == null
                            || server.strip().matches("https://.*")
                                    && SecureUrls.parse(server.strip()) != null,
                    "--server is the https URL of an ACME directory");
            Checks.check(
                    email.strip().matches("|[^@\\s,?]+@[^@\\s,?]+"),
                    "--email is one address, such as ops@example.com");
            Checks.check(
                    keyId.isBlank() == (macKey == null),
                    "give both --key-id and --mac-key-file, or neither");
            authorities = authority == null ? "" : authorities();
            macKeyText = macKey == null ? "" : read(macKey, MAX_KEY_BYTES).strip();
        }

        private String authorities() {
            try {
                final List<X509Certificate> all =
                        new PemFile(read(authority, 1 << 20)).certificates();
                Checks.check(
                        !all.isEmpty() && all.size() <= MAX_AUTHORITIES,
                        "--ca: "
                                + authority
                                + " must have 1 to "
                                + MAX_AUTHORITIES
                                + " certificates in PEM");
                return PemFile.format(all);
            } catch (final GeneralSecurityException damaged) {
                throw new UserError(
                        "--ca: " + authority + " has a damaged certificate: copy it again",
                        damaged);
            }
        }

        private static String read(final Path file, final int maxBytes) {
            try {
                return String.join("\n", TextFile.lines(file, maxBytes));
            } catch (final CharacterCodingException notText) {
                throw new UserError("cannot read " + file + ": save it as text in UTF-8", notText);
            } catch (final IOException ex) {
                throw new UserError("cannot read " + file + ": " + Errors.reason(ex), ex);
            }
        }

        @Override
        Map<String, ?> use(final AnyNode nodes, final TenantDocuments documents)
                throws IOException {
            nameCell(connection.name());
            if (connection.isLocal()) {
                LocalMasterKey.ensure(connection.localCluster());
            }
            final Optional<AcmeAccount> known =
                    AcmeAccount.in(documents.read(NameText.CLUSTER_TENANT, AcmeAccount.SECTION))
                            .filter(
                                    account ->
                                            server == null
                                                    || account.server().equals(server.strip()));
            final AcmeRoutes.Enrolment enrolment =
                    new AcmeRoutes.Enrolment(
                            known.map(AcmeAccount::server)
                                    .orElse(server == null ? LETS_ENCRYPT : server.strip()),
                            authority == null
                                    ? known.map(AcmeAccount::authorities).orElse("")
                                    : authorities,
                            email.strip(),
                            acceptsTerms,
                            keyId.strip(),
                            macKeyText);
            nodes.askInPrivate(AcmeRoutes.ENABLE, ControlJson.write(enrolment), RESPONSE_MS);
            out.println(
                    "The cluster orders its public certificates from "
                            + enrolment.server()
                            + ": see 'berth certificates list'.");
            if (!ClusterProfile.read(documents).servesPublic()) {
                output.warn(
                        "only front ends with public ports use them: see docs/operate/public.md");
            }
            return Map.of("server", enrolment.server());
        }
    }

    @Command(
            name = "list",
            description =
                    "Lists the public certificates, and the hosts whose last order has failed.")
    static final class ListAll extends AcmeCommand {
        @Override
        Map<String, ?> use(final AnyNode nodes, final TenantDocuments documents)
                throws IOException {
            final AcmeRoutes.Listing listing =
                    ControlJson.read(
                            nodes.ask(AcmeRoutes.LIST, null, RESPONSE_MS),
                            AcmeRoutes.Listing.class);
            TextTable.of(listing.hosts())
                    .column("HOST", AcmeRoutes.Host::name)
                    .column("EXPIRES", AcmeRoutes.Host::expires)
                    .column("PROBLEM", host -> PlainText.printable(host.problem()))
                    .print(out);
            out.println(
                    listing.server().isEmpty()
                            ? "The cluster has no ACME server: see 'berth certificates enable --help'."
                            : "The ACME server is " + listing.server());
            return Map.of("server", listing.server(), "hosts", listing.hosts());
        }
    }

    @Command(
            name = "replace",
            description = {
                "Replaces all public certificates with ones that have new keys, and then revokes them at the ACME server.",
                "The leader does that in the background, and each certificate is served until it has the next."
            })
    static final class Replace extends AcmeCommand {
        @Override
        Map<String, ?> use(final AnyNode nodes, final TenantDocuments documents)
                throws IOException {
            nameCell(connection.name());
            final int count = AcmeAccount.replaceCertificates(documents);
            out.println(
                    count == 0
                            ? "The cluster has no public certificates."
                            : "The leader replaces and revokes "
                                    + count
                                    + " public certificate(s): see 'berth certificates list'.");
            return Map.of("certificates", count);
        }
    }

    @Command(
            name = "disable",
            description =
                    "Deletes the account and its certificates from the cluster and its front ends.")
    static final class Disable extends AcmeCommand {
        @Override
        Map<String, ?> use(final AnyNode nodes, final TenantDocuments documents)
                throws IOException {
            nameCell(connection.name());
            final boolean wereEnabled = AcmeAccount.remove(documents);
            out.println("The cluster has no ACME server" + (wereEnabled ? " any more." : "."));
            return Map.of("wereEnabled", wereEnabled);
        }
    }
}
