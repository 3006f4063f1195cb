package io.berth.ops.join;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.authority.MasterKey;
import io.berth.authority.MasterKeyFile;
import io.berth.config.AddressList;
import io.berth.control.AuthoritySurvey;
import io.berth.control.ControlChannel;
import io.berth.errors.UserError;
import io.berth.json.Json;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.network.PortList;
import io.berth.ops.cli.Checks;
import io.berth.ops.install.HostAddress;
import io.berth.ops.output.Choices;
import io.berth.ops.setup.SetUpCommand;
import io.berth.registry.backup.BackupIndex;
import io.berth.registry.join.Applicant;
import io.berth.registry.join.HostRole;
import io.berth.registry.join.JoinMessages;
import io.berth.registry.join.JoinMessages.Admission;
import io.berth.registry.join.JoinMessages.Founding;
import io.berth.registry.join.JoinToken;
import io.berth.registry.join.StoredToken;
import io.berth.routes.HostNames;
import io.berth.tls.ClusterTls;
import io.berth.tls.LinkSettings;
import io.berth.tls.PemFile;
import io.berth.tls.TlsSettings;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code berth init}. */
@Command(
        name = "init",
        description = {
            "Creates a cluster with this host as its first, and prints the commands for the others.",
            "Run it as root. It sets up and starts a node, the event store, a worker and a front end, with keys, TLS and links. If you repeat it, it keeps all data and prints new tokens."
        })
public final class InitHostCommand extends HostCommand {
    private static final Duration VALID = Duration.ofHours(24);
    private static final int MAX_NODES = 7;

    @Option(
            names = "--hosts",
            paramLabel = "HOST,…",
            description =
                    "Addresses of all nodes' hosts, including this one: usually three or five (default: only this host). For an existing single server, its new address.")
    private String hosts;

    @Option(
            names = "--domain",
            paramLabel = "DOMAIN",
            description = "Applications are served at NAME.TENANT.DOMAIN (default: apps.internal).")
    private String domain;

    @Option(
            names = "--links",
            paramLabel = "MODE",
            description =
                    "Whether calls and Raft logs travel over TLS: required, optional or off. Choose off only for a private network (default: required for a new cluster).")
    private String links;

    @Mixin private RestoreOptions restore;

    @Override
    void setUp() throws IOException {
        final Set<HostRole> roles = roles(HostRole.NODE);
        Checks.check(
                roles.contains(HostRole.NODE),
                "--roles must include node on a cluster's first host");

        final MasterKeyFile stored = new MasterKeyFile(HostFiles.masterKey());
        final Optional<MasterKey> ofBackup = restore.masterKey();
        final MasterKey master = newest(ofBackup, stored);
        final String authority = PemFile.format(master.trusted());
        HostFiles.requireNoOtherCluster(authority);
        final List<HostAddress> nodes = nodes();
        final HostAddress self = selfAmong(nodes);
        final String address = self.host();

        final byte[] fingerprint = ClusterTls.fingerprint(master.authority());
        final List<HostAddress> others = nodes.stream().filter(node -> !node.isHere()).toList();
        requireNoRunningCluster(others, self, fingerprint);
        final Optional<BackupIndex.Origin> origin = restore.origin(output);
        final String given =
                domain == null ? origin.map(BackupIndex.Origin::domain).orElse("") : givenDomain();
        servesPublic |= origin.filter(BackupIndex.Origin::servesPublic).isPresent();
        if (links == null && origin.isPresent()) {
            links = origin.get().links();
        }
        final LinkSettings chosen = links(others, fingerprint);
        HostFiles.writeMasterKey(HostFiles.masterKey(), master, output);
        HostFiles.ensureMetricsToken(output);
        final String former = leaveFormerAddress(nodes, roles);
        final HostSetup setup =
                prepare(
                        roles,
                        address,
                        nodes.stream().map(HostAddress::toString).toList(),
                        authority,
                        chosen);
        restore.restore(output);
        setup.start(
                given.isEmpty() ? JoinMessages.DEFAULT_DOMAIN : given,
                domain != null,
                roles.contains(HostRole.FRONT_END) ? address : "");

        final Applicant host = Applicant.of(address, "", former, HostFiles.identities(roles));
        final Function<List<StoredToken>, Admission> register =
                tokens -> {
                    final String request =
                            master.seal(
                                    JoinMessages.INIT,
                                    new String(
                                            Json.bytes(
                                                    new Founding(
                                                            given,
                                                            servesPublic,
                                                            List.of(host),
                                                            tokens)),
                                            UTF_8));
                    return await(
                            () ->
                                    askOwnNode(
                                            ControlChannel.pinned(self.toString(), fingerprint),
                                            request));
                };
        final Admission cluster = register.apply(List.of());
        if (!former.isEmpty()) {
            HostFiles.endMove();
            out.printf(
                    "The server has moved from %s to %s. All other machines must join again.%n",
                    former, address);
        }
        finish(roles, cluster, () -> cluster);

        printTokens(nodes, self, fingerprint, cluster, register);
    }

