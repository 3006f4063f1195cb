package io.berth.control.front;

/**
 * An access key that the cluster stores.
 *
 * @param secret is sealed in storage and in clear for a front end, or empty if the node cannot
 *     decrypt it.
 * @param expires the expiry time in ISO 8601, or empty if there is none.
 * @param imported whether the key came from a file, which front ends may still have.
 */
public record SharedKey(
        String id,
        String tenant,
        String secret,
        boolean invokeOnly,
        String expires,
        long createdMs,
        boolean imported) {
    public SharedKey withSecret(final String other) {
        return new SharedKey(id, tenant, other, invokeOnly, expires, createdMs, imported);
    }

    @Override
    public String toString() {
        return id + " of " + tenant;
    }
}
