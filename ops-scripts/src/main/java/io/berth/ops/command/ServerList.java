package io.berth.ops.command;

import io.berth.concurrent.Await;
import io.berth.control.AnyNode;
import io.berth.control.ControlException;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.node.control.ServersRoute;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.output.TextTable;
import io.berth.placement.view.PoolStatus;
import io.berth.placement.view.ServerStatus;
import io.berth.placement.view.ServerStatus.State;
import io.berth.text.PlainText;
import io.berth.wire.ServerAddress;
import io.berth.wire.ServerOptions;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Reads and prints servers. An empty name stands for all tenants or all functions. */
final class ServerList {
    private static final Duration INTERVAL = Duration.ofMillis(100);

    private final AdminSession cell;
    private final AnyNode nodes;
    private final String tenant;
    private final String function;
    private ServersRoute.Answer last;
    private IOException failure;

    ServerList(final AdminSession cell, final String tenant, final String function) {
        this.cell = cell;
        this.tenant = tenant;
        this.function = function;
        nodes = cell.catalog(warning -> {}).nodes;
    }

    /** Reads the servers as they are after every change that has been acknowledged. */
    ServersRoute.Answer read() {
        final long entries = cell.status().entries();
        Await.until(Duration.ofSeconds(5), INTERVAL, () -> tryToRead(entries));
        if (failure != null) {
            throw new Failure("cannot list the servers: " + Errors.reason(failure), failure);
        }
        return last;
    }

    /** Like {@link #read}, before anything is changed with the wrong key. */
    ServersRoute.Answer readAsOperator() {
        if (!read().operator()) {
            throw new Failure(
                    "changing servers needs an operator's key: pass its file with --key or BERTH_KEY");
        }
        return last;
    }

    /** Returns the pools of the last answer. */
    List<PoolStatus> pools() {
        return last.pools();
    }

    /** Returns false if another attempt may succeed. */
    private boolean tryToRead(final long entries) {
        try {
            last = ServersRoute.ask(nodes, tenant, function, entries);
            failure = null;
        } catch (final IOException ex) {
            failure = ex;
        }
        return failure == null || failure instanceof ControlException;
    }

    /** Waits until each of these servers has settled or is gone, and returns those that exist. */
    List<ServerStatus> await(
            final List<String> addresses,
            final Duration limit,
            final Predicate<ServerStatus> hasSettled) {
        awaitAll(limit, any -> named(addresses).stream().allMatch(hasSettled));
        return named(addresses);
    }

    /** Waits until the servers have settled, and returns them as they are by then. */
    List<ServerStatus> awaitAll(
            final Duration limit, final Predicate<List<ServerStatus>> haveSettled) {
        final long entries = cell.status().entries();
        read();
        // The wait outlasts an election, in which the last answer stays in place.
        Await.until(limit, INTERVAL, () -> tryToRead(entries) && haveSettled.test(last.servers()));
        return last.servers();
    }

    private List<ServerStatus> named(final List<String> addresses) {
        return last.servers().stream().filter(one -> addresses.contains(one.address())).toList();
    }

    /** A new URL that leads to a server which is attached already. */
    record Duplicate(String url, String problem) {}

    /**
     * Finds a function's new URL with the host or address and the port of another, which would add
     * up their slots.
     */
    Optional<Duplicate> findDuplicate(
            final String ofTenant, final String ofFunction, final List<String> urls) {
        final List<ServerStatus> known =
                read().servers().stream().filter(one -> !one.offered()).toList();
        final Set<String> added = new LinkedHashSet<>(urls);
        known.stream()
                .filter(one -> one.tenant().equals(ofTenant) && one.function().equals(ofFunction))
                .forEach(one -> added.remove(one.address()));
        final Map<String, String> owners = new HashMap<>();
        for (final ServerStatus one : added.isEmpty() ? List.<ServerStatus>of() : known) {
            placesOf(one.address())
                    .forEach(
                            place ->
                                    owners.put(
                                            place,
                                            one.tenant()
                                                    + '/'
                                                    + one.function()
                                                    + " as "
                                                    + one.address()));
        }
        for (final String url : added) {
            for (final String place : placesOf(url)) {
                final String owner = owners.put(place, ofTenant + '/' + ofFunction + " as " + url);
                if (owner != null) {
                    return Optional.of(
                            new Duplicate(
                                    url,
                                    "%s also serves %s, and would get the slots of both"
                                            .formatted(URI.create(url).getAuthority(), owner)));
                }
            }
        }
        return Optional.empty();
    }