    /** A rotation may have followed a restore that is repeated. */
    private static MasterKey newest(final Optional<MasterKey> ofBackup, final MasterKeyFile stored)
            throws IOException {
        if (!stored.exists()) {
            return ofBackup.isPresent() ? ofBackup.get() : MasterKey.generate();
        }
        final MasterKey own = stored.get();
        return ofBackup.filter(
                        key -> key.version() > own.version() || !key.isOfCluster(own.authority()))
                .orElse(own);
    }

    private void printTokens(
            final List<HostAddress> nodes,
            final HostAddress self,
            final byte[] fingerprint,
            final Admission cluster,
            final Function<List<StoredToken>, Admission> register) {
        // Until there is a leader, only this node knows the tokens, so it comes first.
        final String ingress =
                HostAddress.join(
                        Stream.concat(Stream.of(self), nodes.stream()).distinct().toList());
        final BiFunction<HostRole, Integer, String> invite =
                (role, uses) -> {
                    final JoinToken token =
                            JoinToken.create(role, HexFormat.of().formatHex(fingerprint), ingress);
                    register.apply(List.of(token.stored(Instant.now().plus(VALID), uses)));
                    return JoinHostCommand.commandFor(token.text());
                };
        if (!cluster.missing().isEmpty()) {
            out.printf(
                    "%nRun as root on each of them, within %s hours:%n  %s%n",
                    VALID.toHours(), invite.apply(HostRole.NODE, cluster.missing().size()));
        }
        out.printf(
                "%nTo manage the cluster from your own machine, run there within %s hours:%n  %s%n",
                VALID.toHours(), invite.apply(HostRole.OPERATOR, 1));
        out.printf("%n%s%n", HostFiles.adviceOn(HostFiles.masterKey()));
    }

    /**
     * Stops a single server that has a new address, and returns its former address or an empty
     * string. Keys are named after addresses, so its services get new ones.
     */
    private static String leaveFormerAddress(
            final List<HostAddress> nodes, final Set<HostRole> roles) throws IOException {
        final List<HostAddress> stored = storedNodes();
        final boolean moves = HostFiles.hasFixedNodes() && !nodes.equals(stored);
        if (!moves && HostFiles.formerAddresses().isEmpty()) {
            return "";
        }
        final List<HostService> services = new ArrayList<>(List.of(HostService.values()));
        services.removeIf(
                service ->
                        !service.isInstalled()
                                || !Files.exists(HostFiles.keyOf(service.role))
                                        && !roles.contains(service.role));
        Checks.check(
                HostService.of(roles).containsAll(services),
                "all of a server's services move together: name them in --roles, or omit it");
        HostFiles.beginMove(stored.get(0).host());
        Collections.reverse(services);
        for (final HostService service : services) {
            ServiceManager.stop(service);
            if (service.role != HostRole.NODE) {
                Files.deleteIfExists(HostFiles.keyOf(service.role));
            }
        }
        return HostFiles.formerAddresses().get(0);
    }

    private static List<HostAddress> storedNodes() {
        return HostService.NODE.stored(MemberEndpoints.KEY, null) == null
                ? null
                : parse(NodeConfiguration.load(HostService.NODE.file()).ingress());
    }

    private HostAddress selfAmong(final List<HostAddress> nodes) {
        final List<HostAddress> here = nodes.stream().filter(HostAddress::isHere).toList();
        Checks.check(
                hosts != null || nodes.size() > 1 || !here.isEmpty(),
                "this server no longer has the address %s: name its new one with --hosts"
                        .formatted(nodes.get(0).host()));
        Checks.check(
                here.size() == 1,
                "this host has %s of the addresses in --hosts, but needs exactly one"
                        .formatted(here.size()));
        return here.get(0);
    }

    private String givenDomain() {
        return HostNames.normalized(domain.strip().replaceFirst("^(\\*\\.)+", ""));
    }

    /**
     * A cluster keeps its mode, also if this host has lost its settings. Only one that no other
     * host has joined and that has never run can get another.
     */
    private LinkSettings links(final List<HostAddress> others, final byte[] fingerprint) {
        final Optional<LinkSettings> given =
                Optional.ofNullable(links)
                        .map(
                                name ->
                                        new LinkSettings(
                                                Choices.find(TlsSettings.Mode.class, name)
                                                        .orElseThrow(
                                                                () ->
                                                                        new UserError(
                                                                                "--links takes "
                                                                                        + Choices
                                                                                                .either(
                                                                                                        TlsSettings
                                                                                                                .Mode
                                                                                                                .class))),
                                                AddressList.EMPTY));
        final Optional<LinkSettings> current =
                HostFiles.links()
                        .filter(own -> given.isEmpty() || HostFiles.hasFixedNodes())
                        .or(() -> linksOfOthers(others, fingerprint));
        if (given.isPresent() && current.isPresent()) {
            Checks.check(
                    given.get().mode() == current.get().mode(),
                    "this cluster has %s=%s, which init does not change: omit --links, or see docs/operate/encryption.md"
                            .formatted(LinkSettings.KEY, current.get().modeName()));
        }
        return current.or(() -> given).or(HostFiles::formerLinks).orElse(LinkSettings.REQUIRED);
    }

