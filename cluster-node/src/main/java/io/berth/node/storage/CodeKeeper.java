package io.berth.node.storage;

import io.berth.cluster.Failures;
import io.berth.code.CodeClient;
import io.berth.code.CodeKey;
import io.berth.code.CodeStore;
import io.berth.concurrent.BackgroundThread;
import io.berth.node.member.MemberContext;
import io.berth.node.member.NodeAccess;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeOperations;
import io.berth.node.member.NodeStatus;
import io.berth.placement.view.CodeRoots;
import io.berth.storage.Sha256;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A background thread that keeps the node's code store in line with the state: it fetches code
 * deployed while the node was down and releases code that nothing references.
 */
public final class CodeKeeper implements AutoCloseable {
    private static final long START_POLL_MS = 100;
    private static final long FIRST_LOOK_MS = 1_000;
    private static final long LOOK_MS = 10_000;
    private static final long APPLY_POLL_MS = 20;
    private static final long JOIN_MS = 1_000;

    /**
     * How often a new node retries quietly, because the others refuse its key until it has
     * enrolled.
     */
    private static final int ENROLMENT_LOOKS = 10;

    private final MemberContext ctx;
    private final CodeStore store;
    private final CodeClient others;
    private final BackgroundThread thread = new BackgroundThread("berth-code", JOIN_MS, this::run);
    private long snapshotCount = -1;
    private long looksWithoutKey;
    private String told = "";

    private volatile boolean hasFetched;

    private record Roots(Set<CodeKey> ofFunctions, Set<CodeKey> ofTenants) {}

    public CodeKeeper(final MemberContext ctx) {
        this.ctx = ctx;
        final NodeConfiguration configuration = ctx.configuration();
        final NodeAccess access = ctx.access();
        store =
                new CodeStore(
                        configuration.nodeDir().resolve(CodeStore.DIRECTORY),
                        configuration.codeBytes(),
                        () ->
                                DiskSpace.free(configuration.nodeDir())
                                        - 2 * configuration.lowStorageBytes(),
                        System::nanoTime,
                        ctx.log());
        others =
                new CodeClient(
                        configuration.ingress(),
                        () -> access.requiresKeys() ? access.identity() : null);
    }

    public CodeKeeper start() {
        thread.start();
        return this;
    }

    public CodeStore store() {
        return store;
    }

    /** Whether the node has once fetched all code that the other nodes could give it. */
    public boolean hasFetched() {
        return hasFetched;
    }

    /** Returns the tenant's code quota from this node's state, or 0 if it has none. */
    public long quotaMb(final String tenant) throws IOException {
        return ctx.window().look(journal -> journal.directory().codeQuotaMb(tenant));
    }

    private void run() {
        long pauseMs = START_POLL_MS;
        while (!thread.pause(pauseMs)) {
            pauseMs = look() ? LOOK_MS : hasFetched ? FIRST_LOOK_MS : START_POLL_MS;
        }
    }

    /**
     * Reconciles the code store. Returns false if that should be retried soon, as when the state
     * may be stale. Any thread may call this, and each backup does so first.
     */
    public synchronized boolean look() {
        if (!ctx.access().isCurrentWithin(0)) {
            return false;
        }
        try (NodeOperations node = NodeOperations.open(ctx.configuration().aeronDir())) {
            final NodeStatus status = node.status();
            if (!status.isSettled() || !hasApplied(status.commitPosition())) {
                return false;
            }

            final boolean isEnrolled =
                    !ctx.access().requiresKeys()
                            || ctx.access().inForce().find(ctx.access().identity().publicKey())
                                    != null;
            final String problem = repair(roots());
            hasFetched = true;
            if (!isEnrolled && !problem.isEmpty() && ++looksWithoutKey < ENROLMENT_LOOKS) {
                return false;
            }
            tell(problem);
            if (snapshotCount != node.snapshotCount()) {
                snapshotCount = node.snapshotCount();
                store.onSnapshot();
            }
        } catch (final IOException | RuntimeException e) {
            tell("maintenance of the code store failed: " + Failures.describe(e));
            return hasFetched;
        }
        return true;
    }

    private boolean hasApplied(final long position) {
        for (long waitedMs = 0; ctx.window().position() < position; waitedMs += APPLY_POLL_MS) {
            if (waitedMs >= FIRST_LOOK_MS || thread.pause(APPLY_POLL_MS)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the referenced code. Paging may miss an item, which the store's grace covers. */
    private Roots roots() throws IOException {
        final Roots roots = new Roots(new LinkedHashSet<>(), new LinkedHashSet<>());
        int next = 0;
        do {
            final int from = next;
            final CodeRoots page =
                    ctx.window().look(journal -> journal.directory().codeRoots(from));
            addKeys(page.roots(), roots.ofFunctions());
            addKeys(page.tenantDocuments(), roots.ofTenants());
            next = page.next();
        } while (next > 0);
        return roots;
    }

    private static void addKeys(final List<CodeRoots.Root> roots, final Set<CodeKey> keys) {
        roots.stream()
                .filter(root -> Sha256.isDigest(root.digest()))
                .forEach(root -> keys.add(new CodeKey(root.tenant(), root.digest())));
    }

    /** Fetches missing code. Returns a description of the failures, or an empty string. */
    private String repair(final Roots roots) throws IOException {
        final Set<CodeKey> tried = new HashSet<>();
        final List<String> failures = new ArrayList<>();
        boolean hasMore = true;
        // Repeat, because a fetched document may reference an archive that is also missing.
        while (hasMore) {
            hasMore = false;
            final Collection<CodeKey> lacking = store.mark(roots.ofFunctions(), roots.ofTenants());
            int missing = lacking.size();
            ctx.storage().missingCode(missing);
            for (final CodeKey key : lacking) {
                if (!thread.isStopped() && tried.add(key)) {
                    try {
                        store.fetch(key, others);
                        ctx.storage().missingCode(--missing);
                        hasMore = true;
                    } catch (final IOException e) {
                        failures.add(e.getMessage());
                    }
                }
            }
        }
        if (tried.size() > failures.size()) {
            ctx.log()
                    .accept(
                            "code files fetched from other nodes: "
                                    + (tried.size() - failures.size()));
        }
        MissingCode.record(ctx.configuration().nodeDir(), failures.size());
        return failures.isEmpty()
                ? ""
                : "code files missing from this node and its backups: "
                        + failures.size()
                        + "; "
                        + failures.get(0);
    }

    private void tell(final String problem) {
        if (!problem.isEmpty() && !problem.equals(told) && !thread.isStopped()) {
            ctx.log().accept("warning: " + problem);
        }
        told = problem;
    }

    @Override
    public void close() {
        thread.close();
    }
}
