package io.berth.placement;

import static io.berth.schemas.protocol.FunctionAction.PUBLISH;
import static io.berth.schemas.protocol.FunctionAction.SET_ALIAS;
import static io.berth.schemas.protocol.RejectReason.NONE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.placement.RecordingOutput.Said;
import io.berth.placement.message.IngressMessage;
import io.berth.placement.message.OperatorPages;
import io.berth.placement.message.OperatorRequests.CreateFunction;
import io.berth.placement.message.OperatorRequests.DeleteFunction;
import io.berth.placement.message.VersionMessages.ChangeFunction;
import io.berth.placement.message.VersionMessages.FunctionRoute;
import io.berth.placement.message.VersionMessages.Guard;
import io.berth.placement.message.VersionMessages.ListVersions;
import io.berth.placement.message.VersionMessages.ResolveRoute;
import io.berth.schemas.protocol.FunctionAction;
import io.berth.schemas.protocol.RejectReason;
import io.berth.wire.Route;

/** An operator of the versions of the function "f" of a {@link Cell}. */
public final class Publisher {
    private final Cell cell;
    private long correlationId = 100;

    public Publisher(final Cell cell) {
        this.cell = cell;
    }

    public RejectReason say(final IngressMessage message) {
        return cell.ask(message);
    }

    public RejectReason put(final FunctionMaker function) {
        return say(new CreateFunction(Cell.ADMIN, 1, function.settings()));
    }

    public RejectReason delete(final String name) {
        return say(new DeleteFunction(Cell.ADMIN, 1, "acme", name));
    }

    /** Deploys and publishes. @return the id of the version. */
    long publish(final FunctionMaker function) {
        assertEquals(NONE, put(function));
        assertEquals(NONE, change(PUBLISH, "", Route.to(0), 0));
        return resolve("f:" + cell.out.last("adminResult").longArg(3)).functionId;
    }

    RejectReason alias(final String alias, final Route route) {
        return change(SET_ALIAS, alias, route, 0);
    }

    RejectReason change(
            final FunctionAction action,
            final String alias,
            final Route route,
            final int provisioned) {
        return say(new ChangeFunction(action, route, provisioned, "acme", "f", alias, guard()));
    }

    public Guard guard() {
        final Said page = page(0);
        return new Guard(Cell.ADMIN, correlationId++, page.longArg(5), page.longArg(6), "");
    }

    Said page(final long cursor) {
        cell.machine.receive(cell.nowNs, new ListVersions(Cell.ADMIN, 1, cursor, "acme", "f"));
        return cell.out.last("versionPage");
    }

    FunctionRoute resolve(final String name) {
        cell.machine.receive(cell.nowNs, new ResolveRoute(Cell.ADMIN, 1, "acme", name));
        return Messages.message(FunctionRoute.class, cell.out.last("functionRoute").args());
    }

    OperatorPages.FunctionDescription describe(final String name) {
        final FunctionService service = cell.machine.core.functionService;
        return service.describe(service.find("acme", name));
    }
}
