package io.berth.rollout;

import io.berth.client.FunctionVersions;
import io.berth.control.requests.HttpActivity;
import io.berth.errors.Failure;
import io.berth.rollout.RolloutRule.Judgement;
import io.berth.rollout.RolloutRule.Verdict;
import io.berth.wire.Route;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Carries out a {@link RolloutPlan}. The new version's share grows only after a step has passed, so
 * wherever this process dies, the alias has a share that the figures so far allow.
 */
public final class Rollout {
    /** How long requests may keep failing, which outlasts an election. */
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(30);

    /** The first quarter of a step's time does not count for latency. */
    private static final int WARM_UP_DIVISOR = 4;

    /** A version that has not ended one call when its share was this many gets no calls. */
    private static final int MIN_EXPECTED_CALLS = 50;

    /** Until then, its first sandbox may still be starting. */
    private static final Duration MIN_STARVATION = Duration.ofSeconds(30);

    /** How a rollout has ended. */
    public enum Outcome {
        PROMOTED,
        ROLLED_BACK,
        /** Somebody else changed the alias, and it was left as they set it. */
        ABANDONED,
        /** The cluster did not confirm the rollback. */
        STRANDED
    }

    /** A step that has begun. {@code weight} is the new version's share in millionths. */
    public record Step(int weight, boolean passed, Duration took, Comparison figures) {}

    /**
     * The end of a rollout.
     *
     * @param reason why the version was not promoted, or empty.
     * @param routes the routes that the alias may have: several only if stranded, none if deleted.
     */
    public record Result(Outcome outcome, String reason, List<Route> routes, List<Step> steps) {}

    /** Receives the progress. */
    public interface Listener {
        void onShift(Route route);

        void onStepEnd(Step step);

        /** Receives what the rollout cannot see or judge. */
        default void onWarning(final String warning) {}
    }

    private final RolloutCluster cluster;
    private final RolloutPlan plan;
    private final Listener listener;
    private final OwnedAlias alias;
    private final CallLedger ledger;
    private final List<Step> steps = new ArrayList<>();
    private final Set<String> absent = new HashSet<>();
    private volatile boolean isInterrupted;

    /** {@code read} has the alias as the plan assumes it. */
    public Rollout(
            final RolloutCluster cluster,
            final FunctionVersions read,
            final RolloutPlan plan,
            final Listener listener) {
        this.cluster = cluster;
        this.plan = plan;
        this.listener = listener;
        alias = new OwnedAlias(cluster, read, plan.alias());
        ledger = new CallLedger(plan.oldVersion(), plan.newVersion());
    }

    /** Makes {@link #run} roll back and return. Any thread may call it. */
    public void interrupt() {
        isInterrupted = true;
    }

    /**
     * Blocks until the rollout has ended.
     *
     * @throws Failure if it cannot begin. The alias is unchanged then.
     */
    public Result run() {
        advance(this::readBaseline);
        try {
            for (final int weight : plan.weights()) {
                shift(new Route(plan.oldVersion(), plan.newVersion(), weight));
                watch(weight);
            }
            shift(Route.to(plan.newVersion()));
            return result(Outcome.PROMOTED, "");
        } catch (final OwnedAlias.TakenOver ex) {
            return abandoned();
        } catch (final RuntimeException ex) {
            return rollBack(ex instanceof Failure ? ex.getMessage() : ex.toString());
        }
    }

    /** A worker that is missing now would later bring in calls from before the rollout. */
    private void readBaseline() {
        readFigures();
        if (!ledger.isComplete() && !plan.passesUndecided()) {
            throw new Failure("cannot compare the versions: " + ledger.gap());
        }
    }

    private void readFigures() {
        ledger.update(cluster.activity());
        final HttpActivity http = cluster.httpActivity();
        ledger.update(http, cluster.nowNs());
        http.absent()
                .forEach(
                        (name, why) -> {
                            if (absent.add(name)) {
                                listener.onWarning(
                                        "5xx responses of " + name + " do not count: " + why);
                            }
                        });
    }

    private void shift(final Route route) {
        advance(() -> alias.set(route));
        listener.onShift(route);
    }

