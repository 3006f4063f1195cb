package io.berth.front.access;

import io.berth.control.front.SharedAccess;
import io.berth.control.front.SharedKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A front end's copy of the cluster's access keys, which it keeps only in memory, together with its
 * own files. Thread-safe.
 */
public final class ClusterAccessKeys {
    private final AccessLease lease;
    private final AccessKeys file;
    private final RevokedKeys revokedHere;
    private volatile Copy copy = new Copy(Map.of(), Set.of(), Set.of());

    /** The usable keys by their descriptions without a secret. */
    private Map<SharedKey, AccessKey> described = Map.of();

    private record Copy(
            Map<String, AccessKey> keys, Set<String> revoked, Set<String> undecrypted) {}

    /** {@code file} is null if the front end has no key file. */
    public ClusterAccessKeys(
            final AccessLease lease, final AccessKeys file, final RevokedKeys revokedHere) {
        this.lease = lease;
        this.file = file;
        this.revokedHere = revokedHere;
    }

    public AccessLease lease() {
        return lease;
    }

    /** Replaces the keys. One that the node could not decrypt keeps the secret that it had here. */
    public synchronized void replace(final SharedAccess access) {
        final Copy next = new Copy(new HashMap<>(), access.revoked().keySet(), new HashSet<>());
        final Map<SharedKey, AccessKey> usable = new HashMap<>();
        for (final SharedKey shared : access.keys()) {
            final AccessKey key =
                    shared.secret().isEmpty() ? described.get(shared) : AccessKey.of(shared);
            if (key == null) {
                next.undecrypted.add(shared.id());
            } else {
                next.keys.put(key.id(), key);
                usable.put(shared.withSecret(""), key);
            }
        }
        described = usable;
        copy = next;
    }

    /** Returns the key with this ID, or null if none may be used now. */
    AccessKey find(final String id) {
        // The lease comes first, because a new one must not revive the previous copy.
        final boolean isValid = lease.isValid();
        final Copy current = copy;
        if (isRevoked(current, id)) {
            return null;
        }
        final AccessKey key = isValid ? current.keys.get(id) : null;
        return key != null || file == null ? key : file.find(id);
    }

    /** Returns whether the cluster may accept a key that {@link #find} does not return. */
    boolean isInDoubt(final String id) {
        return !isRevoked(copy, id) && (!lease.isValid() || copy.undecrypted.contains(id));
    }

    private boolean isRevoked(final Copy current, final String id) {
        return revokedHere.contains(id) || current.revoked.contains(id);
    }

    /** Returns the tenants of the cluster's keys. */
    public Set<String> tenants() {
        return copy.keys.values().stream().map(AccessKey::tenant).collect(Collectors.toSet());
    }
}
