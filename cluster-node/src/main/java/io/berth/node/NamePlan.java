package io.berth.node;

import io.berth.placement.view.ServerStatus;
import io.berth.schemas.protocol.ServerAction;
import io.berth.wire.ServerAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Compares the addresses of DNS names with the servers that are attached for them. */
final class NamePlan {
    private final List<ServerStatus> servers;
    private final Resolver resolver;
    private final Consumer<String> log;

    /** The URL of the server that has each address and port. */
    private final Map<InetSocketAddress, String> taken = new HashMap<>();

    interface Resolver {
        List<InetAddress> resolve(ServerAddress server) throws UnknownHostException;
    }

    /** Attaches or detaches one address of a name. */
    record Step(ServerStatus name, ServerAction action, String url) {}

    /** {@code servers} are all those of the cluster. */
    NamePlan(
            final List<ServerStatus> servers, final Resolver resolver, final Consumer<String> log) {
        this.servers = servers;
        this.resolver = resolver;
        this.log = log;
    }

    List<Step> stepsFor(final List<ServerStatus> names) {
        final List<Step> steps = new ArrayList<>();
        for (final ServerStatus name : names) {
            final ServerAddress address = new ServerAddress(name.address(), "");
            final List<InetAddress> found = resolve(address);
            if (found.isEmpty()) {
                log.accept(
                        "cannot resolve "
                                + address.host()
                                + " for "
                                + titleOf(name)
                                + ", whose servers stay as they are");
            } else if (name.state() == ServerStatus.State.DRAINED) {
                // Otherwise the name was a server itself, and still has requests.
                plan(name, address, found, steps);
            }
        }
        return steps;
    }

    private void plan(
            final ServerStatus name,
            final ServerAddress address,
            final List<InetAddress> found,
            final List<Step> steps) {
        final Set<String> gone =
                servers.stream()
                        .filter(
                                one ->
                                        !one.detached()
                                                && titleOf(one).equals(titleOf(name))
                                                && one.settings().name().equals(name.address()))
                        .map(ServerStatus::address)
                        .collect(Collectors.toCollection(TreeSet::new));
        for (final InetAddress one : found) {
            final String url = address.urlAt(one);
            if (!gone.remove(url)) {
                final String owner = claim(new InetSocketAddress(one, address.port()), name, url);
                if (owner == null) {
                    steps.add(new Step(name, ServerAction.ATTACH_ADDRESS, url));
                } else {
                    log.accept(
                            "leaves out "
                                    + url
                                    + " of "
                                    + name.address()
                                    + " in "
                                    + titleOf(name)
                                    + ", because it serves "
                                    + owner);
                }
            }
        }
        gone.forEach(url -> steps.add(new Step(name, ServerAction.DETACH, url)));
    }

    /**
     * Returns who else has the address, or null. A detached server keeps its slots if it is
     * attached again.
     */
    private String claim(final InetSocketAddress place, final ServerStatus name, final String url) {
        if (taken.isEmpty()) {
            servers.stream().filter(one -> !one.offered()).forEach(this::note);
        }
        final String own = titleOf(name) + " as " + url;
        final String owner = taken.putIfAbsent(place, own + " of " + name.address());
        return (own + " while it drains").equals(owner) ? null : owner;
    }

    private void note(final ServerStatus server) {
        final ServerAddress address = new ServerAddress(server.address(), "");
        for (final InetAddress one : resolve(address)) {
            taken.put(
                    new InetSocketAddress(one, address.port()),
                    titleOf(server)
                            + " as "
                            + server.address()
                            + (server.detached() ? " while it drains" : ""));
        }
    }

    private List<InetAddress> resolve(final ServerAddress address) {
        try {
            return resolver.resolve(address);
        } catch (final UnknownHostException unknown) {
            return List.of();
        }
    }

    private static String titleOf(final ServerStatus server) {
        return server.tenant() + '/' + server.function();
    }
}
