package io.berth.rollout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.FunctionVersions;
import io.berth.control.activity.Activity;
import io.berth.control.activity.CallStats;
import io.berth.control.activity.VersionActivity;
import io.berth.errors.Failure;
import io.berth.rollout.Rollout.Outcome;
import io.berth.wire.Qualifier;
import io.berth.wire.Route;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** Rolls version 1 to 2 in a model of a cluster, in which each pause is a second of calls. */
class RolloutTest implements RolloutCluster, Rollout.Listener {
    private static final Route FIRST = new Route(1, 2, 50_000);
    private static final Route SECOND = new Route(1, 2, 500_000);
    private static final RolloutPlan PLAN =
            new RolloutPlan(
                    "live",
                    1,
                    2,
                    List.of(50_000, 500_000),
                    Duration.ofSeconds(20),
                    Duration.ofSeconds(100),
                    new RolloutRule(0.02, 2));

    private final Random random = new Random(1);
    private final Map<Integer, Runnable> atSecond = new HashMap<>();
    private final List<Route> written = new ArrayList<>();
    private final Map<Integer, CallStats> totals = new HashMap<>();
    private Route route = Route.to(1);
    private long revision;
    private int seconds;
    private int callsPerSecond = 1_000;
    private ModelVersion candidate = ModelVersion.HEALTHY;
    private String source = "a";
    private boolean isWorkerSilent;
    private boolean isCutOff;
    private boolean losesReplies;
    private Runnable beforeWrite = () -> {};
    private final Rollout rollout = new Rollout(this, versions(), PLAN, this);

    @Override
    public FunctionVersions versions() {
        failIf(isCutOff);
        final List<Qualifier> aliases =
                route == null ? List.of() : List.of(new Qualifier("live", route, 0, 0, 1, false));
        return new FunctionVersions("t", "f", 1, revision, 3, aliases, "", "");
    }

    @Override
    public boolean setAlias(final FunctionVersions read, final String alias, final Route next) {
        beforeWrite.run();
        if (read.revision() != revision) {
            return false;
        }
        change(next);
        written.add(next);
        failIf(losesReplies);
        return true;
    }

    private void change(final Route next) {
        route = next;
        revision++;
    }

    private static void failIf(final boolean fails) {
        if (fails) {
            throw new Failure("no response");
        }
    }

    @Override
    public Activity activity() {
        failIf(isCutOff);
        final List<VersionActivity> versions = new ArrayList<>();
        totals.forEach(
                (version, total) ->
                        versions.add(
                                new VersionActivity(
                                        "t", "f", version, total, total, Map.of(source, total))));
        return new Activity(
                versions, List.of(), isWorkerSilent ? Map.of("w", "it is slow") : Map.of());
    }

    @Override
    public long nowNs() {
        return TimeUnit.SECONDS.toNanos(seconds);
    }

    @Override
    public void pause(final BooleanSupplier isOver) {
        final int share = route.share(2, callsPerSecond);
        totals.merge(1, ModelVersion.HEALTHY.run(callsPerSecond - share, random), CallStats::plus);
        if (candidate != null) {
            totals.merge(2, candidate.run(share, random), CallStats::plus);
        }
        atSecond.getOrDefault(++seconds, () -> {}).run();
    }

    @Override
    public void onShift(final Route next) {
        assertEquals(route, next);
    }

    @Override
    public void onStepEnd(final Rollout.Step step) {}

    private Rollout.Result assertEnds(
            final Outcome outcome, final String reason, final Route... writes) {
        final Rollout.Result result = rollout.run();
        assertEquals(outcome, result.outcome(), result.reason());
        assertTrue(result.reason().contains(reason), result.reason());
        assertEquals(List.of(writes), written);
        assertEquals(route == null ? List.of() : List.of(route), result.routes());
        return result;
    }

    @Test
    void shouldPromoteAfterTheStepTimesAndIgnoreEarlierFailures() {
        totals.put(2, ModelVersion.failing(1).run(1_000, random));

        assertEnds(Outcome.PROMOTED, "", FIRST, SECOND, Route.to(2));
        assertEquals(40, seconds);
    }

