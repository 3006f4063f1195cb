package io.berth.registry.restore;

import io.berth.catalog.TenantDocuments;
import io.berth.cluster.Durability;
import io.berth.cluster.ServiceCounters;
import io.berth.concurrent.BackgroundThread;
import io.berth.control.ControlChannel;
import io.berth.control.ControlException;
import io.berth.control.Fields;
import io.berth.errors.Errors;
import io.berth.migration.LevelRule;
import io.berth.node.access.NodeSession;
import io.berth.node.control.ControlServer;
import io.berth.node.member.NodeAccess;
import io.berth.node.member.NodeOperations;
import io.berth.registry.access.AccessCatalog;
import io.berth.registry.join.Restoration;
import io.berth.registry.join.TokenLedger;
import io.berth.registry.keys.KeyExpiries;
import io.berth.registry.node.OwnNode;
import io.berth.storage.DurableFiles;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.KeyOrder;
import io.berth.wire.NameText;
import io.berth.wire.PublicKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A node's thread that carries out the {@link Revocations} of a restore, and from then on keeps the
 * node's {@link ValidKeys} up to date.
 *
 * <p>Public keys come first, and access keys and tokens once the cluster epoch is raised, because
 * documents cannot change before. The node accepts neither kind until the other nodes have revoked
 * theirs too, as one of them may know of a later revocation.
 */
public final class RevocationKeeper implements AutoCloseable {
    private static final String PATH = "/restore/pending";
    private static final String STEPS = "steps";
    private static final int RESPONSE_MS = 2_000;
    private static final long POLL_MS = 50;
    private static final long RETRY_MS = 500;
    private static final long IDLE_MS = 1_000;

    /** The values of {@link #steps} until the public keys, and then all others, are revoked. */
    private static final int PUBLIC_KEYS = 2;

    private static final int DOCUMENTS = 1;

    private final OwnNode node;
    private final Path nodeDir;
    private final BackgroundThread thread = new BackgroundThread("berth-revoked", 0, this::run);

    /** How many steps this node has yet to take. */
    private volatile int steps;

    private ValidKeys saved;
    private Seen seen;

    /** The parts of the state that hold keys. */
    private record Seen(AccessList list, String document) {}

    public RevocationKeeper(final OwnNode node, final ControlServer control) {
        this.node = node;
        nodeDir = node.configuration().nodeDir();
        if (Files.exists(nodeDir.resolve(NodeAccess.HOLD_FILE))) {
            steps = PUBLIC_KEYS;
        } else if (Files.exists(Revocations.fileIn(nodeDir))) {
            steps = DOCUMENTS;
        }
        saved = ValidKeys.in(nodeDir);
        node.awaitsRevocations(steps > 0);
        control.openRoute(PATH, request -> request.answer(new Fields().with(STEPS, steps)));
    }

    /** Starts the thread, once the node runs. */
    public void start() {
        thread.start();
    }

    private void run() {
        String reported = "";
        for (long pauseMs = 0; !thread.pause(pauseMs); ) {
            try {
                pauseMs = step() ? 0 : POLL_MS;
                reported = "";
            } catch (final IOException | RuntimeException ex) {
                pauseMs = RETRY_MS;
                if (!thread.isStopped() && !reported.equals(Errors.reason(ex))) {
                    reported = Errors.reason(ex);
                    node.log()
                            .accept(
                                    (node.awaitsRevocations()
                                                    ? "the restored keys are not accepted yet: "
                                                    : "cannot save which keys are valid: ")
                                            + reported);
                }
            }
        }
    }

    /** Returns false if it must wait for something. */
    private boolean step() throws IOException {
        final NodeAccess access = node.context().access();
        if (!access.hasCaughtUp()) {
            return false;
        }
        if (steps == PUBLIC_KEYS) {
            revokePublicKeys(access, Revocations.in(nodeDir));
            steps = DOCUMENTS;
        } else if (access.holdsLogins()) {
            if (!othersAreBelow(PUBLIC_KEYS)) {
                return false;
            }
            access.releaseLogins();
        } else if (steps == DOCUMENTS) {
            if (!revokeInDocuments(Revocations.in(nodeDir))) {
                return false;
            }
            steps = 0;
        } else if (node.awaitsRevocations()) {
            if (!othersAreBelow(DOCUMENTS)) {
                return false;
            }
            DurableFiles.delete(Revocations.fileIn(nodeDir));
            node.awaitsRevocations(false);
        } else {
            saveAndAwaitChange(access);
        }
        return true;
    }

