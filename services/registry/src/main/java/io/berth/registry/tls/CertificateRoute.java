package io.berth.registry.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.authority.Issuer;
import io.berth.authority.MasterKey;
import io.berth.control.CertificateRequest;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.control.ControlRequest;
import io.berth.control.ControlRoute;
import io.berth.registry.node.OwnNode;
import io.berth.schemas.protocol.KeyRole;
import io.berth.tls.CertificateMarks;
import io.berth.tls.PemFile;
import io.berth.tls.ServerRole;
import io.berth.wire.Grant;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.spec.X509EncodedKeySpec;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Responds to a {@link CertificateRequest} with the certificate and its issuers in PEM. It needs no
 * leader.
 */
public final class CertificateRoute implements ControlRoute {
    private static final int MAX_NAMES = 256;
    private static final int MAX_NAME_LENGTH = 253;
    private static final Pattern NAME = Pattern.compile("(\\*\\.)?[\\w.:-]{1,253}");

    private final OwnNode node;

    public CertificateRoute(final OwnNode node) {
        this.node = node;
    }

    @Override
    public void serve(final ControlRequest request) throws IOException {
        final CertificateRequest wanted =
                ControlJson.read(request.body(), CertificateRequest.class);
        check(request.grant(), wanted);
        if (!wanted.tenant().isEmpty()
                && !node.context()
                        .window()
                        .look(journal -> journal.directory().hasTenant(wanted.tenant()))) {
            throw new ControlException(ControlException.NOT_FOUND, "there is no such tenant");
        }
        final MasterKey master = node.masterKey().get();
        final X509Certificate issued =
                Issuer.issue(
                        master,
                        wanted.role(),
                        keyOf(wanted),
                        wanted.names(),
                        marksOf(request.grant()),
                        node.configuration().access().certificateLife());
        request.answer(PemFile.format(master.chainOf(issued)).getBytes(UTF_8));
    }

    /** A worker's certificate ends with its key. No process of the cluster checks a front end's. */
    private static CertificateMarks marksOf(final Grant grant) {
        return grant == null || grant.role() != KeyRole.WORKER
                ? CertificateMarks.NONE
                : new CertificateMarks(CertificateMarks.idOf(grant.key()), false, Set.of());
    }

    /** {@code grant} is null if the cluster requires no keys and does not know this one. */
    static void check(final Grant grant, final CertificateRequest wanted) throws ControlException {
        final boolean mayDoEverything = grant == null || grant.mayDoEverything();
        require(
                wanted.role() != ServerRole.NODE,
                "only a host with the master key can have a node's certificate");
        if (wanted.role() == ServerRole.WORKER) {
            require(
                    mayDoEverything || grant.role() == KeyRole.WORKER,
                    "this needs a worker's key: add it with 'berth keys add --role worker'");
            require(
                    wanted.names().isEmpty()
                            || wanted.names().size() == 1
                                    && wanted.names().get(0).length() <= MAX_NAME_LENGTH
                                    && (mayDoEverything
                                            || wanted.names().get(0).equals(grant.name())),
                    "a worker's certificate names only the worker whose key asks for it");
        } else {
            // The owner of only some tenants could otherwise pose as the front end of the others.
            require(
                    mayDoEverything
                            || grant.role() == KeyRole.OWNER
                                    && grant.tenants().contains(Grant.ALL_TENANTS),
                    "this needs a key that owns all tenants: add it with 'berth keys add --role owner --all-tenants'");
            require(
                    wanted.names().size() <= MAX_NAMES
                            && wanted.names().stream().allMatch(NAME.asMatchPredicate()),
                    "a certificate holds at most "
                            + MAX_NAMES
                            + " names, which must be host names or IP addresses");
        }
    }

    private static void require(final boolean isAllowed, final String reason)
            throws ControlException {
        if (!isAllowed) {
            throw new ControlException(ControlException.REFUSED, reason);
        }
    }

    private static PublicKey keyOf(final CertificateRequest wanted) throws IOException {
        try {
            return KeyFactory.getInstance("EC")
                    .generatePublic(new X509EncodedKeySpec(wanted.publicKey()));
        } catch (final GeneralSecurityException ex) {
            throw new IOException("the request holds no public key on an elliptic curve", ex);
        }
    }
}
