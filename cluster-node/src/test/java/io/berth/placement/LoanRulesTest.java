package io.berth.placement;

import static io.berth.placement.Cell.ADMIN;
import static io.berth.placement.Cell.MAY_WAIT;
import static io.berth.placement.Cell.MS;
import static io.berth.placement.RoutedCell.outcome;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.placement.RecordingOutput.Said;
import io.berth.placement.message.Borrow;
import io.berth.placement.message.ClientRequests.Invoke;
import io.berth.placement.message.OperatorRequests.CancelInvocation;
import io.berth.placement.message.OperatorRequests.DeleteFunction;
import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.IntColumn;
import io.berth.placement.state.ServerTable;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.ServerAction;
import io.berth.schemas.protocol.ServerReport;
import io.berth.wire.PassThrough;
import io.berth.wire.ServerLimits;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The slots that front ends borrow (rule 76). */
class LoanRulesTest {
    private static final String A = "http://a:80";
    private static final String B = "http://b:80";

    private RoutedCell routed = new RoutedCell();
    private long function = create(lent());
    private FrontEnd first = new FrontEnd(routed);
    private final FrontEnd second = new FrontEnd(routed);

    @AfterEach
    void shouldFitInASnapshot() {
        routed.reload();
    }

    private static FunctionMaker lent() {
        return RoutedCell.withServers().code(PassThrough.CODE);
    }

    private long create(final FunctionMaker maker) {
        routed.offer(routed.worker, "", 0);
        return routed.cell.function(maker.settings());
    }

    private void pass(final long ms) {
        routed.robots.pass(ms);
    }

    private int ofServer(final IntColumn column) {
        return routed.state().servers.get(0, column);
    }

    /** Attaches a server, and lends the first front end all its slots. */
    private void lendAll(final int slots, final String check) {
        routed.change(ServerAction.ATTACH, A, slots, check);
        first.ask(slots);
        pass(1);
        assertEquals(slots, first.held());
    }

    @Test
    void shouldLendTenThousandSlotsInOneEntry() {
        routed.cell.tenantLimit("acme", 100_000);
        routed.attach(A, ServerLimits.SLOTS);
        routed.attach(B, ServerLimits.SLOTS);

        first.waiting = 10_000;
        routed.cell.receive(first.next());

        assertEquals(List.of(10_000L, 5_000L), List.of(first.held(), first.loan().granted));
        assertEquals(10_000, routed.state().cell.get(ClusterTable.IN_FLIGHT));
        assertEquals(0, routed.state().invocations.size());
    }

    @Test
    void shouldServeTicketsAndCallsInOrderOfArrival() {
        lendAll(1, "");
        second.ask(1);
        final Invoke ofSamePriority = routed.request(routed.client, function, MAY_WAIT);
        ofSamePriority.priority = 1;
        final Said call = routed.send(ofSamePriority);
        first.ask(1);
        routed.reload();

        first.giveBack(1);
        assertEquals(
                List.of(0L, 1L, "waiting"),
                List.of(first.held(), second.held(), outcome(routed.now(call))));
        second.giveBack(1);
        assertEquals(
                List.of(0L, 0L, "placed"),
                List.of(first.held(), second.held(), outcome(routed.now(call))));
        routed.robots.complete(routed.now(call));
        assertEquals(1, first.held());
    }

    @Test
    void shouldDropTheNewestTicketWhenACallerLeaves() {
        lendAll(1, "");
        first.ask(1);
        second.ask(1);
        first.ask(1);

        first.ask(-1);
        first.giveBack(1);

        assertEquals(List.of(1L, 0L), List.of(first.held(), second.held()));
    }

    @Test
    void shouldIgnoreARepeatedMessage() {
        routed.attach(A, 20);
        first.waiting = 3;
        final Borrow message = first.next();

        first.send(message);
        first.send(message);
        message.stamp++;
        first.send(message);

        assertEquals(List.of(3L, 1), List.of(first.held(), routed.state().borrowers.size()));
    }