    private void revokePublicKeys(final NodeAccess access, final Revocations todo)
            throws IOException {
        final long level = counter(ServiceCounters.Kind.FEATURE_LEVEL);
        final AccessList restored = access.inForce();
        final AccessList replaced = ValidKeys.decode(todo.list());
        final Set<String> revoked = new HashSet<>(todo.revoked());
        revoked.addAll(expiredKeys(todo));
        final boolean hasOtherKey =
                ownKeyIn(restored)
                        .filter(key -> !key.equals(access.identity().publicKey()))
                        .isPresent();
        // The first feature level has no keys.
        if (level == 1
                || !hasOtherKey
                        && new RevocationPlan(restored, replaced, revoked).orders().isEmpty()) {
            return;
        }
        // This login enrols the node's key, and lets it past the leader's hold.
        NodeSession.connect(node.configuration(), access.identity()).close();
        node.withLeader(
                (leader, documents) -> {
                    final RevocationPlan plan =
                            new RevocationPlan(leader.keys().list().list(), replaced, revoked);
                    for (final KeyOrder order : plan.orders()) {
                        if (order.name().indexOf('#') < 0
                                || LevelRule.NODE_REMOVAL.appliesAt((int) level)) {
                            leader.keys().change(order);
                        }
                    }
                    if (plan.result().current(Restoration.PLACEHOLDER) != null) {
                        node.log()
                                .accept(
                                        "no operator of the backup is left: add one with 'berth keys add NAME KEY --role operator --key "
                                                + nodeDir.resolve(NodeAccess.KEY_FILE)
                                                + "'");
                    }
                    return plan;
                });
    }

    private Optional<PublicKey> ownKeyIn(final AccessList list) {
        return Optional.ofNullable(list.current("node#" + node.configuration().nodeId()))
                .map(Grant::key);
    }

    /** The leader would revoke these only a second after it has begun to accept them. */
    private List<String> expiredKeys(final Revocations todo) {
        final Map<String, Long> expiries = new HashMap<>(todo.expiries());
        try {
            expiries().forEach((key, time) -> expiries.merge(key, time, Math::min));
        } catch (final IOException ignored) {
            // A backup that lacks the cluster's document must still admit the operator.
        }
        final long now = Instant.now().getEpochSecond();
        return expiries.keySet().stream().filter(key -> expiries.get(key) <= now).toList();
    }

    private Map<String, Long> expiries() throws IOException {
        final Map<String, Long> times = new HashMap<>();
        node.section(KeyExpiries.SECTION)
                .forEachEntry((key, time) -> times.put(key, time.asLong()));
        return times;
    }

    /** Returns false while the cluster refuses changes. */
    private boolean revokeInDocuments(final Revocations todo) throws IOException {
        if (counter(ServiceCounters.Kind.CELL_HELD) != 0) {
            // The file stays the newest record of valid keys, however long this takes.
            nodeDir.resolve(ValidKeys.FILE).toFile().setLastModified(System.currentTimeMillis());
            thread.pause(RETRY_MS - POLL_MS);
            return false;
        }
        if (!todo.expiries().isEmpty()
                || !todo.revokedImports().isEmpty()
                || credentials().stream().anyMatch(todo.revoked()::contains)) {
            node.withLeader(
                    (leader, documents) -> {
                        if (leader.featureLevel() >= AccessCatalog.FEATURE_LEVEL) {
                            revokeIn(documents, todo);
                            shortenExpiries(documents, leader.keys().list().list(), todo);
                        }
                        return todo;
                    });
        }
        return true;
    }

