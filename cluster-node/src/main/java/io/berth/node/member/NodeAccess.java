package io.berth.node.member;

import io.berth.cluster.AccessView;
import io.berth.control.ControlRequest;
import io.berth.schemas.protocol.KeyRole;
import io.berth.storage.DurableFiles;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import io.berth.wire.KeyPages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A node's identity and the keys that it accepts. A node applies its Raft log only once there is a
 * leader, and until then uses the keys saved by its previous run. Thread-safe.
 */
public final class NodeAccess {
    /** The file in the node's directory that holds its key pair. */
    public static final String KEY_FILE = "node.key";

    /** The file in the node's directory that holds the last known public keys. */
    public static final String KNOWN_FILE = "known.keys";

    /** The file that a restore leaves in the node's directory, until its keys may be accepted. */
    public static final String HOLD_FILE = "logins-held";

    /** The route by which the event store learns the keys. */
    public static final String LIST_PATH = "/key-list";

    private final Path nodeDir;
    private final Consumer<String> log;
    private final AccessView view = new AccessView(this::identity);
    private final AccessList ofNewCell;
    private final CountDownLatch current = new CountDownLatch(1);
    private volatile AccessList lastKnown;
    private volatile boolean holdsLogins;
    private volatile boolean hasCaughtUp;
    private Identity identity;
    private long identityMs;

    public NodeAccess(final NodeConfiguration configuration, final Consumer<String> log) {
        this.log = log;
        nodeDir = configuration.nodeDir();
        final Grant first = configuration.access().firstOperator();
        ofNewCell = first == null ? null : AccessList.OPEN.add(first).require(true);
        lastKnown = readKnown();
    }

    /** Admits only nodes if the state is restored, because it may have keys that were revoked. */
    NodeAccess holdIfRestored() {
        holdsLogins = Files.exists(nodeDir.resolve(HOLD_FILE));
        return this;
    }

    public boolean holdsLogins() {
        return holdsLogins;
    }

    public void releaseLogins() throws IOException {
        DurableFiles.delete(nodeDir.resolve(HOLD_FILE));
        holdsLogins = false;
    }

    /** Returns whether {@link #inForce} has every change that was committed at the start. */
    public boolean hasCaughtUp() {
        return hasCaughtUp;
    }

    public void onCaughtUp() {
        hasCaughtUp = true;
    }

    public boolean requiresKeys() {
        return known().isRequired();
    }

    /** Like {@link #requiresKeys}, but ignores the configured first key of a new cluster. */
    public boolean logRequiresKeys() {
        final AccessList kept = lastKnown;
        return (kept == null ? view.list() : kept).isRequired();
    }

    boolean hasIdentity() {
        return Files.exists(nodeDir.resolve(KEY_FILE));
    }

    /** Returns this node's key pair, which is generated on first use. A rotation may replace it. */
    public synchronized Identity identity() {
        final long writtenMs = nodeDir.resolve(KEY_FILE).toFile().lastModified();
        if (identity == null || writtenMs != 0 && writtenMs != identityMs) {
            identityMs = writtenMs;
            try {
                identity = Identity.loadOrMake(nodeDir.resolve(KEY_FILE));
            } catch (final IllegalArgumentException problem) {
                log.accept(
                        problem.getMessage()
                                + (identity == null
                                        ? "; this node uses a temporary key until it exits"
                                        : "; this node keeps its previous key"));
                identity = identity == null ? Identity.generate() : identity;
            }
        }
        return identity;
    }

    public AccessView view() {
        return view;
    }

    /** Returns the keys from the Raft log, or the configured first key until initialisation. */
    public AccessList inForce() {
        return ofNewCell == null || view.isInitialised() ? view.list() : ofNewCell;
    }

    /** Returns the current keys or, until the log is applied, those saved by the previous run. */
    public AccessList known() {
        final AccessList kept = lastKnown;
        return kept == null ? inForce() : kept;
    }

    /** Switches to the keys from the Raft log, and saves this list for the next start. */
    public void keep(final AccessList list) throws IOException {
        lastKnown = null;
        current.countDown();
        DurableFiles.write(nodeDir.resolve(KNOWN_FILE), KeyPages.toBytes(list));
    }

    /** Switches to a list that another process has supplied, without saving it. */
    public void adopt(final AccessList list) {
        lastKnown = list;
        current.countDown();
    }

    /** Responds to {@link #LIST_PATH}. */
    public void serveList(final ControlRequest request) throws IOException {
        request.requireOperator();
        request.answer(KeyPages.toBytes(known()));
    }

    /** Waits until the keys from the Raft log replace the saved ones. Returns false on timeout. */
    public boolean isCurrentWithin(final long ms) {
        try {
            return current.await(ms, TimeUnit.MILLISECONDS);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private AccessList readKnown() {
        final Path file = nodeDir.resolve(KNOWN_FILE);
        if (!Files.exists(file)) {
            return null;
        }
        try {
            return KeyPages.parse(Files.readAllBytes(file));
        } catch (final IOException | RuntimeException damage) {
            log.accept(
                    file
                            + " can't be read: until there is a leader, only "
                            + KEY_FILE
                            + " in that directory is accepted as an operator's key");
            return AccessList.OPEN
                    .add(Grant.of("node", identity().publicKey(), KeyRole.OPERATOR))
                    .require(true);
        }
    }
}
