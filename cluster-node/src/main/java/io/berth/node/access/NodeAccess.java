package io.berth.node.access;

import io.berth.cluster.AccessView;
import io.berth.node.NodeConfiguration;
import io.berth.schemas.protocol.KeyPageDecoder;
import io.berth.schemas.protocol.KeyRole;
import io.berth.storage.DurableFiles;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import io.berth.wire.KeyPages;
import io.berth.wire.SessionCredentials;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Who a node is, and whom it lets in. A node applies its log only once there is a leader: until
 * then it goes by the keys that it knew last, which it keeps in a file. Safe from any thread.
 */
public final class NodeAccess {
    /** In the directory of a node: its own pair. */
    public static final String KEY_FILE = "node.key";

    /** In the directory of a node: the public keys that it knew last. */
    public static final String KNOWN_FILE = "known.keys";

    private static final SecureRandom RANDOM = new SecureRandom();

    private final Path nodeDir;
    private final Consumer<String> log;
    private final AccessView view = new AccessView(this::identity);
    private final AccessList ofNewCell;
    private final CountDownLatch current = new CountDownLatch(1);
    private volatile AccessList lastKnown;
    private Identity identity;

    /**
     * @param log takes one line for what an operator should know.
     */
    public NodeAccess(final NodeConfiguration configuration, final Consumer<String> log) {
        this.log = log;
        nodeDir = configuration.nodeDir();
        final Grant first = configuration.access().firstOperator();
        ofNewCell = first == null ? null : AccessList.OPEN.add(first).require(true);
        lastKnown = readKnown();
    }

    /** Random bytes for one signature. */
    public static byte[] newChallenge() {
        final byte[] nonce = new byte[SessionCredentials.NONCE_LENGTH];
        RANDOM.nextBytes(nonce);
        return nonce;
    }

    public boolean requiresKeys() {
        return known().isRequired();
    }

    /** As {@link #requiresKeys}, whatever a new cell would begin with. */
    boolean logRequiresKeys() {
        final AccessList kept = lastKnown;
        return (kept == null ? view.list() : kept).isRequired();
    }

    /** The pair of this node, made when it is first needed. */
    public synchronized Identity identity() {
        if (identity == null) {
            try {
                identity = Identity.loadOrMake(nodeDir.resolve(KEY_FILE));
            } catch (final IllegalArgumentException problem) {
                log.accept(
                        problem.getMessage() + "; this node uses a temporary key until it exits");
                identity = Identity.generate();
            }
        }
        return identity;
    }

    public AccessView view() {
        return view;
    }

    /** What the log says; a cell that is to begin with keys is not open until it says so. */
    public AccessList inForce() {
        return ofNewCell == null || view.isInitialised() ? view.list() : ofNewCell;
    }

    /** The keys in force or, until the log is applied, those of its last run. */
    public AccessList known() {
        final AccessList kept = lastKnown;
        return kept == null ? inForce() : kept;
    }

    /**
     * The node has applied the log: from here on that counts, and this is kept for its next start.
     */
    public void keep(final AccessList list) throws IOException {
        lastKnown = null;
        current.countDown();
        final ByteArrayOutputStream pages = new ByteArrayOutputStream();
        KeyPages.of(list).forEach(pages::writeBytes);
        DurableFiles.write(nodeDir.resolve(KNOWN_FILE), pages.toByteArray());
    }

    /** Whether it goes by the log within this time, and not by what it knew before its start. */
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
            final UnsafeBuffer pages = new UnsafeBuffer(Files.readAllBytes(file));
            KeyPageDecoder page = KeyPages.decoder(pages, 0);
            AccessList list = KeyPages.append(AccessList.OPEN, page);
            while (page.nextCursor() != KeyPages.NO_MORE) {
                page = KeyPages.decoder(pages, page.limit());
                list = KeyPages.append(list, page);
            }
            return list;
        } catch (final IOException | RuntimeException damage) {
            log.accept(
                    file
                            + " can't be read: until there is a leader, only "
                            + KEY_FILE
                            + " beside it counts as an operator's key");
            return AccessList.OPEN
                    .add(Grant.of("node", identity().publicKey(), KeyRole.OPERATOR))
                    .require(true);
        }
    }
}