    private static List<String> placesOf(final String url) {
        final ServerAddress server = new ServerAddress(url, "");
        try {
            return server.resolve().stream()
                    .map(address -> address.getHostAddress() + ' ' + server.port())
                    .toList();
        } catch (final UnknownHostException onlyInTheCluster) {
            return List.of(server.host() + ' ' + server.port());
        }
    }

    /** Prints the servers, and returns them for a JSON report. */
    List<Map<String, Object>> show(final PrintStream out, final String indent) {
        final List<ServerStatus> servers = read().servers();
        if (servers.isEmpty()) {
            out.println(indent + "no servers; 'berth servers attach' adds one");
        } else {
            table(servers).forEach(line -> out.println(indent + line));
        }
        return reports(servers);
    }

    List<String> table(final List<ServerStatus> servers) {
        final TextTable<ServerStatus> table = TextTable.of(servers);
        if (function.isEmpty()) {
            table.column("TENANT", ServerStatus::tenant).column("FUNCTION", ServerStatus::function);
        }
        table.column("NAME", one -> PlainText.printable(one.name()));
        if (last.operator()) {
            table.column("URL", one -> one.offered() ? "-" : one.address());
        }
        if (servers.stream().anyMatch(one -> !one.settings().name().isEmpty())) {
            table.column(
                    "DNS NAME",
                    one -> one.settings().name().isEmpty() ? "-" : one.settings().name());
        }
        if (servers.stream().anyMatch(one -> !modelsOf(one).isEmpty())) {
            table.column(
                    "MODELS",
                    one ->
                            modelsOf(one).isEmpty()
                                    ? "-"
                                    : PlainText.printable(String.join(",", modelsOf(one))));
        }
        table.column("STATE", one -> one.state().word())
                .column("SLOTS", ServerStatus::slots)
                .column("BUSY", ServerStatus::busy)
                .column("CALLS", ServerStatus::calls);
        if (last.operator()) {
            table.column("HEALTH CHECK", ServerList::checkOf);
        }
        return table.column("LAST FAILURE", ServerList::failureOf).lines();
    }

    private static List<String> modelsOf(final ServerStatus server) {
        return server.models() == null || server.models().isEmpty()
                ? List.of()
                : List.of(server.models().split(" "));
    }

    private static String checkOf(final ServerStatus server) {
        if (server.offered()) {
            return "worker's lease";
        }
        return server.check().isEmpty() ? "connect" : "GET " + server.check();
    }

    private static String failureOf(final ServerStatus server) {
        if (server.failedAgoMs() < 0) {
            return server.problem().isEmpty() ? "-" : server.problem();
        }
        final String when =
                PlainText.duration(Duration.ofSeconds(server.failedAgoMs() / 1_000)) + " ago";
        if (server.problem().isEmpty()) {
            return when;
        }
        return (server.state() == State.FAILING ? "" : when + ": ")
                + PlainText.printable(server.problem());
    }

    static List<Map<String, Object>> reports(final List<ServerStatus> servers) {
        return servers.stream().map(ServerList::report).toList();
    }

    private static Map<String, Object> report(final ServerStatus server) {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("tenant", server.tenant());
        map.put("function", server.function());
        map.put("name", server.name());
        map.put("url", server.address().equals(server.name()) ? null : server.address());
        map.put("kind", server.offered() ? "worker" : "attached");
        map.put("state", server.state().word());
        map.put("slots", server.slots());
        map.put("weight", Math.max(1, server.weight()));
        map.put("models", modelsOf(server));
        map.put("ready", server.ready());
        map.put("busy", server.busy());
        map.put("calls", server.calls());
        map.put("healthCheck", server.check().isEmpty() ? null : server.check());
        final ServerOptions options = server.settings();
        map.put("hostHeader", options.sendsName() ? "server" : "caller");
        map.put("dnsName", options.name().isEmpty() ? null : options.name());
        map.put("cancel", options.cancels());
        map.put("http2", options.usesHttp2());
        map.put("healthHost", options.checkHost().isEmpty() ? null : options.checkHost());
        map.put("healthTimeoutMs", millisOrNull(options.checkTimeout()));
        map.put("idleTimeoutMs", millisOrNull(options.idleTimeout()));
        map.put("queueTimeoutMs", millisOrNull(options.queueTimeout()));
        map.put("keepAliveMs", millisOrNull(options.keepAlive()));
        map.put("failedAgoMs", server.failedAgoMs() < 0 ? null : server.failedAgoMs());
        map.put("problem", server.problem().isEmpty() ? null : server.problem());
        return map;
    }

    private static Long millisOrNull(final Duration setting) {
        return setting.isZero() ? null : setting.toMillis();
    }
}
