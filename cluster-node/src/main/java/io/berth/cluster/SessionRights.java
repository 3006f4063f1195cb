package io.berth.cluster;

import io.berth.schemas.protocol.KeyRole;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.PublicKey;
import java.nio.charset.StandardCharsets;

/**
 * What an open session may do. It follows from its logged principal and the keys in force alone, so
 * it is the same on every node and after a snapshot.
 *
 * @param key null: the session has none.
 * @param grant null: the cell does not know the key.
 * @param isShut whether it may do nothing, and is to be closed.
 * @param hash to which a client id is bound: the same for all keys of a holder while its rights
 *     stay, and 0 for all who may do everything.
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

    /** 64-bit FNV-1a; 0 for no bytes alone. */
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
