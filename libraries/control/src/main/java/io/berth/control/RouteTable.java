package io.berth.control;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.berth.wire.AccessList;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/** All routes of a node's control service, with the login that each requires. Thread-safe. */
public final class RouteTable implements HttpHandler {
    /** What a request must prove before it reaches its route. The route then checks the role. */
    public enum Login {
        /** Nothing. The route must not reveal or change any state. */
        NONE,
        /** A key from the node's stored list, even if it was revoked while the node was down. */
        STORED_KEY,
        /** A key from the current list. The request is refused until the node has caught up. */
        CURRENT_KEY
    }

    private record Entry(Login login, ControlRoute route) {}

    /** The response header with the addresses of all members, once a host has been replaced. */
    static final String MEMBERS = "Berth-Members";

    private static final Entry UNKNOWN = new Entry(Login.CURRENT_KEY, RouteTable::refuseUnknown);

    private final Map<String, Entry> entries = new ConcurrentHashMap<>();
    private final ControlGate gate = new ControlGate();
    private final Supplier<AccessList> keys;
    private final BooleanSupplier hasCaughtUp;
    private final Function<Exception, String> reason;
    private volatile Supplier<String> members = () -> null;
    private volatile boolean refusesEarly = true;
    private volatile Runnable onUnknownKey = () -> {};

    /**
     * @param reason turns the failure of a route into the one line that the client receives.
     */
    public RouteTable(
            final Supplier<AccessList> keys,
            final BooleanSupplier hasCaughtUp,
            final Function<Exception, String> reason) {
        this.keys = keys;
        this.hasCaughtUp = hasCaughtUp;
        this.reason = reason;
    }

    /** Adds a route, or replaces the route of that path. */
    public void add(final String path, final Login login, final ControlRoute route) {
        entries.put(path, new Entry(login, route));
    }

    /** Adds the members' addresses to every response, unless the supplier returns null. */
    public void announce(final Supplier<String> ingress) {
        members = ingress;
    }

    /**
     * Responds that the service is busy to every key until it has caught up, for clients that take
     * a refusal as final.
     */
    public void refuseOnlyByCurrentKeys() {
        refusesEarly = false;
    }

    /** Sets a task that may bring a key into the list before a request is refused as unknown. */
    public void onUnknownKey(final Runnable task) {
        onUnknownKey = task;
    }

    private AccessList newerKeys() {
        onUnknownKey.run();
        return keys.get();
    }

    @Override
    public void handle(final HttpExchange exchange) throws IOException {
        try (exchange) {
            try {
                serve(exchange);
            } catch (final ControlException e) {
                ControlRequest.refuse(exchange, e.status(), e.getMessage());
            } catch (final IOException | RuntimeException e) {
                ControlRequest.refuse(exchange, ControlException.FAILED, reason.apply(e));
            }
        }
    }

    private void serve(final HttpExchange exchange) throws IOException {
        final String ingress = members.get();
        if (ingress != null) {
            exchange.getResponseHeaders().set(MEMBERS, ingress);
        }
        final String path = exchange.getRequestURI().getPath();
        final Entry entry = entries.getOrDefault(path, UNKNOWN);
        if (entry.login() == Login.NONE) {
            entry.route().serve(new ControlRequest(exchange, null));
            return;
        }
        // This check comes first, because the node may catch up after the key was accepted.
        final boolean isEarly = entry.login() == Login.CURRENT_KEY && !hasCaughtUp.getAsBoolean();
        final ControlRequest request =
                isEarly && !refusesEarly
                        ? null
                        : new ControlRequest(
                                exchange, gate.admit(exchange, keys.get(), this::newerKeys));
        if (isEarly) {
            throw new ControlException(
                    ControlException.BUSY, "it has not caught up with the cluster yet");
        }
        // A starting node adds its routes while a request waits for it to catch up.
        (entry == UNKNOWN ? entries.getOrDefault(path, UNKNOWN) : entry).route().serve(request);
    }

    private static void refuseUnknown(final ControlRequest request) throws ControlException {
        request.requireOperator();
        throw new ControlException(
                ControlException.NOT_FOUND, "its version does not know this request");
    }
}