    private static Optional<LinkSettings> linksOfOthers(
            final List<HostAddress> nodes, final byte[] fingerprint) {
        // With a new master key, no other node can belong to this cluster.
        for (final HostAddress node :
                Files.exists(HostFiles.masterKey()) ? nodes : List.<HostAddress>of()) {
            try {
                return Optional.of(
                        PortList.ask(ControlChannel.pinned(node.toString(), fingerprint)).links());
            } catch (final IOException absent) {
                // That host is down or not set up yet.
            }
        }
        return Optional.empty();
    }

    /** After a reinstallation, nothing on this host shows that the others still run its cluster. */
    private void requireNoRunningCluster(
            final List<HostAddress> nodes, final HostAddress self, final byte[] fingerprint) {
        if (HostFiles.hasFixedNodes()) {
            return;
        }
        final AuthoritySurvey others =
                AuthoritySurvey.of(nodes.stream().map(HostAddress::toString).toList(), fingerprint)
                        .join();
        Checks.check(
                others.foreign().isEmpty(),
                "a cluster with another master key runs at %s: to take this host's place in it, run 'berth token create --role node' there and 'berth join --replace %s TOKEN' here"
                        .formatted(String.join(", ", others.foreign()), self.host()));
        Checks.check(
                others.own().isEmpty() || !restore.isPending(),
                "this cluster still runs at %s: restore only on empty hosts, or take this host's place in it with 'berth join --replace'"
                        .formatted(String.join(", ", others.own())));
        Checks.check(
                others.plain().isEmpty(),
                "a cluster without TLS runs at %s: stop it, or set this host up with 'berth node init' as the others were"
                        .formatted(String.join(", ", others.plain())));
    }

    private static Admission askOwnNode(final ControlChannel node, final String request)
            throws IOException {
        try {
            return ask(node, JoinMessages.INIT, request.getBytes(UTF_8));
        } catch (final IOException ex) {
            throw new IOException(
                    "the node has not admitted this host: %s (see %s)"
                            .formatted(ex.getMessage(), ServiceManager.logOf(HostService.NODE)),
                    ex);
        }
    }

    private List<HostAddress> nodes() throws IOException {
        final List<HostAddress> stored = storedNodes();
        if (hosts == null) {
            return stored == null ? parse(ownAddress()) : stored;
        }
        final List<HostAddress> given = parse(hosts);
        Checks.check(
                given.stream().allMatch(host -> host.port() == SetUpCommand.NODE_PORT),
                "--hosts takes no ports: to choose them, use 'berth node init'");
        Checks.check(
                given.size() <= MAX_NODES && Set.copyOf(given).size() == given.size(),
                "--hosts takes up to " + MAX_NODES + " different hosts");
        Checks.check(
                given.equals(stored)
                        || !HostFiles.hasFixedNodes()
                        || given.size() == 1
                                && stored.size() == 1
                                && stored.get(0).port() == SetUpCommand.NODE_PORT,
                "this host already has a cluster with other hosts: omit --hosts, or use 'berth cluster resize'");
        if (given.size() % 2 == 0) {
            output.warn(
                    "%s nodes survive no more failures than %s"
                            .formatted(given.size(), given.size() - 1));
        }
        return given;
    }

    private static List<HostAddress> parse(final String text) {
        return HostAddress.parseAll("--hosts", text, SetUpCommand.NODE_PORT);
    }

    /**
     * A public address is never chosen silently, since the cluster's ports belong in a private
     * network.
     */
    private static String ownAddress() throws IOException {
        final List<InetAddress> all =
                NetworkInterface.networkInterfaces()
                        .flatMap(NetworkInterface::inetAddresses)
                        .filter(one -> !one.isLoopbackAddress() && !one.isLinkLocalAddress())
                        .toList();
        final List<InetAddress> usual =
                all.stream().filter(Inet4Address.class::isInstance).toList();
        Checks.check(
                usual.size() == 1 && usual.get(0).isSiteLocalAddress() || all.isEmpty(),
                "choose this host's address with --hosts; it has "
                        + all.stream()
                                .map(one -> one.getHostAddress().replaceFirst("%.*", ""))
                                .collect(Collectors.joining(", ")));
        return all.isEmpty() ? "127.0.0.1" : usual.get(0).getHostAddress();
    }
}
