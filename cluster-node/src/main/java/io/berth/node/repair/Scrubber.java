package io.berth.node.repair;

import io.berth.code.CodeStore;
import io.berth.code.FileTrees;
import io.berth.concurrent.BackgroundThread;
import io.berth.node.disk.DamageException;
import io.berth.node.disk.Scrub;
import io.berth.node.member.MemberContext;
import io.berth.node.storage.Checkpoints;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Periodically rereads the node's log, snapshots and code at a low rate to find damage early. */
final class Scrubber implements AutoCloseable {
    /** The pause before each 1 MiB read, which limits the rate to 10 MiB/s. */
    private static final long READ_PAUSE_MS = 100;

    private static final long LOOK_MS = 1_000;

    /** The delay of the first pass, which covers the data that the start-up check skips. */
    private static final long FIRST_PASS_NS = TimeUnit.MINUTES.toNanos(1);

    private final MemberContext ctx;
    private final NodeRepair repair;
    private final BooleanSupplier canSpareThisNode;
    private final BackgroundThread thread = new BackgroundThread("berth-scrub", LOOK_MS, this::run);
    private CodeStore code;
    private volatile long dueNs;
    private volatile long lastPassS;
    private volatile String reported;

    Scrubber(
            final MemberContext ctx,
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

    /** Schedules the next pass immediately. */
    void hurry() {
        dueNs = System.nanoTime();
    }

    /** Reports damage that was detected elsewhere and that a pass would not find. */
    void report(final String damage) {
        reported = damage;
        hurry();
    }

    /** Returns when the last clean pass finished, in seconds since 1970, or 0 if none has. */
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
        // A concurrent purge or write can look like damage, so confirm with a second pass.
        if (thread.pause(LOOK_MS) || !finding.equals(pass()) || thread.isStopped()) {
            return;
        }
        if (ctx.configuration().members().size() == 1) {
            repair.request(finding);
            return;
        }
        // Raise the alarm first, so that two damaged nodes do not count each other as healthy.
        repair.alarm(
                finding,
                "the node repairs itself as soon as the other nodes form a healthy majority");
        if (canSpareThisNode.getAsBoolean()) {
            repair.request(finding);
        }
    }

    /** Runs one pass and returns a description of the damage, or null if there is none. */
    private String pass() {
        if (reported != null) {
            return reported;
        }
        final Path nodeDir = ctx.configuration().nodeDir();
        try {
            new Scrub(nodeDir, this::pace).run();
            Checkpoints.scrub(nodeDir, this::pace);

            return null;
        } catch (final DamageException damage) {
            return damage.getMessage();
        } catch (final IOException failure) {
            return "the data in " + nodeDir + " cannot be read: " + FileTrees.reason(failure);
        }
    }

    /** Checks the function code, which is repaired per file without discarding the log. */
    private void scrubCode() {
        if (code == null) {
            return;
        }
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
