package io.berth.registry.join;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.berth.control.ControlException;
import io.berth.registry.node.ClusterProfile;
import io.berth.tls.LinkSettings;
import io.berth.wire.Identity;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The routes with which hosts join, and their bodies in JSON. */
public final class JoinMessages {
    /**
     * Takes a {@link Founding} that is sealed with the master key, and returns an {@link
     * Admission}.
     */
    public static final String INIT = "/join/init";

    /**
     * Takes an {@link Application}, and returns an {@link Admission} without secrets. It changes
     * nothing.
     */
    public static final String CHECK = "/join/check";

    /**
     * Takes an {@link Application}, spends a use of its token, and returns an {@link Admission}.
     */
    public static final String JOIN = "/join/join";

    /**
     * Takes any text that is sealed with the master key, and returns the backup from which a new
     * cluster starts.
     */
    public static final String BACKUP = "/join/backup";

    /**
     * Takes the new node's host and the value of {@link #HOSTS}, separated by a space and sealed
     * with the master key. The single node then restarts as one of these.
     */
    public static final String GROW = "/join/grow";

    /** A parameter with the hosts that a single node is to grow to, separated by commas. */
    public static final String HOSTS = "hosts";

    /** Returns the fields {@code fingerprint} and {@code ingress} for a new token. */
    public static final String CLUSTER = "/join/cluster";

    /** Runs a function, and returns a sentence in the field {@code result}. */
    public static final String TRIAL = "/join/trial";

    /** A parameter without which a node of release 0.5 refuses a host if links are required. */
    public static final String KNOWS_LINKS = "links";

    /** A parameter that is {@code true} if the host lacks the platform. */
    public static final String BALANCER_ONLY = "balancer";

    public static final String DEFAULT_DOMAIN = "apps.internal";

    private static final String PURPOSE = "join";

    private JoinMessages() {}

    /**
     * What the first host knows of a new cluster until there is a leader. In a request, an empty
     * domain changes nothing.
     */
    public record Founding(
            String domain, boolean servesPublic, List<Applicant> hosts, List<StoredToken> tokens) {
        ClusterProfile profile() {
            return new ClusterProfile(domain, servesPublic);
        }
    }

    /**
     * A host's request.
     *
     * @param signatures by each of its keys. Without them, anybody with a spent token could repeat
     *     the request.
     */
    public record Application(String secret, Applicant host, Map<HostRole, byte[]> signatures) {
        public static Application of(
                final JoinToken token,
                final Applicant host,
                final Map<HostRole, Identity> identities) {
            final Application application = new Application(token.secret(), host, new TreeMap<>());
            identities.forEach(
                    (role, identity) ->
                            application.signatures.put(
                                    role, identity.sign(PURPOSE, application.signed())));
            return application;
        }

        void verify() throws ControlException {
            for (final HostRole role : host.keys().keySet()) {
                if (!signatures.containsKey(role)
                        || !host.key(role).hasSigned(PURPOSE, signed(), signatures.get(role))) {
                    throw new ControlException(
                            ControlException.REFUSED,
                            "the request is not signed with the host's keys");
                }
            }
        }

        private byte[] signed() {
            return (secret + ' ' + host.id()).getBytes(UTF_8);
        }
    }

    /**
     * What a host needs for its settings. A text that does not apply is empty.
     *
     * @param nodes their addresses as {@code host:port} in the order of their IDs, after any
     *     replacement.
     * @param missing the hosts of the nodes for which a new cluster still waits.
     * @param authority the certificate of the cluster's authority, in PEM.
     * @param frontEnd the host of a front end that functions can call.
     * @param replacement what a node that replaces another must install.
     * @param links the node's value of {@code berth.links}.
     * @param exceptions its value of {@code berth.links.except}, which every node needs.
     * @param restore the ID of the restore whose backup a node must get from the first host.
     * @param metricsToken what a host's services require of a scrape that names tenants.
     */
    public record Admission(
            List<String> nodes,
            List<String> missing,
            String authority,
            String domain,
            String frontEnd,
            String masterKey,
            String replacement,
            @JsonSetter(nulls = Nulls.AS_EMPTY) String links,
            @JsonSetter(nulls = Nulls.AS_EMPTY) String exceptions,
            boolean servesPublic,
            @JsonSetter(nulls = Nulls.AS_EMPTY) String restore,
            @JsonSetter(nulls = Nulls.AS_EMPTY) String metricsToken) {
        public LinkSettings linkSettings() {
            return LinkSettings.ofPeer(links, exceptions);
        }
    }
}
