package io.berth.ops.join;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.authority.MasterKey;
import io.berth.authority.MasterKeyFile;
import io.berth.client.transport.KeyFinder;
import io.berth.config.ProcessProperties;
import io.berth.front.FrontEndSettings;
import io.berth.metrics.MetricsToken;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.member.Membership;
import io.berth.node.member.NodeAccess;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.Output;
import io.berth.ops.install.HostSettings;
import io.berth.ops.install.ServiceUser;
import io.berth.ops.setup.SetUpCommand;
import io.berth.registry.join.HostRole;
import io.berth.storage.DurableFiles;
import io.berth.storage.PrivateFiles;
import io.berth.tls.ClusterTls;
import io.berth.tls.LinkSettings;
import io.berth.tls.PemFile;
import io.berth.tls.TlsSettings;
import io.berth.wire.Identity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Stream;

/** Where a host keeps its keys and the cluster's certificate. */
final class HostFiles {
    static final String AUTHORITY = "ca.crt";

    private static final MetricsToken METRICS_TOKEN =
            new MetricsToken(ServiceUser.SETTINGS.resolve(MetricsToken.FILE));
    private static final Path MOVED_FROM = ServiceUser.SETTINGS.resolve("moved-from");

    private HostFiles() {}

    static Path nodeDirectory() {
        return Path.of(HostService.NODE.stored("berth.node.dir", "/var/lib/berth/node"));
    }

    /** Throws if a reboot would erase this directory, which need not exist yet. */
    static void requireDisk(final Path directory) throws IOException {
        Path existing = directory.toAbsolutePath();
        while (!Files.exists(existing)) {
            existing = existing.getParent();
        }
        Checks.check(
                !Set.of("tmpfs", "ramfs").contains(Files.getFileStore(existing).type()),
                directory
                        + " is in memory, so a reboot would erase the cluster: mount a disk there, or accept that with 'berth node init'");
    }

    /**
     * Whether the node has both a log and its list of nodes. Purging the package removes only the
     * list.
     */
    static boolean hasFixedNodes() {
        return HostService.NODE.stored(MemberEndpoints.KEY, null) != null
                && Membership.hasData(nodeDirectory());
    }

    /** Returns the links of this host's services, unless it is new or has left its cluster. */
    static Optional<LinkSettings> links() {
        return Stream.of(HostService.values())
                .filter(
                        service ->
                                service.stored(TlsSettings.KEY, null) != null
                                        && Files.exists(keyOf(service.role)))
                .findFirst()
                .map(
                        service ->
                                TlsSettings.read(
                                                ProcessProperties.load(
                                                        service.file(), Map.of(), new Properties()))
                                        .links());
    }

    /**
     * Returns the links of a node whose settings are gone, as far as the CA's file tells. A purge
     * keeps that file.
     */
    static Optional<LinkSettings> formerLinks() {
        final Path file = ServiceUser.SETTINGS.resolve(AUTHORITY);
        return Files.exists(file) && Membership.hasData(nodeDirectory())
                ? Optional.of(
                        LinkSettings.ofAuthority(file).isRequired()
                                ? LinkSettings.REQUIRED
                                : LinkSettings.OFF)
                : Optional.empty();
    }

    /**
     * Returns the addresses that a single server has left since its last complete move, oldest
     * first.
     */
    static List<String> formerAddresses() throws IOException {
        return Files.exists(MOVED_FROM) ? Files.readAllLines(MOVED_FROM) : List.of();
    }

    static void beginMove(final String former) throws IOException {
        final List<String> all =
                Stream.concat(formerAddresses().stream(), Stream.of(former)).distinct().toList();
        DurableFiles.write(MOVED_FROM, (String.join("\n", all) + '\n').getBytes(UTF_8));
    }

    static void endMove() throws IOException {
        DurableFiles.delete(MOVED_FROM);
    }

    static Path masterKey() {
        return Path.of(
                HostService.NODE.stored(
                        MasterKeyFile.KEY,
                        ServiceUser.SETTINGS.resolve(MasterKeyFile.NAME).toString()));
    }

