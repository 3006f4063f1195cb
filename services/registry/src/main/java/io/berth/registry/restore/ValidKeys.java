package io.berth.registry.restore;

import io.berth.control.ControlJson;
import io.berth.node.member.NodeAccess;
import io.berth.storage.DurableFiles;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.KeyPages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a node last knew to be valid. The file is outside the Raft log, so it outlasts both damage
 * to the log and a restore.
 *
 * @param epoch the cluster epoch, which with {@code position} tells whether a backup is older.
 * @param ownKeys the public keys that this node has had, by which it knows its cluster's backups.
 * @param list the cluster's list of keys, as {@link #encode} returns it.
 * @param valid the {@link Credentials} that the cluster accepts.
 * @param lost those that a restore has removed although nobody had revoked them.
 * @param expiries when public keys expire, in seconds since 1970.
 * @param revokedImports the tenants of revoked access keys that front ends' files may still have.
 */
record ValidKeys(
        int epoch,
        long position,
        Set<String> ownKeys,
        String list,
        Set<String> valid,
        Set<String> lost,
        Map<String, Long> expiries,
        Map<String, String> revokedImports) {
    static final String FILE = "valid-keys.json";

    static final ValidKeys NONE = of(AccessList.OPEN);

    /** A node writes its list of keys at about the same time as this file. */
    private static final long MAX_LAG_MS = 60_000;

    /** Returns what a list of keys alone tells. */
    static ValidKeys of(final AccessList list) {
        return new ValidKeys(
                0, 0, Set.of(), encode(list), validIn(list), Set.of(), Map.of(), Map.of());
    }

    /** Reads a node's file, or else the list of keys that a node of any release has saved. */
    static ValidKeys in(final Path nodeDir) {
        final Path file = nodeDir.resolve(FILE);
        final long listedMs = nodeDir.resolve(NodeAccess.KNOWN_FILE).toFile().lastModified();
        try {
            // A release that does not maintain the file may have run since it was written.
            if (listedMs - file.toFile().lastModified() < MAX_LAG_MS) {
                final ValidKeys stored =
                        ControlJson.read(Files.readAllBytes(file), ValidKeys.class);
                stored.keys();
                return stored;
            }
        } catch (final IOException | RuntimeException ignored) {
            // Without the file, a restore asks the operator.
        }
        return savedList(nodeDir).map(ValidKeys::of).orElse(NONE);
    }

    /** Returns the list that the node has saved for its next start, unless that is damaged. */
    static Optional<AccessList> savedList(final Path nodeDir) {
        try {
            return Optional.of(
                    KeyPages.parse(Files.readAllBytes(nodeDir.resolve(NodeAccess.KNOWN_FILE))));
        } catch (final IOException | RuntimeException unreadable) {
            return Optional.empty();
        }
    }

    static Set<String> validIn(final AccessList list) {
        return list.grants().stream()
                .filter(grant -> !grant.isWithdrawn())
                .map(Grant::key)
                .map(String::valueOf)
                .collect(Collectors.toCollection(HashSet::new));
    }

    static String encode(final AccessList list) {
        return Base64.getEncoder().encodeToString(KeyPages.toBytes(list));
    }

    static AccessList decode(final String list) {
        return KeyPages.parse(Base64.getDecoder().decode(list));
    }

    AccessList keys() {
        return decode(list);
    }

    boolean accepts(final String id) {
        return valid.contains(id) || lost.contains(id);
    }

    /** Returns what is known once a backup with these IDs has replaced the state. */
    ValidKeys afterRestoreOf(final Set<String> ids) {
        final Set<String> removed = new HashSet<>(valid);
        removed.removeAll(ids);
        removed.addAll(lost);
        return new ValidKeys(
                epoch, position, ownKeys, list, valid, removed, expiries, revokedImports);
    }

    void writeTo(final Path nodeDir) throws IOException {
        DurableFiles.write(nodeDir.resolve(FILE), ControlJson.write(this));
    }
}