    @Test
    void shouldRecallWhileAnotherFrontEndWaits() {
        lendAll(2, "");
        assertTrue(first.last().keeps);

        second.ask(1);
        assertFalse(first.last().keeps);

        second.ask(-1);
        first.live(1_250);
        assertTrue(first.last().keeps);
    }

    @ParameterizedTest
    @ValueSource(strings = {"f", "other"})
    void shouldKeepRecallingForAsLongAsACallWaits(final String name) {
        final long other = routed.cell.function("other");
        routed.cell.tenantLimit("acme", 2);
        lendAll(2, "");
        final Said call = routed.call(name.equals("f") ? function : other, MAY_WAIT);

        for (int i = 0; i < 12; i++) {
            first.live(250);
            assertFalse(first.last().keeps, "after " + i + " pulses");
        }
        first.giveBack(1);
        assertEquals("placed", outcome(routed.now(call)));
    }

    @Test
    void shouldFreeASilentBorrowerOnlyAfterLeaseTimeoutAndMargin() {
        lendAll(2, "");
        first.ask(0);
        final long spanNs = first.last().leaseNs + first.last().timeoutNs;
        final long endMs = (spanNs * 65 / 64 + routed.state().settings.timeoutMarginNs()) / MS;
        routed.reload();

        pass(endMs);
        assertEquals(2, ofServer(ServerTable.LENT));
        pass(1);
        assertEquals(0, ofServer(ServerTable.LENT));
        assertEquals(RejectReason.UNKNOWN_CLIENT, first.ask(0));
    }

    @Test
    void shouldDropTheTicketsOfABorrowerThatIsSilentForASecond() {
        lendAll(1, "");
        second.ask(2);

        first.live(1_000);
        first.giveBack(1);

        assertEquals(List.of(0L, 0), List.of(second.held(), routed.state().invocations.size()));
    }

    @Test
    void shouldResumeUnderANewClientId() {
        lendAll(2, "");
        first.ask(1);
        final long borrowerId = first.last().borrowerId;
        routed.cell.closeSession(first.client.session);
        first.client = routed.cell.client();

        first.live(20_000);

        assertEquals(
                List.of(borrowerId, 2L, 1),
                List.of(first.last().borrowerId, first.held(), first.last().tickets));
    }

    @ParameterizedTest
    @EnumSource(names = {"DRAIN", "DETACH"})
    void shouldRecallAllSlotsOfAServerOutOfService(final ServerAction action) {
        lendAll(3, "");

        routed.change(action, A);
        assertEquals(
                List.of(3L, 0, false),
                List.of(first.owed(), first.loan().slots, first.loan().isGone));
        first.ask(1);
        first.giveBack(3);
        pass(1);

        assertEquals(
                List.of(0L, action == ServerAction.DETACH),
                List.of(first.held(), first.loan().isGone));
    }

    @Test
    void shouldRepeatThatAServerIsGone() {
        lendAll(1, "");
        first.giveBack(1);
        routed.change(ServerAction.DETACH, A);
        pass(1);

        first.ask(0);

        assertEquals(
                List.of(true, first.last().stamp),
                List.of(first.loan().isGone, first.loan().stamp));
    }

    @Test
    void shouldLendNothingUntilAShrunkServerHasRoom() {
        lendAll(5, "");
        routed.attach(A, 2);
        second.ask(5);
        assertEquals(5, first.owed());

        first.giveBack(3);
        assertEquals(0, second.held());
        first.giveBack(2);
        assertEquals(2, second.held());
    }

    @Test
    void shouldRecallTheSlotsOfAServerThatRests() {
        lendAll(2, "");
        routed.attach(B, 2);

        first.report(ServerReport.ERRS);
        assertEquals(List.of(2L, 0), List.of(first.owed(), first.loan().slots));

        first.giveBack(2);
        first.live(2_500);
        assertEquals(2, first.loan().slots);
    }

    @Test
    void shouldLendAnUnreachableServerOnlyAfterAWorkerHasReachedIt() {
        lendAll(2, "");
        routed.robots.startsFail(true);

        first.report(ServerReport.UNREACHABLE);
        assertEquals(2, first.owed());
        first.giveBack(2);
        first.ask(1);
        first.live(3_000);
        assertEquals(0, first.held());

        routed.robots.startsFail(false);
        first.live(1_500);
        assertEquals(1, first.held());
    }

