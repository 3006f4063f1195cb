package io.berth.placement;

import static io.berth.schemas.protocol.FunctionAction.DELETE;
import static io.berth.schemas.protocol.FunctionAction.PROVISION;
import static io.berth.schemas.protocol.FunctionAction.PUBLISH;
import static io.berth.schemas.protocol.FunctionAction.ROLL_BACK;
import static io.berth.schemas.protocol.RejectReason.ALREADY_EXISTS;
import static io.berth.schemas.protocol.RejectReason.INVALID_ARGUMENT;
import static io.berth.schemas.protocol.RejectReason.NONE;
import static io.berth.schemas.protocol.RejectReason.PROVISIONED_TOO_HIGH;
import static io.berth.schemas.protocol.RejectReason.TOO_MANY_FUNCTIONS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.placement.RecordingOutput.Said;
import io.berth.placement.message.OperatorRequests.CreateFunction;
import io.berth.placement.message.OperatorRequests.SetPerSandbox;
import io.berth.placement.message.VersionMessages.ChangeFunction;
import io.berth.placement.message.VersionMessages.DeployFunction;
import io.berth.placement.message.VersionMessages.FunctionRoute;
import io.berth.placement.message.VersionMessages.Guard;
import io.berth.placement.message.VersionMessages.VersionPage;
import io.berth.placement.state.ClusterIds;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.Limits;
import io.berth.placement.state.PlacementState;
import io.berth.placement.view.FunctionListing;
import io.berth.schemas.protocol.BookingMode;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.WorkerEventKind;
import io.berth.wire.Qualifier;
import io.berth.wire.Route;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VersionRulesTest {
    private final Cell cell = Cell.started();
    private final Robots robots = new Robots(cell);
    private final Cell.Worker worker = robots.add("w", 0, 4096);
    private final Publisher operator = new Publisher(cell);
    private final Cell.Client client = cell.client();

    private static FunctionMaker f(final String code) {
        return FunctionMaker.named("f").code(code);
    }

    private Said call(final int slot, final long function, final int flags) {
        client.invoke(slot, 1, function, flags);
        robots.settle();
        return cell.out.last("placed");
    }

    @Test
    void shouldKeepWhatAVersionRunsAndPublishTheSameOnlyOnce() {
        final long first = operator.publish(f("a"));
        assertEquals(first, operator.publish(f("a").maxQueued(7)));
        assertNotEquals(first, operator.publish(f("b").memoryMb(256).maxQueued(9)));
        assertEquals(
                FunctionMaker.named("f:1").code("a").maxQueued(9).settings(),
                operator.describe("f:1").settings());
        assertEquals(
                INVALID_ARGUMENT, operator.put(FunctionMaker.named("f:1").code("c").maxQueued(9)));
        assertEquals(operator.resolve("f").functionId, operator.resolve("f:$LATEST").functionId);
    }

    @ParameterizedTest
    @CsvSource({"5, 2", "6, 1000001"})
    void shouldNotIssueANumberAgainThatARestoreMayHaveForgotten(final int level, final int next) {
        final Cell restored = Cell.startedAtLevel(level);
        final Publisher publisher = new Publisher(restored);
        publisher.publish(f("a"));

        restored.raise(0, 0, false);
        publisher.publish(f("b"));
        publisher.publish(f("c"));

        assertEquals(
                List.of("a", "b", "c"),
                Stream.of(1, next, next + 1)
                        .map(number -> publisher.describe("f:" + number).settings().code())
                        .toList());
    }

    @Test
    void shouldShareOneReservationAndServeTheVersionsFirstCome() {
        final long one = operator.publish(f("a").reserved(2));
        final long two = operator.publish(f("b").reserved(2));
        final long base = operator.resolve("f").functionId;
        robots.complete(call(0, two, 0));
        final Said running = call(1, one, 0);
        call(2, base, 0);
        call(3, two, 0);
        final Said rejected = cell.out.only("rejected");
        assertEquals(
                List.of(RejectReason.FUNCTION_CONCURRENCY, base, 2L, 2L),
                List.of(
                        rejected.args()[4],
                        rejected.longArg(6),
                        rejected.longArg(7),
                        rejected.longArg(8)));
        call(4, two, Cell.MAY_WAIT);
        call(5, one, Cell.MAY_WAIT);
        robots.restart();
        robots.complete(running);
        assertEquals(two, cell.out.last("placed").longArg(10));
        assertEquals(1, operator.describe("f:1").queued());
    }

    @Test
    void shouldRecallTheBookingOfAnotherVersion() {
        worker.use();
        final long one = operator.publish(f("a").reserved(1));
        final long two = operator.publish(f("b").reserved(1));
        final Said booking = call(0, one, Cell.MAY_BOOK);
        call(1, two, Cell.MAY_BOOK);
        assertEquals(booking.longArg(6), cell.out.only("recallBooking").longArg(4));
        worker.bookingOver(WorkerEventKind.BOOKING_ENDED, booking, 1);
        robots.settle();
        assertEquals(two, cell.out.last("placed").longArg(10));
    }

    @Test
    void shouldEndAsManyBookingsOfVersionsAsALowerReservationNeeds() {
        worker.use();
        for (int i = 0; i < 3; i++) {
            call(i, operator.publish(f("v" + i).reserved(3)), Cell.MAY_BOOK);
        }
        operator.put(f("v2").reserved(1));
        assertEquals(2, cell.out.all("revokeToken").size());
    }

    @Test
    void shouldCountADeletedVersionUntilItsRunEndsAndNeverGiveItsNumberAgain() {
        final Said running = call(0, operator.publish(f("a").reserved(1)), 0);
        operator.alias("live", Route.to(1));
        assertEquals(INVALID_ARGUMENT, operator.delete("f:1"));
        operator.change(DELETE, "live", Route.to(0), 0);
        assertEquals(NONE, operator.delete("f:1"));
        call(1, operator.publish(f("a").reserved(1)), Cell.MAY_WAIT);
        assertEquals(1, operator.describe("f:2").queued());
        robots.complete(running);
        assertEquals(1, operator.describe("f:2").inFlight());
    }

    @Test
    void shouldMoveProvisionedSandboxesWithTheirAliasWithinTheReservation() {
        operator.publish(f("a").reserved(5));
        operator.publish(f("b").reserved(5));
        operator.alias("live", new Route(1, 2, 250_000));
        assertEquals(NONE, operator.change(PROVISION, "live", Route.to(0), 4));
        assertEquals(PROVISIONED_TOO_HIGH, operator.change(PROVISION, "", Route.to(2), 2));
        assertEquals(NONE, operator.change(PROVISION, "", Route.to(2), 1));
        assertEquals(PROVISIONED_TOO_HIGH, operator.put(f("b").reserved(4)));
        assertEquals(INVALID_ARGUMENT, operator.alias("live", Route.to(0)));
        assertProvisioned(3, 2);
        operator.alias("live", Route.to(2));
        assertProvisioned(0, 5);
    }

    private void assertProvisioned(final int first, final int second) {
        robots.pass(1_000);
        assertEquals(first, operator.describe("f:1").provisionedAvailable());
        assertEquals(second, operator.describe("f:2").provisionedAvailable());
    }

    @Test
    void shouldRollAnAliasBackToWhereAShiftBegan() {
        operator.publish(f("a"));
        operator.publish(f("b"));
        operator.alias("live", Route.to(1));
        assertEquals(INVALID_ARGUMENT, operator.change(ROLL_BACK, "live", Route.to(0), 0));
        operator.alias("live", new Route(1, 2, 100_000));
        operator.alias("live", new Route(2, 1, 100_000));
        operator.alias("live", Route.to(2));
        robots.restart();
        cell.out.clear();
        assertEquals(NONE, operator.change(ROLL_BACK, "live", Route.to(0), 0));
        final FunctionRoute route = operator.resolve("f:live");
        assertEquals(
                Route.to(1), new Route(route.version, route.secondVersion, route.secondWeight));
        assertEquals(route.aliasOf, cell.out.only("routesChanged").longArg(0));
    }

    @Test
    void shouldRollAFunctionBackOnceHoweverOftenTheMessageComes() {
        operator.put(f("a").labels("gpu"));
        operator.put(f("b").memoryMb(512).timeoutMs(9).reserved(4));
        robots.restart();
        final Guard rival = operator.guard();
        final ChangeFunction back =
                new ChangeFunction(ROLL_BACK, Route.to(0), 0, "acme", "f", "", operator.guard());
        assertEquals(NONE, operator.say(back));
        assertEquals(NONE, operator.say(back));
        assertEquals(ALREADY_EXISTS, operator.say(new DeployFunction(f("c").settings(), rival)));
        assertEquals(
                f("a").labels("gpu").reserved(4).settings(), operator.describe("f").settings());
    }

    @Test
    void shouldLeaveStoredNamesWithAColonToTheirFunctions() {
        final Cell old = Cell.startedAtLevel(1);
        final Publisher same = new Publisher(old);
        final long numbered = old.function("f:1");
        final long named = old.function("f:live");
        old.function("f");
        assertEquals(RejectReason.UNSUPPORTED_VERSION, same.change(PUBLISH, "", Route.to(0), 0));
        old.machine.newTerm(old.nowNs, 2);
        assertEquals(same.publish(f("")), same.resolve("f:2").functionId);
        assertEquals(INVALID_ARGUMENT, same.alias("live", Route.to(2)));
        same.alias("next", Route.to(2));
        assertEquals(ALREADY_EXISTS, same.put(FunctionMaker.named("f:next")));
        assertEquals(NONE, same.put(FunctionMaker.named("f:1").code("other")));
        same.delete("f");
        assertEquals(numbered, same.resolve("f:1").functionId);
        assertEquals(named, same.resolve("f:live").functionId);
    }

    @Test
    void shouldListAllUpToTheBoundsInPagesThatFitAMessage() {
        for (int i = 0; i < Qualifier.MAX_VERSIONS; i++) {
            operator.publish(f("c".repeat(250) + i));
        }
        for (int i = 0; i < Qualifier.MAX_ALIASES; i++) {
            assertEquals(NONE, operator.alias("a".repeat(126) + i, Route.to(i)));
        }
        operator.put(f("more"));
        assertEquals(TOO_MANY_FUNCTIONS, operator.change(PUBLISH, "", Route.to(0), 0));
        assertEquals(TOO_MANY_FUNCTIONS, operator.alias("more", Route.to(1)));
        final Set<Qualifier> listed = new HashSet<>();
        long cursor = 0;
        while (cursor != Operators.NO_MORE) {
            final VersionPage page =
                    Messages.message(VersionPage.class, operator.page(cursor).args());
            assertTrue(page.encode(new ExpandableArrayBuffer()) <= Operators.PAGE_BYTES);
            assertTrue(listed.addAll(page.items));
            cursor = page.nextCursor;
        }
        assertEquals(1 + Qualifier.MAX_VERSIONS + Qualifier.MAX_ALIASES, listed.size());
    }

    @Test
    void shouldTakeAProcessByItsDigestFromLevel2AndKeepItForAReleasedOperator() {
        final String digest = "0f".repeat(32);
        assertEquals(
                INVALID_ARGUMENT,
                new Publisher(Cell.startedAtLevel(1)).say(create(SandboxKind.PROCESS, digest, 1)));
        assertEquals(
                INVALID_ARGUMENT,
                operator.say(create(SandboxKind.PROCESS, "../" + digest.substring(3), 1)));
        assertEquals(NONE, operator.say(create(SandboxKind.PROCESS, digest, 1)));
        assertEquals(NONE, operator.say(create(SandboxKind.HANDLER, digest, 2)));
        assertEquals(
                create(SandboxKind.PROCESS, digest, 2).settings(),
                operator.describe("f").settings());
    }

    private static CreateFunction create(
            final SandboxKind kind, final String code, final int memoryMb) {
        return new CreateFunction(
                Cell.ADMIN,
                1,
                new FunctionSettings("acme", "f", kind, code, Cell.MS, Cell.MS, 0, memoryMb, 1, 1));
    }

    @Test
    void shouldKeepTheSlotsOfASandboxWithItsCode() {
        final FunctionTable functions = cell.machine.state().functions;
        final long single = operator.publish(f("a"));
        operator.say(new SetPerSandbox(Cell.ADMIN, 1, "acme", "f", 8));
        final long shared = operator.publish(f("a"));
        assertEquals(1, functions.perSandbox(ClusterIds.index(single)));
        assertEquals(8, functions.perSandbox(ClusterIds.index(shared)));
        assertEquals(
                INVALID_ARGUMENT, operator.say(new SetPerSandbox(Cell.ADMIN, 1, "acme", "f:1", 2)));
        operator.put(f("b"));
        operator.say(new SetPerSandbox(Cell.ADMIN, 1, "acme", "f", 64));
        operator.change(ROLL_BACK, "", Route.to(0), 0);
        assertEquals(8, functions.perSandbox(0));
        operator.change(ROLL_BACK, "", Route.to(1), 0);
        assertEquals(1, functions.perSandbox(0));
    }

    @Test
    void shouldUndoARollbackThatChangedOnlyTheSlots() {
        operator.put(f("a"));
        operator.publish(f("b"));
        operator.say(new SetPerSandbox(Cell.ADMIN, 1, "acme", "f", 8));
        operator.change(ROLL_BACK, "", Route.to(1), 0);
        operator.change(ROLL_BACK, "", Route.to(0), 0);
        assertEquals("b", operator.describe("f").settings().code());
        assertEquals(8, cell.machine.state().functions.perSandbox(0));
    }

    @Test
    void shouldCountTheVersionsThatItSearchesForABooking() {
        worker.use();
        final long one = operator.publish(f("a").reserved(1));
        call(0, one, Cell.MAY_BOOK);
        final long amongFew = stepsOfARefusal(1, one);
        for (int i = 1; i < Qualifier.MAX_VERSIONS; i++) {
            operator.publish(f("c" + i).reserved(1));
        }
        assertTrue(stepsOfARefusal(2, one) > amongFew);
    }

    private long stepsOfARefusal(final int slot, final long function) {
        cell.out.clear();
        final long before = cell.machine.core.steps.taken();
        client.invoke(slot, 1, function, Cell.MAY_BOOK);
        assertEquals(RejectReason.FUNCTION_CONCURRENCY, cell.out.only("rejected").args()[4]);
        return cell.machine.core.steps.taken() - before;
    }

    @Test
    void shouldLoadAVersionWhoseNameIsLongerThanThatOfAnyFunction() {
        final String name = "n".repeat(Limits.MAX_NAME_BYTES);
        final Guard guard = new Guard(Cell.ADMIN, 1, cell.function(name), 0, "");
        operator.say(new ChangeFunction(PUBLISH, Route.to(0), 0, "acme", name, "", guard));
        robots.restart();
        assertEquals(1, operator.resolve(name + ":1").version);
    }

    private RejectReason deployAndPublish(final FunctionMaker function, final int perSandbox) {
        return operator.say(
                new DeployFunction(
                        function.settings(), operator.guard(), perSandbox, BookingMode.OFF, true));
    }

    @Test
    void shouldDeployAndPublishInOneEntryOrChangeNothing() {
        assertEquals(INVALID_ARGUMENT, deployAndPublish(f("a"), 65));
        assertEquals(RejectReason.UNKNOWN_FUNCTION, operator.resolve("f").reason);
        assertEquals(NONE, deployAndPublish(f("a"), 4));
        final PlacementState state = cell.machine.state();
        final FunctionService functions = cell.machine.core.functionService;
        assertEquals(4, state.functions.perSandbox(functions.find("acme", "f:1")));
        assertEquals(
                BookingMode.OFF.value(),
                state.functions.get(functions.find("acme", "f"), FunctionTable.BOOKING_MODE));
        for (int i = 2; i <= Qualifier.MAX_VERSIONS; i++) {
            assertEquals(NONE, deployAndPublish(f("v" + i), 0));
        }
        final FunctionMaker newest = f("v" + Qualifier.MAX_VERSIONS);

        assertEquals(RejectReason.TOO_MANY_FUNCTIONS, deployAndPublish(f("refused"), 0));
        assertEquals(RejectReason.TOO_MANY_FUNCTIONS, deployAndPublish(newest, 2));

        assertEquals(newest.settings(), operator.describe("f").settings());
        assertEquals(4, state.functions.perSandbox(functions.find("acme", "f")));
        assertEquals(NONE, deployAndPublish(newest, 0));
    }

    @Test
    void shouldListTheFunctionsOfOneTenantInTheOrderOfTheirMarkers() {
        List.of("g", "f-a", "gone", "with/slash", "F", "fa").forEach(cell::function);
        operator.put(FunctionMaker.of("other", "e"));
        operator.publish(f("a"));
        operator.publish(f("b"));
        operator.delete("gone");

        assertEquals(List.of("F:0", "f-a:0", "f:0", "fa:0", "g:0"), listed("", 0, false, 9));
        robots.restart();
        assertEquals(List.of("F:0", "f-a:0", "f:0", "f:1"), listed("", 0, true, 4));
        assertEquals(List.of("f:2", "fa:0", "g:0"), listed("f", 1, true, 4));
        assertEquals(List.of("fa:0"), listed("f", 0, false, 1));
        assertEquals(List.of(), listed("gone", 0, true, 4));
    }

    private List<String> listed(
            final String after, final int version, final boolean withVersions, final int limit) {
        return FunctionListing.page(
                        cell.machine.state(),
                        new FunctionListing.Query("acme", after, version, withVersions, limit))
                .items()
                .stream()
                .map(item -> item.name() + ':' + item.version())
                .toList();
    }
}
