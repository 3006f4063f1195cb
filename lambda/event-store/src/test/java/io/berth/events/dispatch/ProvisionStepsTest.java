package io.berth.events.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.errors.Failure;
import io.berth.events.Outcome;
import io.berth.events.Schedule;
import io.berth.events.ScheduleInfo;
import io.berth.events.Target;
import io.berth.events.state.Command;
import io.berth.events.state.EventMachine;
import io.berth.events.state.LogEntry;
import io.berth.events.state.MemoryStore;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the real scheduler and state machine. Each day has a step up at 8:00 and a step down at
 * 18:00.
 */
class ProvisionStepsTest {
    private final MemoryStore store = new MemoryStore();
    private final Queue<Runnable> uncommitted = new ArrayDeque<>();
    private final List<String> asked = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private Supplier<CompletableFuture<?>> response = () -> CompletableFuture.completedFuture(null);
    private EventMachine machine;
    private ProvisionSteps steps;
    private Scheduler scheduler;
    private long nowMs;
    private long wallMs;

    ProvisionStepsTest() {
        failOver();
        setClock("01T00:00");
        create("up", "f:live", "cron(0 8 * * ? *)", 20);
        create("down", "f:live", "cron(0 18 * * ? *)", 2);
    }

    /** The new leader has only what was stored. */
    private void failOver() {
        uncommitted.clear();
        machine = new EventMachine(store);
        steps =
                new ProvisionSteps(
                        (target, sandboxes) -> {
                            asked.add(target.qualifiedName() + '=' + sandboxes);
                            return response.get();
                        },
                        warnings::add);
        scheduler =
                new Scheduler(
                        machine.view(),
                        (command, applied) -> uncommitted.add(() -> applied.accept(apply(command))),
                        steps,
                        () -> true,
                        warnings::add);
    }

    private Outcome apply(final Command command) {
        final LogEntry entry =
                new LogEntry(
                        LogEntry.formatOf(Schedule.PROVISION_LEVEL),
                        0,
                        nowMs,
                        wallMs,
                        List.of(command));
        return machine.apply(LogEntry.read(entry.toBytes())).get(0);
    }

    private static Schedule invoking(
            final String name, final String target, final String expression) {
        return new Schedule(
                "default",
                name,
                Target.of("shop", target),
                expression,
                "UTC",
                0,
                0,
                true,
                "",
                expression.startsWith("at"),
                name,
                "");
    }

    private void create(
            final String name, final String target, final String expression, final int sandboxes) {
        assertEquals(
                Outcome.OK,
                apply(
                        Scheduler.put(
                                invoking(name, target, expression).provisioning(sandboxes),
                                null,
                                wallMs)));
    }

    private void setClock(final String dayAndTime) {
        wallMs = Instant.parse("2030-01-" + dayAndTime + ":00Z").toEpochMilli();
    }

    /** Each turn takes 100 ms, and commits at most one command. */
    private void turns(final int count) {
        for (int i = 0; i < count; i++) {
            scheduler.poll(nowMs += 100, wallMs += 100);
            if (!uncommitted.isEmpty()) {
                uncommitted.remove().run();
            }
        }
    }

    private void runAt(final String dayAndTime) {
        setClock(dayAndTime);
        turns(200);
    }

    private ScheduleInfo info(final String name) {
        return steps.describe(machine.view().schedule("shop", "default", name));
    }

    private List<Long> firedAndMissed() {
        return List.of(
                info("up").fired(),
                info("up").missed(),
                info("down").fired(),
                info("down").missed());
    }

    private void failWith(final Failure.Kind kind) {
        response = () -> CompletableFuture.failedFuture(new Failure(kind, "no luck"));
    }

    private void succeed() {
        response = () -> CompletableFuture.completedFuture(null);
    }

    @Test
    void shouldSetEachStepOnceAndInvokeNothing() {
        runAt("01T07:59");
        assertEquals(List.of(), asked);

        runAt("01T08:00");
        runAt("01T18:00");

        assertEquals(List.of("f:live=20", "f:live=2"), asked);
        assertEquals(List.of(1L, 0L, 1L, 0L), firedAndMissed());
        assertEquals(0, machine.view().counts("shop").accepted());
    }

    @Test
    void shouldSetOnlyTheMostRecentStepOfEachTargetAfterAnOutage() {
        create("other", "f", "cron(0 1 * * ? *)", 30);

        runAt("03T09:00");

        assertEquals(List.of("f:live=20", "f=30"), asked);
        assertEquals(List.of(1L, 2L, 0L, 2L), firedAndMissed());
    }

