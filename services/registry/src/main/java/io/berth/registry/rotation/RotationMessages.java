package io.berth.registry.rotation;

import io.berth.authority.RotationPhase;
import io.berth.control.RotationReport;
import java.util.List;
import java.util.Map;

/**
 * The routes with which an operator's command takes the nodes through a rotation, and their bodies
 * in JSON.
 */
final class RotationMessages {
    /** Returns the {@link KeyStatus}. */
    static final String STATE = "/rotation/state";

    /** Takes the expected {@code version} and the next {@code phase}. */
    static final String ADVANCE = "/rotation/advance";

    /** Sends the master key to the node whose address the parameter {@code to} has. */
    static final String SEND = "/rotation/send";

    /** Takes a later master key from another node, sealed with this node's data key. */
    static final String IMPORT = "/rotation/import";

    /** Gives the node a new key for its logins, and returns once the cluster knows it. */
    static final String NODE_KEY = "/rotation/node-key";

    /** Returns all that this node has {@link Heard}. */
    static final String REPORTS = "/rotation/reports";

    /**
     * Encrypts the values of some tenants again, beginning {@code after} a name, and returns {@link
     * Resealed}.
     */
    static final String RESEAL = "/rotation/reseal";

    private RotationMessages() {}

    /**
     * What may be told of a node's master key.
     *
     * @param id that of the data key that encrypts.
     * @param issuer the fingerprint of its CA.
     * @param digest differs between any two master keys.
     * @param problem why the node cannot store another, or an empty string.
     */
    record KeyStatus(
            long version,
            RotationPhase phase,
            String id,
            String issuer,
            String digest,
            boolean usesTls,
            String problem) {}

    /**
     * The latest report of a process.
     *
     * @param key the public key with which it was signed, or an empty string.
     */
    record Heard(String name, String key, long ageMs, RotationReport report) {}

    /**
     * @param next the tenant after which to continue, or an empty string at the end.
     * @param unreadable the values that no key of the cluster decrypts.
     * @param failures the reason for each tenant whose values could not be read or stored.
     */
    record Resealed(
            String next, int count, List<String> unreadable, Map<String, String> failures) {}
}
