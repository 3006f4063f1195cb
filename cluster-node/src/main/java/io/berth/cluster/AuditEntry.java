package io.berth.cluster;

/**
 * One change in the audit log. A text that does not apply is empty.
 *
 * @param number grows with each entry, and is the same on all nodes.
 * @param timeMs the time of the log entry, in milliseconds since 1970.
 * @param keyName the name of the key that the session had proven.
 * @param publicKey that key, which tells a rotated key from its successor.
 * @param accessKey the access key on whose behalf the session acted, as the session reported it.
 * @param tenant the tenant concerned; empty for a change to the whole cluster.
 * @param action what was done, such as {@code deploy-function}.
 * @param target the function, key, worker or zone concerned.
 * @param details the new settings as {@code name=value}, separated by blanks.
 */
public record AuditEntry(
        long number,
        long timeMs,
        String keyName,
        String publicKey,
        String accessKey,
        String tenant,
        String action,
        String target,
        String details) {}
