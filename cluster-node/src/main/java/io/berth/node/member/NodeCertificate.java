package io.berth.node.member;

import io.berth.authority.Issuer;
import io.berth.authority.MasterKey;
import io.berth.authority.MasterKeyFile;
import io.berth.config.ConfigurationException;
import io.berth.schemas.protocol.KeyRole;
import io.berth.tls.CertificateKeeper;
import io.berth.tls.CertificateMarks;
import io.berth.tls.ClusterTls;
import io.berth.tls.IssuedCertificate;
import io.berth.tls.TlsSettings;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Issues the certificate of a node or an event store member from the master key. Use it only if TLS
 * is on. Thread-safe.
 */
public final class NodeCertificate implements CertificateKeeper.Source {
    /**
     * The route that returns the {@code version} of the master key that the process follows. It
     * needs no key.
     */
    public static final String VERSION_PATH = "/rotation/version";

    /** Each lengthens every handshake by 13 bytes. */
    private static final int MAX_REVOKED_WORKERS = 256;

    private final NodeConfiguration configuration;
    private final Supplier<NodeAccess> access;
    private final MasterKeyFile masterKey;
    private AccessList listed;
    private Roster roster;
    private Set<String> revoked;

    /** {@code access} supplies null for a certificate that only scrapers of metrics see. */
    public NodeCertificate(
            final NodeConfiguration configuration, final Supplier<NodeAccess> access) {
        this.configuration = configuration;
        this.access = access;
        masterKey = new MasterKeyFile(configuration.access().masterKey());
    }

    /** Returns the certificate to start with. Throws {@link NodeStartException}. */
    public IssuedCertificate first() {
        try {
            return next();
        } catch (final IOException ex) {
            throw NodeStartException.badConfiguration(TlsSettings.KEY + ": " + ex.getMessage());
        }
    }

    @Override
    public IssuedCertificate next() throws IOException {
        final AccessSettings settings = configuration.access();
        final MasterKey master = masterKey.get();
        try {
            if (!master.isTrustedUnder(settings.tls().readAuthority())) {
                throw new IOException(
                        "%s is not the CA of %s: copy both files from another node's host"
                                .formatted(settings.tls().authority(), settings.masterKey()));
            }
        } catch (final ConfigurationException ex) {
            throw new IOException(ex.getMessage(), ex);
        }
        final IssuedCertificate issued =
                Issuer.forNode(master, marksOf(master), settings.certificateLife());
        final ClusterTls own = ClusterTls.of(List.of(configuration.self().ingress()));
        if (own.isOn()) {
            own.trust().onOwn(issued);
        }
        return issued;
    }

    @Override
    public boolean isOutdated(final IssuedCertificate certificate) throws IOException {
        final MasterKey master = masterKey.get();
        return !certificate.authority().equals(master.authority())
                || !certificate.marks().equals(marksOf(master));
    }

    /** Returns the master key's version if the certificate fits it, and otherwise -1. */
    public long versionOf(final IssuedCertificate certificate) throws IOException {
        final long version = masterKey.get().version();
        return certificate != null && isOutdated(certificate) ? -1 : version;
    }

    private synchronized CertificateMarks marksOf(final MasterKey master) {
        final NodeAccess keys = access.get();
        if (keys == null) {
            return new CertificateMarks("", master.phase().isOfAuthority(), Set.of());
        }
        if (listed != keys.known() || roster != configuration.memberList().roster()) {
            listed = keys.known();
            roster = configuration.memberList().roster();
            revoked = revokedIn(listed, roster);
        }
        return new CertificateMarks(
                keys.hasIdentity() ? CertificateMarks.idOf(keys.identity().publicKey()) : "",
                master.phase().isOfAuthority(),
                revoked);
    }

    private static Set<String> revokedIn(final AccessList list, final Roster roster) {
        final List<Grant> workers =
                list.grants().stream()
                        .filter(grant -> grant.isWithdrawn() && grant.role() == KeyRole.WORKER)
                        .toList();
        return Stream.concat(
                        workers.stream()
                                .skip(Math.max(0, workers.size() - MAX_REVOKED_WORKERS))
                                .map(grant -> grant.key().toString()),
                        roster.successors().values().stream()
                                .filter(
                                        host ->
                                                !host.formerKey().isEmpty()
                                                        && !host.formerKey().equals(host.key()))
                                .map(Roster.Successor::formerKey))
                .map(CertificateMarks::idOf)
                .collect(Collectors.toUnmodifiableSet());
    }
}
