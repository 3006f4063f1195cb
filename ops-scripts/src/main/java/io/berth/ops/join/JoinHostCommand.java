package io.berth.ops.join;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.authority.MasterKey;
import io.berth.config.IngressEndpoints;
import io.berth.config.TextFile;
import io.berth.control.ControlChannel;
import io.berth.control.ControlException;
import io.berth.control.EventStoreAddress;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.json.Json;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.InputFile;
import io.berth.ops.install.EventStoreTools;
import io.berth.ops.install.HostAddress;
import io.berth.ops.setup.SetUpCommand;
import io.berth.registry.join.Applicant;
import io.berth.registry.join.HostRole;
import io.berth.registry.join.JoinMessages;
import io.berth.registry.join.JoinMessages.Admission;
import io.berth.registry.join.JoinMessages.Application;
import io.berth.registry.join.JoinToken;
import io.berth.registry.moves.NodeMoves;
import io.berth.tls.LinkSettings;
import io.berth.wire.Identity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import javax.net.ssl.SSLException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth join}. */
@Command(
        name = "join",
        description = {
            "Adds this host to a cluster, or gives this machine an operator's access to it.",
            "Run it as root, unless the token is an operator's. After a failure you can repeat it, which spends no further use of the token."
        })
public final class JoinHostCommand extends HostCommand {
    private static final int PROBE_MS = 2_000;
    private static final int MAX_TOKEN_BYTES = 8 << 10;

