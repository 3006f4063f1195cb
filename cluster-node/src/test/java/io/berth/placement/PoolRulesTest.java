package io.berth.placement;

import static io.berth.placement.Cell.ADMIN;
import static io.berth.placement.RoutedCell.outcome;
import static io.berth.wire.InvokeFlags.MAY_WAIT;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.berth.placement.message.OperatorRequests.SetBookings;
import io.berth.placement.message.ServerRequests.ApplyPool;
import io.berth.placement.message.ServerRequests.ChangeServer;
import io.berth.placement.state.ServerTable;
import io.berth.schemas.protocol.BookingMode;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.ServerAction;
import io.berth.schemas.protocol.ServerReport;
import io.berth.wire.InvokeFlags;
import io.berth.wire.PassThrough;
import io.berth.wire.PoolSettings;
import io.berth.wire.PoolSettings.Server;
import io.berth.wire.PoolSettings.Team;
import io.berth.wire.ServerLimits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Teams, models, weights and names of a pool (rule 77). */
class PoolRulesTest {
    private static final String A = "http://a:80";
    private static final String B = "http://b:80";
    private static final long NO_LIMIT = PlacementCommands.FunctionSettings.NONE_RESERVED;

    private final RoutedCell routed = new RoutedCell();
    private final long function = create();
    private long limit = NO_LIMIT;
    private String expected = "";
    private String document = "";

    @AfterEach
    void shouldFitInASnapshot() {
        routed.reload();
    }

    private long create() {
        routed.offer(routed.worker, "", 0);
        return routed.cell.function(RoutedCell.withServers().code(PassThrough.CODE).settings());
    }

    private static Server server(final String url, final int slots, final String models) {
        return new Server(url, "", slots, 1, models, false);
    }

    private RejectReason apply(final List<Server> servers, final Team... teams) {
        final RejectReason reason =
                routed.cell.ask(
                        new ApplyPool(
                                ADMIN,
                                1,
                                new PoolSettings(
                                        60_000_000_000L, limit, 100, servers, List.of(teams)),
                                "acme",
                                "f",
                                expected,
                                document));
        routed.robots.pass(1);
        routed.robots.pass(1);
        return reason;
    }

    private FrontEnd asking(final String team, final String model, final int requests) {
        final FrontEnd front = new FrontEnd(routed);
        front.team = team;
        front.model = model;
        front.ask(requests);
        routed.robots.pass(1);
        return front;
    }

    /**
     * Ends one request after another at the first server, and returns who has had each. Everybody
     * keeps its queue.
     */
    private List<String> serve(final int requests, final FrontEnd... fronts) {
        final List<String> order = new ArrayList<>();
        while (order.size() < requests) {
            routed.robots.pass(10);
            Stream.of(fronts).forEach(front -> front.send(front.next()));
            final FrontEnd holder =
                    Stream.of(fronts).filter(front -> front.held() > 0).findFirst().orElseThrow();
            order.add(holder.team);
            holder.waiting++;
            holder.giveBack(1);
        }
        return order;
    }

    private List<String> addresses() {
        final ServerTable servers = routed.state().servers;
        return IntStream.range(0, servers.highWater())
                .filter(servers::isLive)
                .mapToObj(one -> servers.get(one, ServerTable.ADDRESS))
                .toList();
    }

    @Test
    void shouldLetARequestForOneModelBlockNoOther() {
        apply(List.of(server(A, 1, "alpha"), server(B, 1, "beta")));
        final FrontEnd alpha = asking("", "alpha", 50);
        final FrontEnd beta = asking("", "beta", 1);

        assertEquals(
                List.of(1L, 0L, 0L, 1L),
                List.of(alpha.heldOf(0), alpha.heldOf(1), beta.heldOf(0), beta.heldOf(1)));
    }

    @Test
    void shouldShareAServersSlotsBetweenItsModels() {
        apply(List.of(server(A, 2, "alpha beta"), server(B, 1, "alph betas")));
        final FrontEnd alpha = asking("", "alpha", 2);
        final FrontEnd beta = asking("", "beta", 2);
        assertEquals(List.of(2L, 0L), List.of(alpha.held(), beta.held()));

        alpha.giveBackOneOf(0);
        assertEquals(List.of(1L, 1L), List.of(alpha.held(), beta.heldOf(0)));
    }

    @Test
    void shouldHoldATeamsLimitAcrossFrontEndsAndLeaveTheRestToOthers() {
        apply(List.of(server(A, 5, "")), new Team("batch", 3, 1, 1), new Team("chat", 0, 1, 1));
        final FrontEnd first = asking("batch", "", 2);
        final FrontEnd second = asking("batch", "", 9);
        routed.reload();
        final FrontEnd chat = asking("chat", "", 9);
        second.send(second.next());

        assertEquals(List.of(2L, 1L, 2L), List.of(first.held(), second.held(), chat.held()));
        assertEquals(
                List.of(RejectReason.TEAM_CONCURRENCY, 3L),
                List.of(second.last().cause, second.last().limitAllowed));
    }

