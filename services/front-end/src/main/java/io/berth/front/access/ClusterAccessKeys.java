package io.berth.front.access;

import io.berth.control.front.SharedAccess;
import io.berth.control.front.SharedKey;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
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

    /** The file's keys that the cluster has revoked, for a start without a leader; or null. */
    private final RevokedKeys revokedInFile;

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
        revokedInFile = file == null ? null : new RevokedKeys(revocationsOf(file));
    }

    private static Path revocationsOf(final AccessKeys file) {
        return file.file().resolveSibling(file.file().getFileName() + ".revoked");
    }

    public AccessLease lease() {
        return lease;
    }

    /**
     * Replaces the keys. One that the node could not decrypt keeps the secret that it had here.
     *
     * @throws Failure if a revocation is in force, but would not outlast a restart.
     */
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
        if (file != null) {
            storeRevocations(next.revoked);
        }
    }

    private void storeRevocations(final Set<String> revoked) {
        final List<String> ids =
                file.all().stream()
                        .map(AccessKey::id)
                        .filter(id -> revoked.contains(id) || revokedInFile.contains(id))
                        .toList();
        if (ids.stream().allMatch(revokedInFile::contains)) {
            return;
        }
        try {
            DurableFiles.write(revocationsOf(file), ids);
        } catch (final IOException ex) {
            throw new Failure(
                    "cannot write %s (%s): delete the revoked keys %s from %s"
                            .formatted(
                                    revocationsOf(file),
                                    Errors.reason(ex),
                                    String.join(", ", ids),
                                    file.file()),
                    ex);
        }
        revokedInFile.refresh(line -> {});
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
        return key != null || file == null || revokedInFile.contains(id) ? key : file.find(id);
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