    @Parameters(
            arity = "0..1",
            paramLabel = "TOKEN",
            description = "A token from 'berth init' or 'berth token create'.")
    private String text;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description =
                    "Read the token from a file, so that other users cannot see it; - is standard input.")
    private Path tokenFile;

    @Option(
            names = "--replace",
            paramLabel = "HOST",
            description =
                    "Take the place of the dead node that had this address, and revoke its host's keys.")
    private String replace;

    @Option(
            names = "--keep-certificates",
            description =
                    "With --replace, succeed although the old host's certificates and master key stay valid, because its disk is erased.")
    private boolean keepsCertificates;

    @Option(
            names = "--address",
            paramLabel = "HOST",
            description =
                    "Address at which the other hosts reach this one (default: its address on the route to the nodes).")
    private String givenAddress;

    @Option(
            names = "--hosts",
            paramLabel = "HOST,…",
            description =
                    "Grow the single node of 'berth serve' to these three hosts, of which it is the first. The third then joins without this option.")
    private String hosts;

    private String grown = "";
    private JoinToken token;
    private Set<HostRole> roles;
    private String address;

    @Override
    void setUp() throws IOException {
        token = JoinToken.parse(tokenText());
        roles = roles(replace == null ? token.role() : HostRole.NODE);
        Checks.check(
                replace == null || roles.contains(HostRole.NODE),
                "--replace is for a node's host: other hosts simply join");
        address = address();
        if (hosts != null) {
            Checks.check(
                    EventStoreTools.INSTALLED.isEmpty(),
                    "--hosts needs the package berth-balancer, because the cluster has no event store");
            grown =
                    HostAddress.parseAll("--hosts", hosts, SetUpCommand.NODE_PORT).stream()
                            .map(HostAddress::host)
                            .collect(Collectors.joining(","));
        }
        if (roles.contains(HostRole.NODE) && EventStoreTools.INSTALLED.isEmpty()) {
            requireNoEventStore();
        }

        final Admission offer = apply(JoinMessages.CHECK);
        if (!HostService.of(roles).isEmpty()) {
            HostFiles.requireNoOtherCluster(offer.authority());
        }
        if (roles.contains(HostRole.NODE)) {
            RestoreOptions.requireNoOtherData(offer.restore());
        }
        servesPublic |= offer.servesPublic();
        final HostSetup setup =
                prepare(
                        roles,
                        address,
                        offer.nodes(),
                        offer.authority(),
                        links(offer.linkSettings()));

        final Admission cluster = apply(JoinMessages.JOIN);
        if (roles.contains(HostRole.NODE)) {
            HostFiles.writeMasterKey(
                    HostFiles.masterKey(), MasterKey.parse(cluster.masterKey()), output);
            fetchBackup(cluster);
        }
        if (!HostService.of(roles).isEmpty()) {
            HostFiles.writeMetricsToken(cluster.metricsToken(), output);
        }
        if (!cluster.replacement().isEmpty()) {
            NodeMoves.install(HostService.NODE.file(), cluster.replacement());
        }
        if (!grown.isEmpty() && !cluster.missing().isEmpty()) {
            grow(setup, cluster);
            return;
        }
        setup.start(cluster.domain(), false, cluster.frontEnd());
        finish(roles, cluster, () -> apply(JoinMessages.CHECK));
        requireNothingLeftBehind();
    }

    private void grow(final HostSetup setup, final Admission cluster) throws IOException {
        final SecondNode second =
                new SecondNode(cluster, HexFormat.of().parseHex(token.fingerprint()));
        second.copyState();
        setup.start(cluster.domain(), false, cluster.frontEnd());
        await(second::requireElection);
        await(() -> second.callFirst(address, grown));
        awaitServices(roles, cluster);
        out.printf(
                "Two of three nodes run, and the cluster needs both. Now join %s with the same token.%n",
                String.join(
                        "",
                        cluster.missing().stream().filter(host -> !host.equals(address)).toList()));
    }

    /** The store has a member on each node's host, and would silently lose one. */
    private void requireNoEventStore() {
        final byte[] fingerprint = HexFormat.of().parseHex(token.fingerprint());
        for (final String node : IngressEndpoints.addresses(token.ingress())) {
            try {
                ControlChannel.pinned(node, fingerprint)
                        .ask(EventStoreAddress.PATH, null, PROBE_MS);
            } catch (final IOException none) {
                continue; // That node knows of no store, or is not running.
            }
            throw new UserError(Errors.needsPlatform("a node of a cluster with an event store"));
        }
    }

    /**
     * Only a rotation ends what the old disk holds, and that needs the new node to have caught up.
     */
    void requireNothingLeftBehind() {
        if (replace != null && !keepsCertificates) {
            throw new Failure(
                    "this host has joined, but the disk of the one that it replaces has the master key and valid certificates: run 'berth cluster rotate-ca' and then 'berth cluster rotate-master-key', unless that disk is erased (--keep-certificates)");
        }
    }

    /**
     * Returns the command with which a host joins. A shell's echo shows in no list of processes.
     */
    static String commandFor(final String token) {
        return "echo " + token + " | berth join --token-file -";
    }

    /**
     * If the other hosts have started the cluster meanwhile, the node gets its state from the
     * leader.
     */
    private void fetchBackup(final Admission cluster) throws IOException {
        final MasterKey master = MasterKey.parse(cluster.masterKey());
        final ControlChannel first =
                ControlChannel.pinned(
                        IngressEndpoints.addresses(token.ingress()).get(0),
                        HexFormat.of().parseHex(token.fingerprint()));
        await(
                () -> {
                    RestoreOptions.fetch(
                            cluster.restore().isEmpty() ? "" : apply(JoinMessages.CHECK).restore(),
                            first,
                            master,
                            output);
                    return first;
                });
    }

    /** A host that is set up keeps its mode, because an operator may be changing the cluster's. */
    private LinkSettings links(final LinkSettings ofCluster) {
        final LinkSettings own =
                HostService.of(roles).isEmpty() ? ofCluster : HostFiles.links().orElse(ofCluster);
        if (own.mode() != ofCluster.mode()) {
            output.warn(
                    "this host keeps %s=%s, although the cluster has %s: see docs/operate/encryption.md"
                            .formatted(LinkSettings.KEY, own.modeName(), ofCluster.modeName()));
        }
        return own;
    }

    private String tokenText() {
        Checks.check(text == null != (tokenFile == null), "give either TOKEN or --token-file");
        if (text != null) {
            return text;
        }
        Checks.check(
                !tokenFile.toString().contains(JoinToken.PREFIX) || Files.exists(tokenFile),
                "--token-file takes a file: give the token itself without an option");
        try {
            return tokenFile.toString().equals("-")
                    ? new String(InputFile.readInput(MAX_TOKEN_BYTES, "a token"), UTF_8)
                    : String.join("", TextFile.lines(tokenFile, MAX_TOKEN_BYTES));
        } catch (final IOException ex) {
            throw new UserError("cannot read " + tokenFile + ": " + Errors.reason(ex), ex);
        }
    }

    private String address() {
        final HostAddress own =
                givenAddress != null
                        ? host("--address", givenAddress)
                        : HostAddress.parseAll("the token", token.ingress(), SetUpCommand.NODE_PORT)
                                .stream()
                                .filter(HostAddress::isHere)
                                .findFirst()
                                .orElseGet(
                                        () ->
                                                host(
                                                        "--address",
                                                        IngressEndpoints.localAddressTowards(
                                                                token.ingress())));
        Checks.check(own.isHere(), "--address: this host does not have the address " + own.host());
        return own.host();
    }

    private static HostAddress host(final String option, final String host) {
        return HostAddress.parse(option, host, SetUpCommand.NODE_PORT);
    }

    /**
     * Asks each node that proves the token's fingerprint. A refusal ends the command unless another
     * node accepts.
     */
    private Admission apply(final String path) {
        final Map<HostRole, Identity> identities = HostFiles.identities(roles);
        final String user =
                roles.contains(HostRole.NODE) || !roles.contains(HostRole.OPERATOR)
                        ? ""
                        : System.getProperty("user.name")
                                .replaceAll("[^\\w.-]", "_")
                                .replaceFirst("(.{15}).*", "$1");
        final Applicant host =
                Applicant.of(
                        address,
                        user,
                        replace == null ? "" : host("--replace", replace).host(),
                        identities);
        final byte[] body = Json.bytes(Application.of(token, host, identities));
        return await(
                () -> {
                    final Map<String, IOException> failures = new LinkedHashMap<>();
                    for (final String node : IngressEndpoints.addresses(token.ingress())) {
                        try {
                            return ask(
                                    ControlChannel.pinned(
                                            node, HexFormat.of().parseHex(token.fingerprint())),
                                    ControlChannel.request(
                                            path,
                                            JoinMessages.KNOWS_LINKS,
                                            true,
                                            JoinMessages.HOSTS,
                                            grown,
                                            JoinMessages.BALANCER_ONLY,
                                            EventStoreTools.INSTALLED.isEmpty()),
                                    body);
                        } catch (final IOException ex) {
                            failures.put(node, ex);
                        }
                    }
                    throw retryOrFail(failures);
                });
    }

    private static IOException retryOrFail(final Map<String, IOException> failures) {
        for (final IOException failure : failures.values()) {
            if (failure instanceof final ControlException response
                    && response.status() != ControlException.BUSY) {
                throw new Failure(response.getMessage(), response);
            }
        }
        final String reasons =
                failures.entrySet().stream()
                        .map(node -> "TCP " + node.getKey() + ": " + node.getValue().getMessage())
                        .collect(Collectors.joining("; "));
        if (failures.values().stream().anyMatch(ControlException.class::isInstance)) {
            return new IOException("no node can admit a host now: " + reasons);
        }
        throw new Failure(
                failures.values().stream().anyMatch(SSLException.class::isInstance)
                        ? "no node has proved the token's fingerprint, so the token was not sent. Check that it is this cluster's: "
                                + reasons
                        : "no node responds. Check that the nodes run and that their firewalls admit this host: "
                                + reasons);
    }
}