    static Path keyOf(final HostRole role) {
        return switch (role) {
            case NODE -> nodeDirectory().resolve(NodeAccess.KEY_FILE);
            case WORKER ->
                    Path.of(
                            HostService.WORKER.stored(
                                    "berth.worker.key", "/var/lib/berth/worker/worker.key"));
            case FRONT_END ->
                    Path.of(
                            HostService.FRONT_END.stored(
                                    FrontEndSettings.KEY,
                                    "/var/lib/berth/front-end/front-end.key"));
            case OPERATOR -> KeyFinder.usersFile();
        };
    }

    /**
     * Returns the roles' keys. One that has no file yet is temporary, so that a check writes
     * nothing.
     */
    static Map<HostRole, Identity> identities(final Set<HostRole> roles) {
        final Map<HostRole, Identity> identities = new EnumMap<>(HostRole.class);
        roles.forEach(
                role ->
                        identities.put(
                                role,
                                Files.exists(keyOf(role))
                                        ? Identity.load(keyOf(role))
                                        : Identity.generate()));
        return identities;
    }

    /**
     * Throws if the host belongs to a cluster that does not have this certificate. All CAs of a
     * cluster have one name.
     */
    static void requireNoOtherCluster(final String authority) throws IOException {
        final Path file = ServiceUser.SETTINGS.resolve(AUTHORITY);
        final boolean isOwn =
                Files.exists(file)
                        ? certificate(Files.readString(file))
                                .getSubjectX500Principal()
                                .equals(certificate(authority).getSubjectX500Principal())
                        : Stream.of(HostService.values())
                                .allMatch(
                                        service ->
                                                service.stored(
                                                                MemberEndpoints.KEY,
                                                                service.stored(
                                                                        FrontEndSettings.INGRESS,
                                                                        null))
                                                        == null);
        Checks.check(
                isOwn,
                "this host is set up for another cluster, or by hand: to start afresh, stop its services and move /etc/berth and /var/lib/berth away");
    }

    static X509Certificate certificate(final String pem) throws IOException {
        try {
            return new PemFile(pem)
                    .certificates().stream().findFirst().orElseThrow(GeneralSecurityException::new);
        } catch (final GeneralSecurityException ex) {
            throw new IOException(
                    "the cluster's " + AUTHORITY + " is damaged: copy it from another host", ex);
        }
    }

    static void writeAuthority(
            final Path directory, final String pem, final LinkSettings links, final Output output)
            throws IOException {
        HostSettings.makeDirectories(directory);
        DurableFiles.write(
                directory.resolve(AUTHORITY),
                ClusterTls.textOf(certificate(pem), links.isRequired()).getBytes(UTF_8));
        Files.setPosixFilePermissions(
                directory.resolve(AUTHORITY), PosixFilePermissions.fromString("rw-r--r--"));
        // The services write the next CA into it.
        SetUpCommand.serviceUser(output).give(directory.resolve(AUTHORITY));
    }

    static void writeMasterKey(final Path file, final MasterKey key, final Output output)
            throws IOException {
        HostSettings.makeDirectories(file.getParent());
        new MasterKeyFile(file).create(key);
        // A copy by hand has the mode that the umask gave it.
        PrivateFiles.closeToGroupAndOthers(file);
        SetUpCommand.serviceUser(output).give(file);
    }

    static void ensureMetricsToken(final Output output) throws IOException {
        if (METRICS_TOKEN.read().isEmpty()) {
            writeMetricsToken(MetricsToken.generate(), output);
        }
    }

    /** Writes the cluster's token, if it has one, for this host's services. */
    static void writeMetricsToken(final String token, final Output output) throws IOException {
        if (!token.isEmpty()) {
            METRICS_TOKEN.write(token);
            SetUpCommand.serviceUser(output).give(METRICS_TOKEN.file());
        }
    }

    static String adviceOn(final Path masterKey) {
        return "Copy %s to a safe place, apart from the backups. No backup contains it, and%nwithout it a restored cluster cannot read its secrets, access keys and brokers' logins."
                .formatted(masterKey);
    }
}