    @Test
    void shouldCompareMoreStepsThanOneQueryReturns() {
        for (int minute = 10; minute < 60; minute++) {
            create("once" + minute, "f:live", "at(2030-01-01T09:" + minute + ":00)", 100 - minute);
        }

        runAt("01T10:00");

        assertEquals(List.of("f:live=41"), asked);
        assertNull(machine.view().schedule("shop", "default", "once59"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 30})
    void shouldPreferMoreSandboxesAtTheSameTime(final int sandboxes) {
        create("same", "f:live", "cron(0 8 * * ? *)", sandboxes);

        runAt("01T08:00");

        assertEquals(List.of("f:live=" + Math.max(20, sandboxes)), asked);
    }

    @Test
    void shouldNeverSetAnOlderStepWheneverTheLeaderFails() {
        for (int turns = 0; turns < 40; turns++) {
            final ProvisionStepsTest world = new ProvisionStepsTest();
            world.setClock("02T09:00");
            world.turns(turns);
            world.scheduler.poll(world.nowMs, world.wallMs);

            world.failOver();
            world.turns(50);

            assertEquals(List.of("f:live=20"), world.asked.stream().distinct().toList());
            assertEquals(List.of(1L, 1L, 0L, 1L), world.firedAndMissed());
        }
    }

    @Test
    void shouldNotBeginAStepWhileAnOlderOneIsOpen() {
        final CompletableFuture<Void> open = new CompletableFuture<>();
        response = () -> open;
        runAt("01T08:00");
        runAt("01T18:00");
        assertEquals(List.of("f:live=20"), asked);

        open.complete(null);
        turns(50);

        assertEquals(List.of("f:live=20", "f:live=2"), asked);
    }

    @Test
    void shouldShowARejectionAndRetryWithGrowingPausesUntilItSucceeds() {
        failWith(Failure.Kind.CONFLICT);
        runAt("01T08:00");
        assertEquals(
                List.of(4, 1, "no luck", 0L),
                List.of(asked.size(), warnings.size(), info("up").problem(), info("up").fired()));

        succeed();
        turns(600);

        assertEquals(
                List.of(5, "", 1L),
                List.of(asked.size(), info("up").problem(), info("up").fired()));
    }

    @Test
    void shouldRetryEverySecondWhileTheNodesAreAwayAndThenSetTheNewestStep() {
        failWith(Failure.Kind.UNAVAILABLE);
        runAt("01T08:00");
        assertTrue(asked.size() >= 19, asked::toString);

        asked.clear();
        succeed();
        runAt("01T18:00");

        assertEquals(List.of("f:live=2"), asked);
        assertEquals(List.of(0L, 1L, 1L, 0L), firedAndMissed());
    }

    @Test
    void shouldTryACorrectedScheduleWithoutAPause() {
        failWith(Failure.Kind.CONFLICT);
        runAt("01T08:00");
        asked.clear();
        succeed();

        apply(Scheduler.put(info("up").schedule().provisioning(10), info("up"), wallMs));
        turns(30);

        assertEquals(List.of("f:live=10"), asked);
    }

    @Test
    void shouldSetTheNewValueOfAScheduleThatIsUpdatedDuringAPass() {
        setClock("01T08:00");
        turns(1);

        apply(Scheduler.put(info("up").schedule().provisioning(10), info("up"), wallMs));
        turns(30);

        assertEquals(List.of("f:live=10"), asked);
    }

    @Test
    void shouldSetNothingWhileTheStoreIsPaused() {
        setClock("01T08:00");
        turns(1);
        apply(new Command.PauseStore(true));
        runAt("01T19:00");
        assertEquals(List.of(), asked);

        apply(new Command.PauseStore(false));
        turns(50);

        assertEquals(List.of("f:live=2"), asked);
    }

    @Test
    void shouldRefuseAnUpdateThatWouldInvokeTheFunctionInstead() {
        final Schedule fromOlderClient = invoking("up", "f:live", "rate(1 hour)");

        assertThrows(
                IllegalArgumentException.class,
                () -> Scheduler.put(fromOlderClient, info("up"), wallMs));
    }

    @Test
    void shouldNeedLevel5OnlyToProvision() {
        invoking("plain", "f", "rate(1 hour)").checkLevel(3);
        info("up").schedule().checkLevel(5);

        assertThrows(IllegalArgumentException.class, () -> info("up").schedule().checkLevel(4));
    }
}
