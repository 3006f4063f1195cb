package io.berth.control;

/**
 * What a worker or front end tells a node every second while the CA is being replaced.
 *
 * @param name a worker's name, or an empty string.
 * @param run tells apart the processes that share a key.
 * @param trusted the fingerprint of the CA that it trusts.
 * @param issuer that of the CA of all its certificates, or empty while it still renews some.
 * @param nextKey the public key to which it offers to change its login, or an empty string.
 * @param problem why it cannot store a new CA, or an empty string.
 */
public record RotationReport(
        String name, long run, String trusted, String issuer, String nextKey, String problem) {
    public static final String PATH = "/rotation/report";

    /**
     * The node's response.
     *
     * @param issuer the fingerprint of the CA that issues certificates.
     * @param currentKey the newest key of the sender's name, or an empty string.
     */
    public record Progress(boolean rotating, String issuer, String currentKey) {}
}