    @Test
    void shouldRecallTheSlotsOfATeamWhoseLimitIsLowered() {
        apply(List.of(server(A, 4, "")), new Team("batch", 4, 1, 1));
        final FrontEnd batch = asking("batch", "", 9);
        apply(List.of(server(A, 4, "")), new Team("batch", 1, 1, 1));
        assertEquals(4, batch.owed());

        batch.giveBack(4);
        assertEquals(1, batch.held());
    }

    @ParameterizedTest
    @CsvSource({"3, 1", "1, 1", "2, 3"})
    void shouldDivideEvenOneSlotByTheWeights(final int first, final int second) {
        apply(List.of(server(A, 1, "")), new Team("a", 0, first, 1), new Team("b", 0, second, 1));
        final List<String> order = serve(60, asking("a", "", 5), asking("b", "", 5));

        assertEquals(
                60.0 * first / (first + second),
                Collections.frequency(order, "a"),
                1.5,
                order.toString());
    }

    @Test
    void shouldNotPunishATeamForSlotsThatNobodyElseWanted() {
        apply(List.of(server(A, 1, "")), new Team("a", 0, 1, 1), new Team("b", 0, 1, 1));
        final FrontEnd early = asking("a", "", 5);
        serve(40, early);
        final List<String> order = serve(10, early, asking("b", "", 5));

        assertEquals(5, Collections.frequency(order, "a"), 1, order.toString());
    }

    @Test
    void shouldServeAHigherPriorityFirstWithoutStarvingALowerOne() {
        apply(List.of(server(A, 1, "")), new Team("batch", 0, 1, 2), new Team("chat", 0, 1, 0));
        final List<String> order = serve(36, asking("batch", "", 50), asking("chat", "", 3));

        assertEquals(
                List.of(0, 17, 34),
                IntStream.range(0, order.size())
                        .filter(i -> order.get(i).equals("batch"))
                        .boxed()
                        .toList());
    }

    @Test
    void shouldKeepOneTeamFromFillingTheQueueOfAnother() {
        apply(List.of(server(A, 1, "")), new Team("batch", 0, 1, 2), new Team("chat", 0, 1, 0));
        final FrontEnd batch = asking("batch", "", 1);

        assertEquals(RejectReason.QUEUE_FULL, batch.ask(101));
        assertEquals(1, asking("chat", "", 1).last().tickets);
    }

    @Test
    void shouldLendNothingToARequestWithoutItsTeamOrModel() {
        apply(List.of(server(A, 4, "alpha"), server(B, 4, "beta")), new Team("chat", 0, 1, 1));
        for (final FrontEnd front :
                List.of(
                        asking("", "alpha", 1),
                        asking("gone", "alpha", 1),
                        asking("chat", "", 1))) {
            assertEquals(
                    List.of(RejectReason.POOL_IS_SHARED, 0L), List.of(front.ask(0), front.held()));
        }
        assertEquals("POOL_IS_SHARED", outcome(routed.call(function, MAY_WAIT)));
        assertEquals(1, asking("chat", ServerLimits.ANY_MODEL, 1).held());
    }

    @Test
    void shouldServeNoWaitingRequestOfARemovedTeam() {
        apply(List.of(server(A, 1, "")), new Team("gone", 0, 1, 1), new Team("chat", 0, 1, 1));
        final FrontEnd gone = asking("gone", "", 3);
        apply(List.of(server(A, 1, "")), new Team("chat", 0, 1, 1));
        gone.giveBack(1);

        assertEquals(
                List.of(RejectReason.POOL_IS_SHARED, 0L), List.of(gone.last().reason, gone.held()));
    }

    @Test
    void shouldStillTakeCallsIfAllServersHaveTheSameModels() {
        apply(List.of(server(A, 1, "alpha"), server(B, 1, "alpha")));

        assertEquals("placed", outcome(routed.call(function, MAY_WAIT)));
    }

    @Test
    void shouldLetRequestsWaitAtThePoolsOwnLimit() {
        limit = 2;
        apply(List.of(server(A, 4, "")));
        final FrontEnd front = new FrontEnd(routed);
        front.mayWait = false;
        assertEquals(RejectReason.NONE, front.ask(3));
        routed.robots.pass(1);
        assertEquals(List.of(2L, 1), List.of(front.held(), front.last().tickets));

        front.giveBack(1);
        assertEquals(2, front.held());
    }

    @Test
    void shouldSpreadRequestsOverIdleServersByTheirWeights() {
        apply(List.of(new Server(A, "", 8, 3, "", false), new Server(B, "", 8, 2, "", false)));
        final FrontEnd front = asking("", "", 0);
        final int[] served = new int[2];
        for (int i = 0; i < 50; i++) {
            front.ask(1);
            final int server = (int) front.heldOf(1);
            served[server]++;
            front.giveBackOneOf(server);
        }

        assertArrayEquals(new int[] {30, 20}, served);
    }

