package io.berth.rollout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.FunctionVersions;
import io.berth.control.activity.Activity;
import io.berth.control.activity.CallStats;
import io.berth.control.activity.VersionActivity;
import io.berth.control.requests.HttpActivity;
import io.berth.control.requests.HttpStats;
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
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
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
    private final Map<Integer, HttpStats> responses = new HashMap<>();
    private final List<String> warnings = new ArrayList<>();
    private final Map<Integer, Function<CallStats, HttpStats>> answers = new HashMap<>();
    private String frontEnd = "x";
    private long frontEndBeganNs = -1;
    private Map<String, String> silentFrontEnds = Map.of();
    private Map<String, String> absentFrontEnds = Map.of();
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
    public HttpActivity httpActivity() {
        failIf(isCutOff);
        final boolean reports = silentFrontEnds.isEmpty() && absentFrontEnds.isEmpty();
        final Map<String, HttpActivity.Total> sources = new HashMap<>();
        responses.forEach(
                (version, total) ->
                        sources.put(
                                frontEnd + version,
                                new HttpActivity.Total(version, nowNs() - frontEndBeganNs, total)));
        return new HttpActivity(
                List.of(),
                Map.of(),
                reports ? sources : Map.of(),
                reports ? Set.of(frontEnd) : Set.of(),
                silentFrontEnds,
                absentFrontEnds);
    }

    /** Makes a version serve HTTP, and return these shares of 4xx and 5xx without failing. */
    private void serve(final int version, final double clientShare, final double serverShare) {
        responses.put(version, HttpStats.ZERO);
        answers.put(
                version,
                calls -> {
                    final long returned = Math.round(calls.invocations() * serverShare);
                    return new HttpStats(
                            calls.invocations(),
                            Math.round(calls.invocations() * clientShare),
                            calls.errors() + returned,
                            returned,
                            0,
                            calls.durations());
                });
    }

    private void book(final int version, final CallStats calls) {
        totals.merge(version, calls, CallStats::plus);
        if (answers.containsKey(version)) {
            responses.merge(version, answers.get(version).apply(calls), HttpStats::plus);
        }
    }

    @Override
    public void onWarning(final String warning) {
        warnings.add(warning);
    }

    @Override
    public long nowNs() {
        return TimeUnit.SECONDS.toNanos(seconds);
    }

    @Override
    public void pause(final BooleanSupplier isOver) {
        final int share = route.share(2, callsPerSecond);
        book(1, ModelVersion.HEALTHY.run(callsPerSecond - share, random));
        if (candidate != null) {
            book(2, candidate.run(share, random));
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
    void shouldRollBackAVersionThatAnswersAFifthOfItsRequestsWith500() {
        serve(1, 0, 0);
        serve(2, 0, 0.2);
        final CallStats after =
                assertEnds(Outcome.ROLLED_BACK, "5xx", FIRST, Route.to(1))
                        .steps()
                        .get(0)
                        .figures()
                        .after();
        assertEquals(Comparison.calls(after), 5 * Comparison.failures(after));
        assertTrue(seconds <= 3, seconds + " s");
    }

    @Test
    void shouldPromoteAVersionThatAnswersWith4xx() {
        serve(1, 0, 0);
        serve(2, 0.9, 0);
        assertEnds(Outcome.PROMOTED, "", FIRST, SECOND, Route.to(2));
    }

    @Test
    void shouldCountAFunctionErrorOnceAlthoughItIsAlsoA5xx() {
        serve(1, 0, 0);
        serve(2, 0, 0);
        candidate = ModelVersion.failing(0.2);
        final Comparison figures =
                assertEnds(Outcome.ROLLED_BACK, "fails more often", FIRST, Route.to(1))
                        .steps()
                        .get(0)
                        .figures();
        assertEquals(totals.get(2).errors(), Comparison.failures(figures.after()));
    }

    @Test
    void shouldKeepTheResponsesOfAFrontEndThatRestarts() {
        serve(2, 0.1, 0);
        atSecond.put(
                5,
                () -> {
                    frontEnd = "y";
                    frontEndBeganNs = nowNs();
                    responses.clear();
                });
        final Rollout.Step first =
                assertEnds(Outcome.PROMOTED, "", FIRST, SECOND, Route.to(2)).steps().get(0);
        assertEquals(19 * 50, first.figures().ofNew().http().requests());
    }

    @Test
    void shouldNotAdvanceWhileAFrontEndIsSilent() {
        atSecond.put(15, () -> silentFrontEnds = Map.of("front-end-a", "it is slow"));
        assertEnds(Outcome.ROLLED_BACK, "front-end-a are missing", FIRST, Route.to(1));
    }

    @Test
    void shouldWaitForAFrontEndThatANewLeaderHasNotMetYet() {
        serve(1, 0, 0);
        serve(2, 0, 0);
        atSecond.put(
                17,
                () -> {
                    absentFrontEnds = Map.of("front-end-a", "it is down");
                    answers.put(2, calls -> new HttpStats(50, 0, 50, 50, 0, calls.durations()));
                });
        atSecond.put(23, () -> absentFrontEnds = Map.of());
        assertEnds(Outcome.ROLLED_BACK, "5xx", FIRST, Route.to(1));
    }

    @Test
    void shouldWarnOnceAndGoOnWithoutAFrontEndThatIsGone() {
        atSecond.put(5, () -> absentFrontEnds = Map.of("front-end-a", "it is down"));
        assertEnds(Outcome.PROMOTED, "", FIRST, SECOND, Route.to(2));
        assertEquals(List.of("5xx responses of front-end-a do not count: it is down"), warnings);
    }

    @Test
    void shouldIgnoreTheEarlierFailuresOfAFrontEndThatJoinsLate() {
        serve(1, 0, 0);
        serve(2, 0, 0);
        responses.put(2, new HttpStats(1_000, 0, 1_000, 1_000, 0, new long[] {1_000}));
        absentFrontEnds = Map.of("front-end-a", "it is cut off");
        atSecond.put(5, () -> absentFrontEnds = Map.of());
        assertEnds(Outcome.PROMOTED, "", FIRST, SECOND, Route.to(2));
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
    void shouldProceedByTimeIfThePlanAllowsItDespiteFewCallsAndASilentWorker() {
        callsPerSecond = 0;
        isWorkerSilent = true;
        final RolloutPlan timed =
                new RolloutPlan(
                        "live",
                        1,
                        2,
                        PLAN.weights(),
                        PLAN.stepTime(),
                        Duration.ZERO,
                        PLAN.rule(),
                        true);

        assertEquals(Outcome.PROMOTED, new Rollout(this, versions(), timed, this).run().outcome());
        assertEquals(List.of(FIRST, SECOND, Route.to(2)), written);
        assertEquals(40, seconds);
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
