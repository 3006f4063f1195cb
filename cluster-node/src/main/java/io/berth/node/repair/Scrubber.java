package io.berth.node.repair;

import io.berth.code.CodeStore;
import io.berth.code.FileTrees;
import io.berth.config.BackgroundThread;
import io.berth.node.BerthNode;
import io.berth.node.disk.DamageException;
import io.berth.node.disk.Scrub;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Reads this node's log, snapshots and code again from time to time, slowly, to find damage early.
 */
final class Scrubber implements AutoCloseable {
    /** One read of 1 MiB in this time makes at most 10 MiB/s. */
    private static final long READ_PAUSE_MS = 100;

    private static final long LOOK_MS = 1_000;

    /** The check at a start covers only what the start needs. The rest follows after this time. */
    private static final long FIRST_PASS_NS = TimeUnit.MINUTES.toNanos(1);

    private final BerthNode.Context ctx;
    private final NodeRepair repair;
    private final BooleanSupplier canSpareThisNode;
    private final BackgroundThread thread = new BackgroundThread("berth-scrub", LOOK_MS, this::run);
    private CodeStore code;
    private volatile long dueNs;
    private volatile long lastPassS;
    private volatile String reported;

    Scrubber(
            final BerthNode.Context ctx,
            final NodeRepair repair,
            final BooleanSupplier canSpareThisNode) {
        this.ctx = ctx;
        this.repair = repair;
        this.canSpareThisNode = canSpareThisNode;
        dueNs = System.nanoTime() + soonNs();
    }

    void start(final CodeStore store) {
        code = store;
        thread.start();
    }

    /** Has the next pass begin at once. */
    void hurry() {
        dueNs = System.nanoTime();
    }

    /** Takes damage that no pass would find. */
    void report(final String damage) {
        reported = damage;
        hurry();
    }

    /** Returns when the last pass ended without a finding, in seconds since 1970, or 0. */
    long lastPassS() {
        return lastPassS;
    }

    private long soonNs() {
        return Math.min(FIRST_PASS_NS, ctx.configuration().scrubIntervalNs());
    }

    private void run() {
        while (!thread.pause(LOOK_MS)) {
            if (System.nanoTime() - dueNs >= 0) {
                dueNs = System.nanoTime() + ctx.configuration().scrubIntervalNs();
                scrub();
            }
        }
    }

    private void scrub() {
        final String finding = pass();
        if (finding == null && !thread.isStopped()) {
            repair.clearAlarm();
            scrubCode();
            lastPassS = TimeUnit.MILLISECONDS.toSeconds(System.currentTimeMillis());
            return;
        }
        dueNs = System.nanoTime() + soonNs();
        // A purge or a write beside the pass looks like damage, but not twice in the same way.
        if (thread.pause(LOOK_MS) || !finding.equals(pass()) || thread.isStopped()) {
            return;
        }
        if (ctx.configuration().members().size() == 1) {
            repair.request(finding);
            return;
        }
        // The alarm comes first, so that two damaged nodes do not count on each other.
        repair.alarm(
                finding,
                "the node repairs itself as soon as the other nodes form a healthy majority");
        if (canSpareThisNode.getAsBoolean()) {
            repair.request(finding);
        }
    }

    /** Returns what is damaged, or null. */
    private String pass() {
        if (reported != null) {
            return reported;
        }
        final Path nodeDir = ctx.configuration().nodeDir();
        try {
            new Scrub(nodeDir, this::pace).run();

            return null;
        } catch (final DamageException damage) {
            return damage.getMessage();
        } catch (final IOException failure) {
            return "the data in " + nodeDir + " cannot be read: " + FileTrees.reason(failure);
        }
    }

    /** Code is repaired file by file, so its damage never costs the node its log. */
    private void scrubCode() {
        try {
            code.scrub(length -> !thread.pause(READ_PAUSE_MS * (1 + (length >> 20))));
        } catch (final IOException failure) {
            ctx.log()
                    .accept(
                            "warning: the stored code cannot be checked: "
                                    + FileTrees.reason(failure));
        }
    }

    private void pace() throws IOException {
        if (thread.pause(READ_PAUSE_MS)) {
            throw new InterruptedIOException();
        }
    }

    @Override
    public void close() {
        thread.close();
    }
}
