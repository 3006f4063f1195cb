package io.berth.placement;

import static io.berth.placement.Cell.ADMIN;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.placement.RecordingOutput.Said;
import io.berth.placement.message.ClientRequests.Invoke;
import io.berth.placement.message.ServerRequests.ChangeServer;
import io.berth.placement.message.ServerRequests.OfferServer;
import io.berth.placement.message.VersionMessages.DeployFunction;
import io.berth.placement.message.VersionMessages.Guard;
import io.berth.placement.state.ClusterIds;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.ServerTable;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.SandboxState;
import io.berth.schemas.protocol.ServerAction;
import io.berth.wire.SplitMix;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** A cell with one obedient worker and one client, for tests of servers, homes and partitions. */
final class RoutedCell {
    final Cell cell;
    final Robots robots;
    final Cell.Worker worker;
    final Cell.Client client;
    private int nextSlot;

    RoutedCell() {
        this(Cell.started());
    }

    RoutedCell(final Cell cell) {
        this.cell = cell;
        robots = new Robots(cell);
        worker = robots.add("w1", 0, 100_000);
        client = cell.client(cell.newSession(), 512);
    }

    PlacementState state() {
        return cell.machine.state();
    }

    static FunctionMaker withServers() {
        return FunctionMaker.named("f").kind(SandboxKind.SERVER).memoryMb(1);
    }

    /** Creates the function f with servers, to which the worker forwards. */
    long serverFunction() {
        offer(worker, "", 0);
        return cell.function(withServers().settings());
    }

    void offer(final Cell.Worker by, final String function, final int slots) {
        cell.receive(new OfferServer(by.session, by.id, by.epoch, slots, "acme", function));
        robots.settle();
    }

    RejectReason attach(final String url, final int slots) {
        return change(ServerAction.ATTACH, url, slots, "");
    }

    RejectReason change(final ServerAction action, final String url) {
        return change(action, url, 0, "");
    }

    RejectReason change(
            final ServerAction action, final String url, final int slots, final String check) {
        final RejectReason reason =
                cell.ask(new ChangeServer(ADMIN, 1, action, slots, "acme", "f", url, check, ""));
        robots.settle();
        return reason;
    }

    static DeployFunction isolating(final FunctionSettings settings) {
        return new DeployFunction(settings, new Guard(ADMIN, 1, 0, 0, ""), 0, null, false, true);
    }

    long isolatingFunction(final FunctionMaker maker) {
        offer(worker, "", 0);
        assertEquals(RejectReason.NONE, cell.ask(isolating(maker.settings())));
        return cell.out.last("adminResult").longArg(2);
    }

    /** Returns a request in a slot that no other request uses. */
    Invoke request(final Cell.Client of, final long function, final int flags) {
        return of.request(nextSlot++, 1, function, flags, 60_000);
    }

    /** Sends the request, lets the workers obey, and returns the latest response. */
    Said send(final Invoke request) {
        cell.receive(request);
        robots.settle();
        return latest(request.clientId, request.requestSlot);
    }

    Said call(final long function, final int flags) {
        return send(request(client, function, flags));
    }

    Said callAs(final long tenantId, final long function, final int flags) {
        return send(as(tenantId, request(client, function, flags)));
    }

    static Invoke as(final long tenantId, final Invoke request) {
        request.tenantIdHigh = SplitMix.mix(tenantId);
        request.tenantIdLow = tenantId;
        return request;
    }

    /** Returns the latest response to the request that got this one. */
    Said now(final Said response) {
        return latest(response.longArg(1), response.longArg(2));
    }

    private Said latest(final long clientId, final long slot) {
        return cell.out.said.stream()
                .filter(
                        one ->
                                Set.of("placed", "waiting", "rejected").contains(one.name())
                                        && one.longArg(1) == clientId
                                        && one.longArg(2) == slot)
                .reduce((older, newer) -> newer)
                .orElseThrow();
    }

    /** Returns "placed", "waiting" or the reason of a rejection. */
    static String outcome(final Said response) {
        return response.name().equals("rejected") ? response.args()[4].toString() : response.name();
    }

    static long sandboxOf(final Said placed) {
        assertEquals("placed", outcome(placed));
        return placed.longArg(6);
    }

    String serverOf(final Said placed) {
        return state().servers
                .get(
                        state().seats.serverOf(ClusterIds.index(sandboxOf(placed))),
                        ServerTable.ADDRESS);
    }

    List<SandboxState> sandboxes() {
        final List<SandboxState> states = new ArrayList<>();
        cell.machine.forEachSandbox(
                (id, function, version, on, mb, state, pooled, retiring) -> states.add(state));
        return states;
    }

    /** Checks that a snapshot holds the whole state, and continues with the loaded copy. */
    void reload() {
        final long digest = cell.machine.structuralDigest();
        cell.reload();
        assertEquals(digest, cell.machine.structuralDigest());
    }
}
