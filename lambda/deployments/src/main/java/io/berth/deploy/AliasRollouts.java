package io.berth.deploy;

import io.berth.client.FunctionVersions;
import io.berth.concurrent.Await;
import io.berth.concurrent.BackgroundThread;
import io.berth.errors.Failure;
import io.berth.rollout.Rollout;
import io.berth.rollout.RolloutPlan;
import io.berth.rollout.RolloutRule;
import io.berth.templates.TrafficShift;
import io.berth.wire.Qualifier;
import io.berth.wire.Route;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntSupplier;

/**
 * Runs the rollouts that a plan's aliases ask for, side by side. If one fails, the others are
 * rolled back too. As in CodeDeploy, a step with too few calls to judge passes when its time is up.
 */
public final class AliasRollouts {
    private static final int AT_ONCE = 64;
    private static final Duration HEARTBEAT = Duration.ofMillis(100);

    /** All rollouts together ask for figures at most once in this time. */
    private static final Duration QUERY_INTERVAL = Duration.ofMillis(100);

    private static final int FEWEST_INTERVALS = 10;

    /** An alias that is to move gradually. {@code publication} returns the new version. */
    public record Move(
            String function, String alias, TrafficShift shift, IntSupplier publication) {}

    /** Shows the rollouts, each from its own thread. */
    public interface Display {
        Progress begin(FunctionVersions function, RolloutPlan plan);
    }

    /** Shows one rollout. */
    public interface Progress extends Rollout.Listener {
        void onEnd(Rollout.Result result);
    }

    private final AppCluster cluster;
    private final List<Move> moves;
    private final Duration stepTime;
    private final Display display;
    private final Lock turn = new ReentrantLock(true);
    private final List<Rollout> begun = new CopyOnWriteArrayList<>();
    private final AtomicReference<String> failure = new AtomicReference<>();

    /** {@code stepTime} replaces that of the template, unless it is null. */
    public AliasRollouts(final Plan plan, final Duration stepTime, final Display display) {
        cluster = plan.cluster;
        moves = plan.moves;
        this.stepTime = stepTime;
        this.display = display;
    }

    /**
     * Throws unless every alias has reached its new version or was left for the plan's own step.
     *
     * @param heartbeat runs often, and throws to roll all back.
     */
    void run(final Step heartbeat) throws IOException {
        final ExecutorService threads =
                Executors.newFixedThreadPool(AT_ONCE, BackgroundThread.daemons("berth-rollout"));
        final CompletableFuture<Void> all =
                CompletableFuture.allOf(
                        moves.stream()
                                .map(move -> CompletableFuture.runAsync(() -> run(move), threads))
                                .toArray(CompletableFuture[]::new));
        threads.shutdown();
        try {
            while (!Await.until(HEARTBEAT, all::isDone)) {
                turn.lock();
                try {
                    heartbeat.run();
                } finally {
                    turn.unlock();
                }
            }
        } finally {
            if (!all.isDone()) {
                fail("the rollouts were stopped");
            }
            all.join();
        }
        if (failure.get() != null) {
            throw new Failure(failure.get());
        }
    }

    private void fail(final String reason) {
        failure.compareAndSet(null, reason);
        begun.forEach(Rollout::interrupt);
    }

    private void run(final Move move) {
        final String title = Release.qualified(move.function(), move.alias());
        try {
            if (failure.get() == null) {
                roll(move, title);
            }
        } catch (final RuntimeException ex) {
            fail("the rollout of %s failed: %s".formatted(title, ex.getMessage()));
        }
    }

    private void roll(final Move move, final String title) {
        final int intervals = Math.max(FEWEST_INTERVALS, Math.min(AT_ONCE, moves.size()));
        final SharedConnection shared =
                new SharedConnection(
                        cluster, turn, move.function(), QUERY_INTERVAL.multipliedBy(intervals));
        final int version = shared.inTurn(move.publication()::getAsInt);
        final FunctionVersions read = shared.versions();
        final Qualifier alias = read.find(move.alias());
        if (alias == null || alias.route().version() == 0 || alias.route().version() == version) {
            return;
        }
        final RolloutPlan plan =
                new RolloutPlan(
                        move.alias(),
                        alias.route().version(),
                        version,
                        move.shift().percents().stream().map(it -> it * (Route.ALL / 100)).toList(),
                        stepTime == null ? move.shift().stepTime() : stepTime,
                        Duration.ZERO,
                        RolloutRule.USUAL,
                        true);
        final Progress progress = display.begin(read, plan);
        final Rollout rollout = new Rollout(shared, read, plan, progress);
        begun.add(rollout);
        if (failure.get() != null) {
            return;
        }
        final Rollout.Result result = rollout.run();
        final boolean followsAnother =
                failure.get() != null && result.outcome() == Rollout.Outcome.ROLLED_BACK;
        progress.onEnd(
                followsAnother
                        ? new Rollout.Result(
                                result.outcome(),
                                "the deployment is being undone",
                                result.routes(),
                                result.steps())
                        : result);
        if (result.outcome() != Rollout.Outcome.PROMOTED) {
            fail(
                    "version %s of %s was not promoted: %s"
                            .formatted(version, title, result.reason()));
        }
    }
}
