package io.berth.cluster;

import io.berth.schemas.protocol.KeyRole;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.PublicKey;
import java.nio.charset.StandardCharsets;

/**
 * The rights of an open session. They depend only on its logged principal and the current keys, so
 * they are the same on every node and after loading a snapshot.
 *
 * @param key the session's key, or null if it has none.
 * @param grant the key's grant, or null if the cluster does not know the key.
 * @param isShut whether the session has no rights and must be closed.
 * @param hash the value to which client ids are bound. It survives key rotation but not a change of
 *     rights, and is 0 for sessions with full rights.
 */
record SessionRights(byte[] principal, PublicKey key, Grant grant, boolean isShut, long hash) {
    private static final long FNV_OFFSET = 0xCBF29CE484222325L;
    private static final long FNV_PRIME = 0x100000001B3L;

    static SessionRights of(final byte[] principal, final AccessList list) {
        final Principal login = Principal.decode(principal);
        final PublicKey key = login == null ? null : login.key();
        final Grant grant = list.find(key);
        return new SessionRights(
                principal,
                key,
                grant,
                list.refusal(key) != null,
                hash(login == null ? principal : holder(grant)));
    }

    boolean mayDoEverything() {
        return !isShut && (grant == null || grant.mayDoEverything());
    }

    boolean isWorker() {
        return !isShut && grant != null && grant.role() == KeyRole.WORKER;
    }

    private static byte[] holder(final Grant grant) {
        return grant == null || grant.mayDoEverything()
                ? new byte[0]
                : String.join("\n", grant.name(), grant.role().name(), grant.tenantLines())
                        .getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the 64-bit FNV-1a hash, with 0 reserved for empty input. */
    private static long hash(final byte[] bytes) {
        if (bytes.length == 0) {
            return 0;
        }
        long hash = FNV_OFFSET;
        for (final byte value : bytes) {
            hash = (hash ^ (value & 0xFF)) * FNV_PRIME;
        }
        return hash == 0 ? FNV_PRIME : hash;
    }
}