    private static void revokeIn(final TenantDocuments documents, final Revocations todo)
            throws IOException {
        new AccessCatalog(documents.storage())
                .revokeAll(
                        id -> todo.revoked().contains(Credentials.ofAccessKey(id)),
                        todo.revokedImports());
        documents.change(
                NameText.CLUSTER_TENANT,
                TokenLedger.SECTION,
                section ->
                        section.properties()
                                        .removeIf(
                                                token ->
                                                        todo.revoked()
                                                                .contains(
                                                                        Credentials.ofToken(
                                                                                token.getKey(),
                                                                                token.getValue())))
                                ? "delete-tokens"
                                : null);
    }

    private static void shortenExpiries(
            final TenantDocuments documents, final AccessList list, final Revocations todo)
            throws IOException {
        final Map<String, Instant> restored = KeyExpiries.read(documents);
        for (final Map.Entry<String, Long> expiry : todo.expiries().entrySet()) {
            final Grant grant = list.find(PublicKey.parse(expiry.getKey()));
            final Instant time = Instant.ofEpochSecond(expiry.getValue());
            if (grant != null
                    && !grant.isWithdrawn()
                    && time.isBefore(restored.getOrDefault(expiry.getKey(), Instant.MAX))) {
                KeyExpiries.set(documents, grant.name(), grant.key(), time);
            }
        }
    }

    /** Returns whether a majority has responded, and no node has so many steps left. */
    private boolean othersAreBelow(final int limit) {
        int responses = 1;
        for (final ControlChannel other : node.configuration().otherNodes(() -> null)) {
            try {
                if (other.ask(PATH, null, RESPONSE_MS).number(STEPS) >= limit) {
                    return false;
                }
                responses++;
            } catch (final ControlException ofOlderRelease) {
                responses++;
            } catch (final IOException ignored) {
                // The node is down, and revokes its keys when it starts.
            }
        }
        return 2 * responses > node.configuration().members().size();
    }

    private void saveAndAwaitChange(final NodeAccess access) throws IOException {
        final Durability log = node.context().storage().durability();
        final long change = log.lastChange();
        final String document = node.digest(NameText.CLUSTER_TENANT);
        final Seen now = new Seen(access.inForce(), document);
        if (!now.equals(seen)) {
            save(now.list);
            if (ownKeyIn(now.list).isEmpty()
                    && !now.list.isRequired()
                    && !credentials().isEmpty()) {
                // The node knows its cluster's backups by its key, which a login enrols.
                NodeSession.connect(node.configuration(), access.identity()).close();
            }
            seen = now;
        }
        log.await(() -> log.lastChange() != change, IDLE_MS);
    }

    private void save(final AccessList list) throws IOException {
        final Set<String> valid = ValidKeys.validIn(list);
        valid.addAll(credentials());
        final Set<String> lost = new HashSet<>(saved.lost());
        lost.removeAll(valid);
        final Set<String> ownKeys = new HashSet<>(saved.ownKeys());
        ownKeyIn(list).map(String::valueOf).ifPresent(ownKeys::add);
        final ValidKeys next =
                new ValidKeys(
                        node.context().window().look(journal -> journal.directory().cellEpoch()),
                        node.context().window().position(),
                        ownKeys,
                        ValidKeys.encode(list),
                        valid,
                        lost,
                        expiries(),
                        AccessCatalog.of(node).revoked());
        next.writeTo(nodeDir);
        saved = next;
    }

    /** Returns the IDs of the access keys and tokens in this node's state. */
    private Set<String> credentials() throws IOException {
        final Set<String> ids = new HashSet<>();
        AccessCatalog.of(node).keys().forEach(key -> ids.add(Credentials.ofAccessKey(key.id())));
        node.section(TokenLedger.SECTION)
                .forEachEntry((id, token) -> ids.add(Credentials.ofToken(id, token)));
        return ids;
    }

    private long counter(final ServiceCounters.Kind kind) {
        try (NodeOperations own = NodeOperations.open(node.configuration().aeronDir())) {
            return own.counter(kind);
        }
    }

    @Override
    public void close() {
        thread.close();
    }
}
