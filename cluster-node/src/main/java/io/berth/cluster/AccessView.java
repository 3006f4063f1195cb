package io.berth.cluster;

import io.berth.wire.AccessList;
import io.berth.wire.Identity;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * What the service tells the other threads of its node about keys and sessions. Safe from any
 * thread.
 */
public final class AccessView {
    /** The feature level from which nodes take the keys of removed nodes off the list. */
    public static final int NODE_REMOVAL_LEVEL = 3;

    private final Supplier<Identity> identity;
    private final Map<Long, byte[]> ticketHashes = new ConcurrentHashMap<>();
    private final AuditLog audit = new AuditLog(AuditLog.CAPACITY);
    private volatile AccessList list = AccessList.OPEN;
    private volatile boolean isInitialised;
    private volatile boolean hasAgreed;

    /**
     * @param identity of this node; asked for only where a worker has a pair. Must not throw.
     */
    public AccessView(final Supplier<Identity> identity) {
        this.identity = identity;
    }

    /** As far as the log has been applied. */
    public AccessList list() {
        return list;
    }

    /** The service does so when the log says it. */
    public void list(final AccessList inForce) {
        list = inForce;
    }

    /** Returns who changed what, as far as the log has been applied. */
    public AuditLog audit() {
        return audit;
    }

    /** Whether the cell has its settings. */
    public boolean isInitialised() {
        return isInitialised;
    }

    void initialised(final boolean initialised) {
        if (initialised && !isInitialised) {
            isInitialised = true;
        }
    }

    /** Whether the cell has a use for the key of this node. */
    public boolean wantsNodeKey() {
        return hasAgreed || list.isRequired();
    }

    Identity identityToAgree() {
        hasAgreed = true;
        return identity.get();
    }

    /** Null where the session has no key, or is not open. */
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