    @Test
    void shouldKeepATicketForItsHomeWithoutBlockingOthers() {
        apply(List.of(server(A, 1, ""), server(B, 1, "")));
        final FrontEnd holder = asking("", "", 2);
        final FrontEnd sticky = asking("", "", 0);
        sticky.home = routed.state().serverId(1);
        sticky.ask(1);
        final FrontEnd later = asking("", "", 2);

        holder.giveBackOneOf(0);
        assertEquals(List.of(0L, 1L), List.of(sticky.held(), later.held()));
        holder.giveBackOneOf(1);
        assertEquals(List.of(1L, 1L), List.of(sticky.heldOf(1), later.held()));
    }

    @Test
    void shouldDrainARemovedServerBeforeForgettingIt() {
        apply(List.of(server(A, 1, "")));
        final FrontEnd front = asking("", "", 2);
        apply(List.of(server(B, 1, "")));
        assertEquals(List.of(A, B), addresses());
        assertEquals(List.of(1L, 1L), List.of(front.owed(), front.heldOf(1)));

        front.giveBack(1);
        routed.robots.pass(1);
        assertEquals(List.of(B), addresses());
    }

    @Test
    void shouldChangeNothingIfAnyPartIsRefused() {
        apply(List.of(server(A, 1, "")));
        document = "d".repeat(64);
        final List<RejectReason> reasons = new ArrayList<>();
        reasons.add(apply(List.of(server(B, 1, ""), server(B, 1, ""))));
        reasons.add(apply(List.of(server(B, 1, "")), new Team("chat", 0, 0, 1)));
        limit = 1_000_000;
        reasons.add(apply(List.of(server(B, 1, "")), new Team("chat", 0, 1, 1)));
        limit = NO_LIMIT;
        expected = "e".repeat(64);
        reasons.add(apply(List.of(server(B, 1, "")), new Team("chat", 0, 1, 1)));

        assertEquals(
                List.of(
                        RejectReason.INVALID_ARGUMENT,
                        RejectReason.INVALID_ARGUMENT,
                        RejectReason.RESERVED_TOO_HIGH,
                        RejectReason.ALREADY_EXISTS),
                reasons);
        assertEquals(
                List.of(List.of(A), 0, ""),
                List.of(
                        addresses(),
                        routed.state().teams.size(),
                        routed.state().tenants.document(0)));
    }

    @Test
    void shouldGiveTheAddressesOfANameItsSettings() {
        apply(List.of(new Server(A, "/up", 2, 1, "", true)));
        assertEquals(0, asking("", "", 0).loan().slots);
        for (final String address : List.of("http://10.0.0.1:80", "http://10.0.0.2:80")) {
            routed.cell.ask(
                    new ChangeServer(
                            ADMIN, 1, ServerAction.ATTACH_ADDRESS, 0, "acme", "f", address, "", A));
        }
        apply(List.of(new Server(A, "/up", 3, 1, "", true)));
        assertEquals("http://10.0.0.1:80 /up name=" + A, routed.state().servers.code(1));
        final FrontEnd front = asking("", "", 9);
        assertEquals(
                List.of(0L, 3L, 3L), List.of(front.heldOf(0), front.heldOf(1), front.heldOf(2)));

        apply(List.of());
        assertEquals(
                List.of(1, 1),
                List.of(
                        routed.state().servers.get(1, ServerTable.DETACHED),
                        routed.state().servers.get(2, ServerTable.DETACHED)));
    }

    @Test
    void shouldIgnoreWhatTheLeaderHasResolvedForAnAddressThatIsListedByNow() {
        apply(List.of(new Server(A, "", 2, 1, "", true), server(B, 5, "")));
        for (final ServerAction action :
                List.of(ServerAction.ATTACH_ADDRESS, ServerAction.DETACH)) {
            assertEquals(
                    RejectReason.ALREADY_EXISTS,
                    routed.cell.ask(new ChangeServer(ADMIN, 1, action, 0, "acme", "f", B, "", A)));
        }
    }

    @Test
    void shouldEndTheBookingsOfAPoolThatGetsTeams() {
        routed.worker.use();
        routed.cell.receive(new SetBookings(ADMIN, 1, "acme", "f", BookingMode.ON));
        apply(List.of(server(A, 4, "")));
        routed.call(function, MAY_WAIT | InvokeFlags.MAY_BOOK);
        assertEquals(1, routed.state().openBookings.size());

        apply(List.of(server(A, 4, "")), new Team("chat", 0, 1, 1));
        assertEquals(0, routed.state().openBookings.size());
    }

    @Test
    void shouldNotRestTheOnlyServerOfAModel() {
        apply(List.of(server(A, 1, "alpha"), server(B, 1, "beta")));
        asking("", "alpha", 1).report(ServerReport.ERRS);

        assertFalse(routed.state().servers.isResting(0));
    }

    @Test
    void shouldReleaseOnlyTheSlotsOfFrontEndsWhoseLeaseIsOver() {
        apply(List.of(server(A, 2, "")));
        asking("", "", 1);
        final FrontEnd alive = asking("", "", 2);
        routed.change(ServerAction.RELEASE, "");
        assertEquals(1, alive.held());

        alive.live(10_000);
        routed.change(ServerAction.RELEASE, "");
        assertEquals(2, alive.held());
    }
}
