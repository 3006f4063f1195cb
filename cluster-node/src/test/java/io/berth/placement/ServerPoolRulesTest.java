package io.berth.placement;

import static io.berth.placement.Cell.ADMIN;
import static io.berth.placement.Cell.MAY_WAIT;
import static io.berth.placement.Cell.MS;
import static io.berth.placement.Messages.message;
import static io.berth.placement.RoutedCell.outcome;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.placement.RecordingOutput.Said;
import io.berth.placement.message.ServerRequests.ChangeServer;
import io.berth.placement.message.WorkerRequests.WorkerEvents;
import io.berth.placement.state.ServerTable;
import io.berth.schemas.protocol.RefuseReason;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.ServerAction;
import io.berth.schemas.protocol.WorkerEventKind;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The queue of a function's servers, and the rests of those that return only errors (rule 72). */
class ServerPoolRulesTest {
    private static final String A = "http://a:80";
    private static final String B = "http://b:80";
    private static final String C = "http://c:80";

    private RoutedCell routed = new RoutedCell();
    private long function = routed.serverFunction();

    @AfterEach
    void shouldFitInASnapshot() {
        routed.reload();
    }

    private void attach(final String... urls) {
        Stream.of(urls).forEach(url -> routed.attach(url, 2));
    }

    private int indexOf(final String url) {
        final ServerTable servers = routed.state().servers;
        return IntStream.range(0, servers.highWater())
                .filter(one -> servers.get(one, ServerTable.ADDRESS).equals(url))
                .findFirst()
                .orElseThrow();
    }

    private long seatOf(final String url) {
        return routed.state().sandboxId(routed.state().seats.at(indexOf(url), 0));
    }

    private void reportErrors(final String url, final boolean hasRespondedWell) {
        final Cell.Worker by = routed.worker;
        final WorkerEvents events =
                message(
                        WorkerEvents.class,
                        by.session,
                        by.id,
                        by.epoch,
                        by.applied,
                        by.nextEvent++,
                        ++by.pulse);
        events.add(
                seatOf(url),
                0,
                hasRespondedWell ? 1 : 0,
                0,
                WorkerEventKind.SERVER_ERRS,
                RefuseReason.NONE);
        routed.cell.receive(events);
        pass(1);
    }

    private void pass(final long ms) {
        routed.robots.pass(ms);
    }

    /** Returns the servers that get a few calls in turn. */
    private List<String> serving() {
        return Stream.generate(
                        () -> {
                            final Said placed = routed.call(function, 0);
                            final String server = routed.serverOf(placed);
                            routed.robots.complete(placed);
                            return server;
                        })
                .limit(6)
                .distinct()
                .sorted()
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"5, waiting, placed", "6, placed, waiting"})
    void shouldServeTheOldestCallFirstHoweverLongItHasWaited(
            final int level, final String ofOlder, final String ofNewer) {
        routed = new RoutedCell(Cell.startedAtLevel(level));
        function = routed.serverFunction();
        routed.cell.policy(routed.state().policy.with(draft -> draft.standingQueueNs = 500 * MS));
        routed.attach(A, 1);
        final Said running = routed.call(function, 0);
        final Said older = routed.call(function, 0);
        pass(1_000);
        final Said newer = routed.call(function, 0);

        routed.robots.complete(running);

        assertEquals(ofOlder, outcome(routed.now(older)));
        assertEquals(ofNewer, outcome(routed.now(newer)));
    }

    @Test
    void shouldBlameTheQueueAndNotTheTenantWhenTooManyCallsWait() {
        routed = new RoutedCell();
        routed.offer(routed.worker, "", 0);
        function = routed.cell.function(RoutedCell.withServers().maxQueued(5).settings());
        routed.cell.tenantLimit("acme", 4);
        routed.attach(A, 1);

        assertEquals(
                List.of(
                        "placed",
                        "waiting",
                        "waiting",
                        "waiting",
                        "waiting",
                        "waiting",
                        "QUEUE_FULL"),
                Stream.generate(() -> outcome(routed.call(function, 0))).limit(7).toList());
    }

    @Test
    void shouldRestAnErringServerForLongerEachTimeUntilItHasRespondedWell() {
        attach(A, B);
        for (final long restMs : new long[] {2_000, 8_000, 32_000, 128_000, 128_000}) {
            reportErrors(A, false);
            assertRestsFor(restMs);
        }
        reportErrors(A, true);
        assertRestsFor(2_000);
    }

    private void assertRestsFor(final long ms) {
        routed.reload();
        pass(ms - 100);
        assertEquals(List.of(B), serving());
        pass(200);
        assertEquals(List.of(A, B), serving());
    }

    @Test
    void shouldLetTheCallsOfARestingServerFinish() {
        routed.attach(A, 1);
        final Said running = routed.call(function, MAY_WAIT);
        attach(B);

        reportErrors(A, false);

        assertEquals(1, routed.state().servers.get(indexOf(A), ServerTable.BUSY));
        routed.robots.complete(running);
        assertEquals(List.of(B), serving());
    }

    @Test
    void shouldRestAllButTheLastServer() {
        attach(A, B, C);

        Stream.of(A, B, C).forEach(url -> reportErrors(url, true));

        assertEquals(List.of(C), serving());
    }

    @Test
    void shouldRestNoServerWhileAllKeepErring() {
        attach(A, B);
        reportErrors(A, false);
        reportErrors(B, false);

        reportErrors(B, false);
        assertEquals(List.of(A, B), serving());
        reportErrors(A, false);
        assertEquals(List.of(A, B), serving());
    }

    @Test
    void shouldNotRestAServerForOneThatHasNoSeats() {
        attach(A);
        routed.robots.startsFail(true);
        attach(B);

        reportErrors(A, false);

        assertEquals(List.of(A), serving());
    }

    @ParameterizedTest
    @EnumSource(names = {"DRAIN", "DETACH"})
    void shouldEndARestWhenTheLastOtherServerLeavesWithACallRunning(final ServerAction action) {
        attach(A, B);
        reportErrors(A, false);
        routed.call(function, 0);

        routed.change(action, B);
        pass(1);

        assertEquals(List.of(A), serving());
    }

    @Test
    void shouldEndARestWhenTheLastOtherServerFails() {
        attach(A);
        routed.attach(B, 1);
        reportErrors(A, false);

        routed.robots.startsFail(true);
        routed.worker.event(WorkerEventKind.STOPPED, seatOf(B), 0);
        pass(1);
        routed.robots.startsFail(false);
        pass(1);

        assertEquals(List.of(A), serving());
    }

    @ParameterizedTest
    @EnumSource(names = {"ATTACH", "UNDRAIN"})
    void shouldLetAnOperatorEndARest(final ServerAction action) {
        attach(A, B);
        reportErrors(A, false);

        routed.change(action, A, 2, "");

        assertEquals(List.of(A, B), serving());
    }

    @Test
    void shouldTellNewSeatsThatTheirServerGetsItsOwnName() {
        attach(A);

        assertEquals(RejectReason.INVALID_ARGUMENT, attachWithName("/" + "x".repeat(127)));
        assertEquals(RejectReason.NONE, attachWithName("/up"));
        routed.reload();
        routed.robots.settle();
        pass(1);

        assertEquals(A + " /up host", routed.cell.out.last("startSandbox").args()[13]);
    }

    private RejectReason attachWithName(final String check) {
        return routed.cell.ask(
                new ChangeServer(ADMIN, 1, ServerAction.ATTACH, 2, "acme", "f", A, check, "host"));
    }
}
