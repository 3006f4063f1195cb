package io.berth.proof.drill;

import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.cluster.FailedEntry;
import io.berth.node.FailedEntryFile;
import io.berth.ops.admin.InvokeTool;
import io.berth.ops.cluster.SkipEntryTool;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.Supervisor;
import io.berth.proof.harness.Drill;
import io.berth.proof.harness.DrillContext;
import io.berth.proof.harness.DrillLoad;
import io.berth.proof.harness.Harness;
import io.berth.proof.harness.SandboxCount;
import io.berth.proof.load.LoadTally;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Makes every node fail at the same log entry, also on replay. An operator then skips the entry
 * (rule 32) on two nodes, while the third must still fail. Once all three skip it, the cluster must
 * recover and the entry's request must get a definite outcome.
 */
public final class SkipEntryDrill {
    private static final String FUNCTION = "poisoned";
    private static final int WARM_CALLS = 5;
    private static final int CALM_S = 3;
    private static final Duration DEADLINE = Duration.ofSeconds(5);
    private static final Duration POISON_DEADLINE = Duration.ofSeconds(600);
    private static final Duration GRACE = Duration.ofSeconds(10);

    private final DrillContext ctx;
    private final LocalCluster cluster;

    private SkipEntryDrill(final DrillContext ctx) {
        this.ctx = ctx;
        cluster = ctx.start(ctx.newCluster().workers(1).nodeMain(PoisonedNode.class.getName()));
    }

    public static Drill drill() {
        return new Drill(
                "skip-entry",
                "all nodes stop at a log entry that none can apply: an operator skips it, and the"
                        + " cluster recovers",
                ctx -> new SkipEntryDrill(ctx).run());
    }

    private void run() {
        final int calm = CALM_S * ctx.settings().ratePerSecond();
        ctx.createFunction(ctx.name(), Duration.ofSeconds(10));
        ctx.createFunction(FUNCTION, Duration.ofSeconds(10));
        final DrillLoad load = ctx.load(ctx.shape().withDeadline(DEADLINE));
        // Warm up a sandbox, so that the poisoned call is placed by its own log entry.
        final DrillLoad warmUp = ctx.load(ctx.shape(FUNCTION));
        warmUp.awaitMoreEnds(WARM_CALLS);
        warmUp.stop();
        warmUp.close();
        load.awaitMoreEnds(calm);
        final SandboxCount sandboxes = SandboxCount.of(cluster);
        ctx.step("a call that no node can place");
        final CompletableFuture<InvokeTool.Answer> answer =
                CompletableFuture.supplyAsync(this::invokePoison);
        final FailedEntry failed = stopEverywhere();
        ctx.measured("position", failed.position());
        ctx.measured("entry", failed.entry());
        leaveOutOnTwo(failed);
        final long leftOutNs = leaveOut(failed);
        ctx.await("the call to finish", answer::isDone);
        final InvokeTool.Answer end = answer.join();
        ctx.check(
                end.end() == ClientEnd.NOT_RUN && end.reason() == EndReason.INTERNAL,
                "the skipped entry's call gets NOT_RUN(INTERNAL)",
                end.message());
        load.awaitMoreEnds(calm);
        load.stop();
        final LoadTally after = load.tally(leftOutNs, System.nanoTime());
        ctx.measured("ranAfter", after.completed());
        ctx.check(
                after.completed() == after.ended() && after.ended() > 0,
                "every call made after the skip runs",
                "%d of %d did; %s"
                        .formatted(after.completed(), after.ended(), after.rejectedByReason()));
        ctx.checkNoneGone(sandboxes);
    }

    private InvokeTool.Answer invokePoison() {
        return new InvokeTool(cluster.handle(), Harness.LIMIT)
                .invoke(
                        DrillContext.TENANT,
                        FUNCTION,
                        new byte[PoisonedNode.POISON_LENGTH],
                        POISON_DEADLINE,
                        true,
                        0);
    }

    /** Waits until every node has failed twice, and checks that all failed at the same entry. */
    private FailedEntry stopEverywhere() {
        try (Supervisor supervisor = new Supervisor(cluster, line -> {}).start()) {
            for (final LocalProcess node : cluster.nodes()) {
                ctx.await(node.name() + " to stop twice", () -> stops(node) >= 2);
            }
            ctx.measured("restarts", cluster.nodes().stream().mapToInt(supervisor::restarts).sum());
            endNodes();
        }
        final FailedEntry first = failedEntry(cluster.node(0)).orElseThrow();
        for (final LocalProcess node : cluster.nodes()) {
            final Optional<FailedEntry> failed = failedEntry(node);
            ctx.check(
                    failed.isPresent()
                            && failed.get().position() == first.position()
                            && failed.get().digestBefore() == first.digestBefore(),
                    "all nodes stop at the same entry, in the same state",
                    "%s and %s".formatted(failed, first));
        }
        return first;
    }

    private void endNodes() {
        cluster.nodes().forEach(LocalProcess::keepDown);
        cluster.nodes().forEach(node -> node.stop(GRACE));
    }

    /** Skips the entry on all nodes but one, and checks that this node fails at it again. */
    private void leaveOutOnTwo(final FailedEntry failed) {
        ctx.step("skipping the entry on two nodes of %d", cluster.nodes().size());
        final LocalProcess last = cluster.node(cluster.nodes().size() - 1);
        final long stops = stops(last);
        for (final LocalProcess node : cluster.nodes()) {
            if (node != last) {
                SkipEntryTool.addProperty(node, failed.skip());
            }
        }
        cluster.startNodes();
        try (Supervisor supervisor = new Supervisor(cluster, line -> {}).start()) {
            final int leader = ctx.leader().node();
            ctx.await(last.name() + " to stop again", () -> stops(last) > stops);
            ctx.check(
                    cluster.node(leader) != last,
                    "a node without the skip setting stops and does not diverge",
                    last.name() + " is the leader");
            endNodes();
        }
    }

    private long leaveOut(final FailedEntry failed) {
        final long startNs = System.nanoTime();
        new SkipEntryTool(cluster)
                .skip(failed.position(), Harness.LIMIT, line -> ctx.step("  " + line));
        ctx.measured("skipMs", Harness.msSince(startNs));
        return System.nanoTime();
    }

    private static Optional<FailedEntry> failedEntry(final LocalProcess node) {
        return new FailedEntryFile(node.directory().resolve("data")).read();
    }

    private static long stops(final LocalProcess node) {
        try {
            return Files.readString(node.logFile())
                    .lines()
                    .filter(line -> line.contains("could not be applied"))
                    .count();
        } catch (final IOException ex) {
            return 0;
        }
    }
}