    @Test
    void shouldLendAgainAfterAFailedStartBesideAHealthySeat() {
        first.ask(0);
        routed.attach(A, 8);
        routed.call(function, MAY_WAIT);
        routed.robots.startsFail(true);
        routed.call(function, MAY_WAIT);
        routed.robots.startsFail(false);
        assertEquals(0, first.loan().slots);

        first.ask(1);
        first.live(1_500);

        assertEquals(List.of(8, 1L), List.of(first.loan().slots, first.held()));
    }

    @Test
    void shouldRecallTheOnlySlotForAHealthCheckAndLendItAgain() {
        lendAll(1, "/up");
        first.live(1_750);
        assertEquals(0, first.owed());
        first.live(500);
        assertEquals(1, first.owed());
        routed.robots.takeStarts();

        first.ask(1);
        first.giveBack(1);

        assertEquals(List.of(1, 1L), List.of(routed.robots.takeStarts(), first.held()));
    }

    @Test
    void shouldKeepToTheTenantsLimit() {
        routed.cell.tenantLimit("acme", 3);
        routed.attach(A, 20);
        first.mayWait = false;

        assertEquals(RejectReason.TENANT_CONCURRENCY, first.ask(5));
        assertEquals(
                List.of(3L, 0, 3L),
                List.of(first.held(), first.last().tickets, first.last().limitAllowed));
    }

    @Test
    void shouldKeepToTheReservationAndRecallWhenItIsLowered() {
        create(lent().reserved(3));
        routed.attach(A, 20);

        first.ask(5);
        assertEquals(List.of(3L, 2), List.of(first.held(), routed.state().invocations.size()));

        create(lent().reserved(1));
        assertEquals(3, first.owed());
        first.giveBack(3);
        assertEquals(1, first.held());
    }

    @Test
    void shouldRefuseTicketsBeyondTheQueuesSize() {
        create(lent().maxQueued(2));
        lendAll(1, "");

        assertEquals(RejectReason.QUEUE_FULL, second.ask(3));
        assertEquals(2, second.last().tickets);
    }

    @Test
    void shouldReplaceATicketThatAnOperatorHasCancelled() {
        lendAll(1, "");
        second.ask(1);

        routed.cell.receive(new CancelInvocation(ADMIN, 1, routed.state().invocationId(0)));
        assertEquals(0, routed.state().invocations.size());
        second.ask(0);
        assertEquals(1, second.last().tickets);
    }

    @Test
    void shouldFreeADeletedFunctionAfterItsBorrowers() {
        lendAll(2, "");
        first.ask(1);

        routed.cell.ask(new DeleteFunction(ADMIN, 1, "acme", "f"));
        assertEquals(RejectReason.UNKNOWN_FUNCTION, first.ask(0));
        assertEquals(RejectReason.UNKNOWN_FUNCTION, second.ask(1));
        assertEquals(2, first.owed());
        pass(10_000);

        assertEquals(0, routed.state().functions.size());
    }

    @Test
    void shouldNotLendAFunctionThatNeedsAWorker() {
        create(RoutedCell.withServers());
        routed.attach(A, 2);

        assertEquals(RejectReason.NO_LABELLED_WORKER, first.ask(1));
        assertEquals(0, routed.state().borrowers.size());
    }

    @Test
    void shouldLendTheSlotsOfSeatsFromBeforeTheLevelWasRaised() {
        routed = new RoutedCell(Cell.startedAtLevel(ServerLimits.LEVEL));
        function = create(lent());
        routed.attach(A, 8);
        routed.call(function, 0);
        assertEquals(8, ofServer(ServerTable.SEATED));
        routed.cell.machine.newTerm(routed.cell.nowNs, 2, 0, ServerLimits.POOL_LEVEL);
        routed.reload();
        first = new FrontEnd(routed);

        first.ask(8);
        first.live(250);

        assertEquals(List.of(7L, 1), List.of(first.held(), ofServer(ServerTable.SEATED)));
    }
}