    /** Waits until the step passes. Only its own calls count, so both versions share a period. */
    private void watch(final int weight) {
        final long startNs = cluster.nowNs();
        final Comparison atStart = ledger.totals();
        Comparison atWarm = null;
        boolean hasPassed = false;
        try {
            while (!hasPassed) {
                cluster.pause(() -> isInterrupted);
                advance(this::observe);
                final Duration elapsed = Duration.ofNanos(cluster.nowNs() - startNs);
                final Comparison now = ledger.totals();
                if (atWarm == null
                        && elapsed.compareTo(plan.stepTime().dividedBy(WARM_UP_DIVISOR)) >= 0) {
                    atWarm = now;
                }
                final Comparison all = now.minus(atStart);
                final Judgement judgement =
                        plan.rule()
                                .judge(
                                        all,
                                        atWarm == null ? Comparison.NOTHING : now.minus(atWarm));
                hasPassed = passes(judgement, elapsed, isStarved(all, weight));
            }
        } finally {
            final Step step =
                    new Step(
                            weight,
                            hasPassed,
                            Duration.ofNanos(cluster.nowNs() - startNs),
                            ledger.totals().minus(atStart));
            steps.add(step);
            listener.onStepEnd(step);
        }
    }

    private void observe() {
        alias.check();
        readFigures();
    }

    /** Returns false if the step must go on, and throws if it has failed. */
    private boolean passes(
            final Judgement judgement, final Duration elapsed, final boolean isStarved) {
        if (judgement.verdict() == Verdict.WORSE) {
            throw new Failure(judgement.reason());
        }
        if (elapsed.compareTo(plan.stepTime()) < 0) {
            return false;
        }
        // The silent worker or front end may be the one on which the new version fails.
        final boolean isComplete = ledger.isComplete();
        if (isComplete && judgement.verdict() == Verdict.GOOD) {
            return true;
        }
        if (isComplete && isStarved && elapsed.compareTo(MIN_STARVATION) >= 0) {
            throw new Failure(
                    "it has ended no call: no worker can run it, its calls hang, or the callers do not use the alias");
        }
        if (elapsed.compareTo(plan.stepTime().plus(plan.maxWait())) >= 0) {
            if (plan.passesUndecided()) {
                listener.onWarning(
                        "the step ends by time, without proof that version %s works: %s"
                                .formatted(
                                        plan.newVersion(),
                                        isComplete ? judgement.reason() : ledger.gap()));
                return true;
            }
            throw new Failure(isComplete ? judgement.reason() : ledger.gap());
        }
        return false;
    }

    private static boolean isStarved(final Comparison figures, final int weight) {
        return Comparison.calls(figures.after()) == 0
                && (double) figures.before().invocations() * weight / (Route.ALL - weight)
                        >= MIN_EXPECTED_CALLS;
    }

    private Result rollBack(final String reason) {
        try {
            persist(() -> alias.set(Route.to(plan.oldVersion())), () -> false);
            return result(Outcome.ROLLED_BACK, reason);
        } catch (final OwnedAlias.TakenOver ex) {
            return abandoned();
        } catch (final Failure ex) {
            return result(Outcome.STRANDED, reason + "; the rollback failed: " + ex.getMessage());
        }
    }

    private Result abandoned() {
        return result(Outcome.ABANDONED, "somebody else has changed the alias");
    }

    private Result result(final Outcome outcome, final String reason) {
        return new Result(outcome, reason, alias.possibleRoutes(), List.copyOf(steps));
    }

    /** Repeats a request that takes the rollout further, unless it has been interrupted. */
    private void advance(final Runnable request) {
        persist(request, () -> isInterrupted);
    }

    private void persist(final Runnable request, final BooleanSupplier isOver) {
        final long deadlineNs = cluster.nowNs() + PATIENCE_NS;
        while (!isOver.getAsBoolean()) {
            try {
                request.run();
                return;
            } catch (final Failure ex) {
                if (cluster.nowNs() - deadlineNs >= 0) {
                    throw ex;
                }
                cluster.pause(isOver);
            }
        }
        throw new Failure("the command was interrupted");
    }
}
