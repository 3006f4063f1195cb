package io.berth.cluster;

import io.berth.wire.AccessList;
import io.berth.wire.Identity;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Shares the service's keys and sessions with the node's other threads. Thread-safe. */
public final class AccessView {

    private final Supplier<Identity> identity;
    private final Map<Long, byte[]> ticketHashes = new ConcurrentHashMap<>();
    private final AuditLog audit = new AuditLog(AuditLog.CAPACITY);
    private volatile AccessList list = AccessList.OPEN;
    private volatile boolean isInitialised;
    private volatile boolean hasAgreed;

    /** The node's identity is fetched only if a worker has a key pair, and must not throw. */
    public AccessView(final Supplier<Identity> identity) {
        this.identity = identity;
    }

    /** Returns the list of keys as of the last applied log entry. */
    public AccessList list() {
        return list;
    }

    public void list(final AccessList inForce) {
        list = inForce;
    }

    public AuditLog audit() {
        return audit;
    }

    /** Returns whether the cluster's initial settings have been applied. */
    public boolean isInitialised() {
        return isInitialised;
    }

    void initialised(final boolean initialised) {
        if (initialised && !isInitialised) {
            isInitialised = true;
        }
    }

    /** Returns whether this node's key is needed, for logins or for key agreement with workers. */
    public boolean wantsNodeKey() {
        return hasAgreed || list.isRequired();
    }

    Identity identityToAgree() {
        hasAgreed = true;
        return identity.get();
    }

    /** Returns the hash of a session's ticket, or null if the session is closed or has no key. */
    public byte[] ticketHash(final long sessionId) {
        return ticketHashes.get(sessionId);
    }

    void onSessionOpen(final long sessionId, final byte[] ticketHash) {
        ticketHashes.put(sessionId, ticketHash);
    }

    void onSessionClose(final long sessionId) {
        ticketHashes.remove(sessionId);
    }
}