    @Test
    void shouldRollBackWithoutWaitingForTheStepTime() {
        candidate = ModelVersion.failing(0.2);

        assertEnds(Outcome.ROLLED_BACK, "fails more often", FIRST, Route.to(1));
        assertTrue(seconds <= 3, seconds + " s");
    }

    @Test
    void shouldRollBackAVersionThatSlowsDownUnderLoad() {
        atSecond.put(20, () -> candidate = new ModelVersion(0, 900));

        assertEnds(Outcome.ROLLED_BACK, "over 256 ms", FIRST, SECOND, Route.to(1));
    }

    @Test
    void shouldForgiveSlowCallsDuringTheWarmUp() {
        candidate = new ModelVersion(0, 900);
        atSecond.put(5, () -> candidate = ModelVersion.HEALTHY);

        assertEnds(Outcome.PROMOTED, "", FIRST, SECOND, Route.to(2));
    }

    @Test
    void shouldRollBackIfThereIsTooLittleTraffic() {
        callsPerSecond = 20;

        assertEnds(Outcome.ROLLED_BACK, "too few calls", FIRST, Route.to(1));
        assertEquals(120, seconds);
    }

    @Test
    void shouldRollBackAVersionThatEndsNoCall() {
        candidate = null;

        assertEnds(Outcome.ROLLED_BACK, "ended no call", FIRST, Route.to(1));
        assertEquals(30, seconds);
    }

    @Test
    void shouldKeepTheCallsOfAWorkerThatIsReplaced() {
        atSecond.put(
                11,
                () -> {
                    source = "b";
                    totals.clear();
                });

        final Comparison first =
                assertEnds(Outcome.PROMOTED, "", FIRST, SECOND, Route.to(2))
                        .steps()
                        .get(0)
                        .figures();

        assertEquals(
                List.of(19 * 950L, 19 * 50L),
                List.of(first.before().invocations(), first.after().invocations()));
    }

    @Test
    void shouldNotAdvanceWhileAWorkerIsSilent() {
        atSecond.put(15, () -> isWorkerSilent = true);

        assertEnds(Outcome.ROLLED_BACK, "worker w does not respond", FIRST, Route.to(1));
    }

    @Test
    void shouldNotBeginWhileAWorkerIsSilent() {
        isWorkerSilent = true;

        assertThrows(Failure.class, rollout::run);
        assertEquals(List.of(), written);
    }

    @Test
    void shouldRollBackWhenInterrupted() {
        atSecond.put(25, rollout::interrupt);

        assertEnds(Outcome.ROLLED_BACK, "interrupted", FIRST, SECOND, Route.to(1));
        assertEquals(25, seconds);
    }

    @Test
    void shouldLeaveAnAliasThatSomebodyElseHasChanged() {
        atSecond.put(5, () -> change(Route.to(3)));

        assertEnds(Outcome.ABANDONED, "somebody else", FIRST);
    }

    @Test
    void shouldNotRestoreAnAliasThatWasDeletedJustBeforeTheRollback() {
        candidate = ModelVersion.failing(1);
        atSecond.put(1, () -> beforeWrite = () -> change(null));

        assertEnds(Outcome.ABANDONED, "somebody else", FIRST);
    }

    @Test
    void shouldGoOnAfterAnotherChangeOfTheFunctionAndAShortOutage() {
        beforeWrite = () -> revision = Math.max(revision, 7);
        atSecond.put(3, () -> isCutOff = true);
        atSecond.put(15, () -> isCutOff = false);

        assertEnds(Outcome.PROMOTED, "", FIRST, SECOND, Route.to(2));
    }

    @Test
    void shouldRecogniseItsOwnChangeWhoseReplyWasLost() {
        losesReplies = true;
        atSecond.put(1, () -> losesReplies = false);

        assertEnds(Outcome.PROMOTED, "", FIRST, FIRST, SECOND, Route.to(2));
    }

    @Test
    void shouldRollBackAfterALongOutage() {
        atSecond.put(3, () -> isCutOff = true);
        atSecond.put(50, () -> isCutOff = false);

        assertEnds(Outcome.ROLLED_BACK, "no response", FIRST, Route.to(1));
    }

    @Test
    void shouldStateTheWeightsThatItCannotRollBack() {
        atSecond.put(3, () -> isCutOff = true);

        assertEnds(Outcome.STRANDED, "the rollback failed", FIRST);
    }
}
