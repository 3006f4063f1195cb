package io.berth.registry.restore;

import io.berth.errors.UserError;
import io.berth.node.disk.Recovery;
import io.berth.node.member.NodeAccess;
import io.berth.node.storage.BackupManifest;
import io.berth.schemas.protocol.KeyRole;
import io.berth.storage.DurableFiles;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import io.berth.wire.KeyPages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides, before a restore changes anything, which keys of the backup must be revoked. A node that
 * was a member of the backup's cluster knows that. Otherwise the operator must say it.
 */
public final class KeyCheck {
    /** The operator's word for every key that the replaced data knows nothing about. */
    public static final String ALL = "all";

    /** The operator's word for no key. */
    public static final String NONE = "none";

    /** The second half of the refusal for keys that nobody has confirmed. */
    public static final String ADVICE =
            "add --revoke-keys with the names of those that were, or with 'all' or 'none'";

    private static final int SHOWN_NAMES = 10;

    private final Map<String, String> names;
    private final Set<String> revoked = new HashSet<>();
    private final ValidKeys known;

    /**
     * @param nodeDirs the directories whose data the backup is to replace.
     * @param ownKeys public keys that need no confirmation, as those of a local cluster's
     *     processes.
     * @param given the names that the operator wants revoked, {@link #ALL} or {@link #NONE}. It is
     *     empty if the operator has said nothing.
     * @throws UserError if the operator must say more, or has named an unknown key.
     */
    public KeyCheck(
            final Path backup,
            final List<Path> nodeDirs,
            final Set<String> ownKeys,
            final List<String> given)
            throws IOException {
        names = Credentials.in(backup);
        final ValidKeys newest =
                nodeDirs.stream()
                        .map(ValidKeys::in)
                        .max(
                                Comparator.comparingInt(ValidKeys::epoch)
                                        .thenComparingLong(ValidKeys::position))
                        .orElseThrow();
        final boolean isOwnBackup = !Collections.disjoint(newest.ownKeys(), names.keySet());
        final boolean hasNews = !isOwnBackup || isNewer(newest, backup);
        known = hasNews ? newest : ValidKeys.NONE;
        nodeDirs.stream()
                .flatMap(nodeDir -> ValidKeys.savedList(nodeDir).stream())
                .forEach(this::addWithdrawn);
        final Set<String> unknown = new HashSet<>(names.keySet());
        unknown.removeIf(known::accepts);
        if (isOwnBackup) {
            revoked.addAll(hasNews ? unknown : Set.of());
            unknown.clear();
        } else {
            addWithdrawn(known.keys());
            addSuperseded(known.keys());
            unknown.removeAll(revoked);
            unknown.removeAll(ownKeys);
            // Nodes enrol their keys by themselves, which replaces those of the backup.
            unknown.removeIf(id -> isOfNode(names.get(id)));
        }
        obey(given, unknown, BackupManifest.read(backup).takenAt());
    }

    private static boolean isNewer(final ValidKeys keys, final Path backup) throws IOException {
        final int epoch = BackupManifest.read(backup).cellEpoch();
        return keys.epoch() == epoch
                ? keys.position() > Recovery.logEnd(backup)
                : keys.epoch() > epoch;
    }

    private void addWithdrawn(final AccessList list) {
        list.grants().stream()
                .filter(Grant::isWithdrawn)
                .forEach(grant -> revoked.add(grant.key().toString()));
    }

    /** Adds the keys of holders that have a key here which the backup does not know. */
    private void addSuperseded(final AccessList list) {
        final Set<String> holders =
                list.grants().stream()
                        .filter(grant -> !grant.isWithdrawn() && !isOfNode(grant.name()))
                        .filter(grant -> !names.containsKey(grant.key().toString()))
                        .map(Grant::name)
                        .collect(Collectors.toSet());
        names.forEach(
                (id, name) -> {
                    if (holders.contains(name) && !known.accepts(id)) {
                        revoked.add(id);
                    }
                });
    }

    private static boolean isOfNode(final String name) {
        return name.indexOf('#') >= 0;
    }

    private void obey(final List<String> given, final Set<String> unknown, final String takenAt) {
        if (given.isEmpty() && !unknown.isEmpty()) {
            throw new UserError(
                    "the data here does not show which keys of the backup (%s) were revoked after %s: %s"
                            .formatted(namesOf(unknown), takenAt, ADVICE));
        }
        if (given.equals(List.of(ALL))) {
            revoked.addAll(unknown);
        } else if (!given.equals(List.of(NONE))) {
            for (final String name : given) {
                if (!names.containsValue(name)) {
                    throw new UserError(
                            "the backup has no key '%s': give --revoke-keys only 'all', only 'none', or names among %s"
                                    .formatted(name, namesOf(names.keySet())));
                }
                names.keySet().stream()
                        .filter(id -> names.get(id).equals(name))
                        .forEach(revoked::add);
            }
        }
    }

    private String namesOf(final Collection<String> ids) {
        final List<String> all = ids.stream().map(names::get).distinct().sorted().toList();
        return String.join(", ", all.subList(0, Math.min(SHOWN_NAMES, all.size())))
                + (all.size() > SHOWN_NAMES ? " and " + (all.size() - SHOWN_NAMES) + " more" : "");
    }

    /** Returns a line that names the holders and access keys that lose a key, if there are any. */
    public Optional<String> summary() {
        return Optional.of(
                        revoked.stream()
                                .filter(id -> names.containsKey(id) && !Credentials.isToken(id))
                                .toList())
                .filter(ids -> !ids.isEmpty())
                .map(ids -> "these keys of the backup will not work: " + namesOf(ids));
    }

    /** Leaves the decision for a node to carry out. Call this before its data is replaced. */
    public void leaveIn(final Path nodeDir) throws IOException {
        final ValidKeys own = ValidKeys.in(nodeDir);
        new Revocations(revoked, known.list(), known.expiries(), known.revokedImports())
                .writeTo(nodeDir);
        DurableFiles.write(nodeDir.resolve(NodeAccess.HOLD_FILE), List.of());
        final Path saved = nodeDir.resolve(NodeAccess.KNOWN_FILE);
        if (!Files.exists(saved) && !revoked.isEmpty()) {
            // Until there is a leader, the control port would otherwise follow the backup's list.
            final Grant nobody =
                    Grant.of("nobody", Identity.generate().publicKey(), KeyRole.OPERATOR);
            DurableFiles.write(saved, KeyPages.toBytes(AccessList.OPEN.add(nobody).require(true)));
        }
        own.afterRestoreOf(names.keySet()).writeTo(nodeDir);
    }
}
