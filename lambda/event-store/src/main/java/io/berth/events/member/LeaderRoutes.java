package io.berth.events.member;

import io.berth.control.ControlException;
import io.berth.control.ControlRequest;
import io.berth.events.Outcome;
import io.berth.events.Page;
import io.berth.events.Target;
import io.berth.events.sources.QueueSender;
import io.berth.events.state.Command;
import io.berth.events.wire.Cbor;
import io.berth.events.wire.Operation;
import io.berth.node.control.ControlServer;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/** Adds routes that only the leader serves. Requests and responses are CBOR. */
final class LeaderRoutes {
    /** Bounds the memory of the requests that are being read or wait for the disks. */
    private static final int MAX_OPEN = 64;

    private final ControlServer control;
    private final StoreService service;
    private final Semaphore open = new Semaphore(MAX_OPEN);

    /** Returns the response. An {@link IllegalArgumentException} reports an invalid request. */
    interface Handler {
        Object handle(ControlRequest request) throws IOException;
    }

    LeaderRoutes(final ControlServer control, final StoreService service) {
        this.control = control;
        this.service = service;
    }

    void add(final Operation operation, final Handler handler) {
        control.route(
                operation.path(),
                request -> {
                    service.requireLeader();
                    if (!open.tryAcquire()) {
                        throw new ControlException(
                                ControlException.BUSY, "it has too many open requests");
                    }
                    try {
                        request.answer(Cbor.write(handler.handle(request)));
                    } catch (final IllegalArgumentException invalid) {
                        throw new ControlException(Operation.INVALID, invalid.getMessage());
                    } finally {
                        open.release();
                    }
                });
    }

    /** Runs a query on the leader's thread. */
    <T> T look(final Function<Leadership, T> query) throws IOException {
        return service.ask(leader -> CompletableFuture.completedFuture(query.apply(leader)));
    }

    /** Logs the commands, and returns their outcomes once a majority has them on disk. */
    List<Outcome> change(final List<? extends Command> commands) throws IOException {
        return changeEach(leader -> commands.stream().map(leader::append).toList());
    }

    /** Like {@link #change}, for a request whose commands depend on the state. */
    List<Outcome> changeEach(final Function<Leadership, List<CompletableFuture<Outcome>>> changes)
            throws IOException {
        return service.ask(
                leader -> {
                    if (leader.isOverloaded()) {
                        return CompletableFuture.failedFuture(
                                new ControlException(
                                        ControlException.BUSY, "its disks are behind"));
                    }
                    final List<CompletableFuture<Outcome>> outcomes = changes.apply(leader);
                    return CompletableFuture.allOf(outcomes.toArray(CompletableFuture<?>[]::new))
                            .thenApply(
                                    all -> outcomes.stream().map(CompletableFuture::join).toList());
                });
    }

    /** See {@link Capacities#mayExist}. */
    boolean mayExist(final Target function) {
        return service.outside().capacities().mayExist(function);
    }

    /** See {@link Capacities#mayTake}. */
    boolean mayTake(final Target function, final boolean hasTenantId) {
        return service.outside().capacities().mayTake(function, hasTenantId);
    }

    /**
     * Like {@link #mayExist}, for a function that the store itself calls. Throws if it needs tenant
     * IDs.
     */
    boolean mayBeCalled(final Target function) {
        final boolean mayExist = mayExist(function);
        if (mayExist && !mayTake(function, false)) {
            throw new IllegalArgumentException(Target.needsTenantId(function.function()));
        }
        return mayExist;
    }

    BrokerLogins logins() {
        return service.outside().logins();
    }

    QueueSender queues() {
        return service.outside().queues();
    }

    /**
     * Returns the body as the log will hold it. Encoding changes malformed text, and a value that
     * only then breaks a limit would stop every member.
     */
    static <T> T body(final ControlRequest request, final Class<T> type) throws IOException {
        return Cbor.read(Cbor.write(read(request, type)), type);
    }

    private static <T> T read(final ControlRequest request, final Class<T> type)
            throws IOException {
        return Cbor.read(request.body(Operation.MAX_BODY_BYTES), type);
    }

    /** Returns the items of a body that is a list. */
    static <T> List<T> items(final ControlRequest request, final Class<T[]> type)
            throws IOException {
        final List<T> items = List.of(read(request, type));
        if (items.size() > Page.MAX_ITEMS) {
            throw new IllegalArgumentException(
                    "a request may have at most " + Page.MAX_ITEMS + " items");
        }
        return items;
    }

    /**
     * Returns the request's tenant, whose owner the key must be. An empty tenant needs an operator.
     */
    static String ownTenant(final ControlRequest request) throws ControlException {
        final String tenant = name(request, "tenant");
        request.requireOwner(tenant);
        return tenant;
    }

    /** Returns a parameter that becomes part of a key, in which a NUL would begin the next part. */
    static String name(final ControlRequest request, final String parameter) {
        final String name = request.parameter(parameter);
        if (name.indexOf(0) >= 0 || name.length() > 256) {
            throw new IllegalArgumentException(
                    "the " + parameter + " must have at most 256 characters, and no NUL");
        }
        return name;
    }

    /** Returns the function that the request names, whose tenant's owner the key must be. */
    static Target function(final ControlRequest request) throws ControlException {
        return new Target(
                ownTenant(request), request.parameter("function"), "", Target.DEFAULT_REGION);
    }

    /** Returns a list of one item, or an empty list for null. */
    static <T> List<T> found(final T item) {
        return item == null ? List.of() : List.of(item);
    }
}
