package io.berth.ops.command;

import io.berth.catalog.Change;
import io.berth.catalog.ServerFunctions;
import io.berth.client.AdminReply;
import io.berth.client.AdminServers;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.client.WorkerInfo;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.node.control.ServersRoute;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.admin.Reports;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.FunctionOptions;
import io.berth.ops.cli.HelpCommand;
import io.berth.ops.cli.Names;
import io.berth.ops.cli.Subcommands;
import io.berth.ops.output.PoolTables;
import io.berth.placement.view.ServerStatus;
import io.berth.placement.view.ServerStatus.State;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.WorkerState;
import io.berth.text.PlainText;
import io.berth.wire.ServerAddress;
import io.berth.wire.ServerLimits;
import io.berth.wire.ServerOptions;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth servers …}. */
@Command(
        name = "servers",
        description =
                "Attaches, lists, drains and detaches the servers that run a function's calls in place of sandboxes.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({
    ServersCommand.AttachCommand.class,
    ServersCommand.CreateCommand.class,
    ServersCommand.ListCommand.class,
    ServersCommand.DrainCommand.class,
    ServersCommand.UndrainCommand.class,
    ServersCommand.DetachCommand.class,
    ServersCommand.ReleaseCommand.class,
    HelpCommand.class
})
public final class ServersCommand {
    static final Duration LONGEST = Duration.ofHours(24);

    /** The timeout of a function that is created or changed. */
    static final class TimeoutOption {
        @Option(
                names = "--timeout",
                paramLabel = "DURATION",
                description =
                        "Timeout of one call of the function, 1ms to 24h (new functions: 60s).")
        private Duration timeout;

        void check() {
            Checks.check(
                    timeout == null || timeout.toMillis() >= 1 && timeout.compareTo(LONGEST) <= 0,
                    "--timeout is 1ms to 24h");
        }

        FunctionSettings laidOn(final FunctionSettings base) {
            return timeout == null ? base : base.with(s -> s.timeoutNs = timeout.toNanos());
        }
    }

    /** A command that changes one function or its servers. */
    abstract static class ChangeCommand extends AdminCommand implements ChangesCluster {
        @Mixin FunctionOptions function;

        @Override
        final Map<String, ?> ask(final AdminSession cell) {
            function.resolve(cell);
            return change(cell, new ServerList(cell, function.tenant(), function.name()));
        }

        abstract Map<String, ?> change(AdminSession cell, ServerList list);

        /** Creates the function unless it exists, and gives it the timeout. */
        final void provide(
                final AdminSession cell, final TimeoutOption timeout, final boolean takesHttp) {
            final FunctionInfo before = cell.findFunction(function.tenant(), function.name());
            if (before != null && !ServerFunctions.hasServers(before.settings())) {
                throw ServerFunctions.isNotForServers(before.settings());
            }
            if (before != null && before.settings().takesHttp() != takesHttp) {
                throw new UserError(
                        "function %s is for %s: choose another name, or delete it first"
                                .formatted(
                                        function.title(),
                                        takesHttp
                                                ? "the worker library"
                                                : "attached HTTP servers"));
            }
            if (before != null && timeout.laidOn(before.settings()).equals(before.settings())) {
                return;
            }
            final FunctionSettings initial =
                    ServerFunctions.defaults(function.tenant(), function.name(), takesHttp);
            catalog(cell)
                    .change(
                            cell.nameOf(function.tenant(), function.name()),
                            read ->
                                    new Change.Deploy(
                                            timeout.laidOn(
                                                    read.exists()
                                                            ? catalog(cell)
                                                                    .describe(read)
                                                                    .settings()
                                                            : initial)));
            if (before == null && takesHttp) {
                ServerFunctions.passRoutesThrough(
                        catalog(cell), function.tenant(), function.name());
            }
            final FunctionSettings now =
                    cell.describeFunction(function.tenant(), function.name()).settings();
            out.printf(
                    "function %s %s a timeout of %s%n",
                    function.title(),
                    before == null ? "is created with" : "now has",
                    PlainText.duration(Duration.ofNanos(now.timeoutNs())));
        }

        final void require(final String verb, final String server, final AdminReply reply) {
            if (reply.isDone()) {
                return;
            }
            final String reason =
                    reply.reason() == RejectReason.TOO_MANY_SANDBOXES
                            ? "a function has at most %d servers, and a cluster %d: detach one"
                                    .formatted(ServerLimits.PER_FUNCTION, ServerLimits.PER_CLUSTER)
                            : "the cluster responds with " + reply.reason();
            throw new Failure("cannot " + verb + " " + server + ": " + reason);
        }

        /** Waits until the servers are in service, prints them, and fails if one is not. */
        final Map<String, ?> awaitHealth(
                final ServerList list, final List<String> addresses, final HealthWait wait) {
            final List<ServerStatus> servers =
                    list.await(
                            addresses,
                            wait.noWait ? Duration.ZERO : wait.limit,
                            one ->
                                    !isUnhealthy(one)
                                            && (one.state() != State.HEALTHY
                                                    || one.ready() == one.slots()));
            list.table(servers).forEach(out::println);
            final Map<String, ?> report = Map.of("servers", ServerList.reports(servers));
            if (servers.stream()
                    .anyMatch(
                            one -> one.state() == State.DRAINED || one.state() == State.DRAINING)) {
                output.warn("a drained server gets no calls until 'berth servers undrain'");
            }
            final Optional<ServerStatus> unhealthy =
                    servers.stream().filter(ChangeCommand::isUnhealthy).findFirst();
            if (unhealthy.isPresent() && !wait.noWait) {
                writeJson(report);
                throw new Failure(whyNotHealthy(unhealthy.get()));
            }
            return report;
        }

        static boolean isUnhealthy(final ServerStatus server) {
            return server.state() == State.PENDING || server.state() == State.FAILING;
        }

        static String whyNotHealthy(final ServerStatus server) {
            if (server.state() == State.PENDING && server.busy() > 0) {
                return server.address()
                        + " gets no calls yet, because earlier ones hold its slots: if their worker or front end is dead, 'berth servers release' frees them";
            }
            if (server.state() == State.PENDING) {
                return server.address()
                        + " gets no calls yet, because no worker has checked it: it needs an active worker"
                        + " of this release with the function's labels and below berth.worker.max.sandboxes, see 'berth workers list'";
            }
            return server.address()
                    + " gets no calls until its health check passes"
                    + (server.problem().isEmpty()
                            ? ""
                            : ": " + PlainText.printable(server.problem()));
        }
    }

    /** How long a command waits for servers to become healthy. */
    static final class HealthWait {
        @Option(
                names = "--wait",
                paramLabel = "DURATION",
                defaultValue = "10s",
                description =
                        "How long to wait until the servers are healthy (default: ${DEFAULT-VALUE}).")
        Duration limit;

        @Option(
                names = "--no-wait",
                description = "Return as soon as the cluster has accepted the command.")
        boolean noWait;
    }

    @Command(
            name = "attach",
            description = {
                "Sends a function's calls to HTTP servers, and creates the function if there is none. Needs an operator's key.",
                "For a server that is already attached, it changes the given settings. Exits with 1 if a server is not healthy in time; "
                        + "that server stays attached, and gets calls as soon as it is healthy."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  berth servers attach model http://10.0.0.5:8000 http://10.0.0.6:8000",
                "  berth servers attach shop/api 10.0.0.7:3000 --slots 32 --health /health --timeout 10s"
            })
    static final class AttachCommand extends ChangeCommand {
        @Parameters(
                index = "1..*",
                arity = "1..*",
                paramLabel = "URL",
                description =
                        "The servers as front ends and workers reach them, such as http://10.0.0.5:8000.")
        private List<String> urls;

        @Option(
                names = "--slots",
                paramLabel = "N",
                description =
                        "Requests that each server takes at once, 1 to 10000 (new servers: 1).")
        private Integer slots;

        @Option(
                names = "--health",
                paramLabel = "PATH",
                description =
                        "The path that the health check requests. With '', the check only connects (new servers: '').")
        private String health;

        @Mixin private ServerSettings settings;

        @Option(
                names = "--allow-duplicate",
                description =
                        "Attach a host and port that another function or URL has already, so that it gets the slots of both.")
        private boolean allowsDuplicate;

        @Mixin private TimeoutOption timeout;
        @Mixin private HealthWait wait;

        @Override
        void check() {
            Checks.check(
                    !function.name().matches(".*(://.*|:\\d+(/.*)?)")
                            && !function.tenant().matches(".*:\\d+")
                            && !function.tenant().matches("https?:"),
                    "name the function first: berth servers attach NAME URL...");

            Checks.range("--slots", slots, 1, ServerLimits.SLOTS);
            timeout.check();
            urls = urlsIn(urls);
            Checks.valid(
                    () ->
                            new ServerAddress(
                                    urls.get(0),
                                    Objects.toString(health, ""),
                                    settings.laidOn(ServerOptions.DEFAULTS)));
        }

        private static List<String> urlsIn(final List<String> arguments) {
            return arguments.stream()
                    .flatMap(text -> Checks.valid(() -> ServerAddress.urlsIn(text)).stream())
                    .distinct()
                    .toList();
        }

        @Override
        Map<String, ?> change(final AdminSession cell, final ServerList list) {
            final Map<String, ServerStatus> known = new LinkedHashMap<>();
            final ServersRoute.Answer stored = list.readAsOperator();
            stored.servers().forEach(one -> known.put(one.address(), one));
            Checks.check(
                    stored.pools().stream().allMatch(pool -> pool.names().isEmpty())
                            && stored.servers().stream()
                                    .allMatch(
                                            one ->
                                                    one.models() == null
                                                            || one.models().isEmpty()
                                                            || urls.stream()
                                                                    .allMatch(known::containsKey)),
                    "the pool has models or DNS names: change its servers with 'berth apply'");
            function.warnOfNewMeaning(cell, output);
            if (!allowsDuplicate) {
                new ServerList(cell, "", "")
                        .findDuplicate(function.tenant(), function.name(), urls)
                        .ifPresent(
                                twin -> {
                                    throw new UserError(
                                            twin.problem()
                                                    + ": detach it there, or pass --allow-duplicate");
                                });
            }
            if (!settings.laidOn(ServerOptions.DEFAULTS).equals(ServerOptions.DEFAULTS)) {
                cell.requireLevel(
                        ServerLimits.POOL_LEVEL,
                        "an option besides --slots, --health and --timeout");
            }
            if (slots != null && slots > ServerLimits.SEATS) {
                cell.requireLevel(ServerLimits.POOL_LEVEL, "--slots above " + ServerLimits.SEATS);
            }
            provide(cell, timeout, true);
            for (final String url : urls) {
                final Optional<ServerStatus> before =
                        Optional.ofNullable(known.get(url)).filter(one -> !one.detached());
                final ServerAddress address =
                        new ServerAddress(
                                url,
                                health != null
                                        ? health
                                        : before.map(ServerStatus::check).orElse(""),
                                settings.laidOn(
                                        before.map(ServerStatus::settings)
                                                .orElse(ServerOptions.DEFAULTS)));
                final int count = slots != null ? slots : before.map(ServerStatus::slots).orElse(1);
                require(
                        "attach",
                        url,
                        cell.ask(
                                "attach " + url,
                                client ->
                                        client.servers()
                                                .attach(
                                                        function.tenant(),
                                                        function.name(),
                                                        address,
                                                        count)));
            }
            return awaitHealth(list, urls, wait);
        }
    }

    @Command(
            name = "create",
            description =
                    "Creates a function without servers, for Java servers that offer themselves with the worker library.")
    static final class CreateCommand extends ChangeCommand {
        @Mixin private TimeoutOption timeout;

        @Override
        void check() {
            timeout.check();
        }

        @Override
        Map<String, ?> change(final AdminSession cell, final ServerList list) {
            provide(cell, timeout, false);
            out.println(
                    "function "
                            + function.title()
                            + " is ready for servers with the worker library");
            return Reports.of(cell.describeFunction(function.tenant(), function.name()));
        }
    }

    @Command(
            name = "list",
            description =
                    "Lists servers with their state, slots and last failure. Only an operator sees the addresses of attached servers.")
    static final class ListCommand extends AdminCommand {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "NAME",
                description = "The function, as NAME or TENANT/NAME (default: all functions).")
        private String name;

        @Option(
                names = "--tenant",
                paramLabel = "TENANT",
                description =
                        "The function's tenant, or the only tenant to list. An owner must name it.")
        private String tenant;

        @Override
        Map<String, ?> ask(final AdminSession cell) {
            final ServerList list = select(cell, tenant, name);
            final List<Map<String, Object>> servers = list.show(out, "");
            PoolTables.printQueues(list.pools(), out);
            return Map.of("servers", servers);
        }
    }

    /** Returns the servers of a function, of a tenant, or of all. Either name may be null. */
    static ServerList select(final AdminSession cell, final String tenant, final String name) {
        if (name == null) {
            return new ServerList(cell, tenant == null ? "" : Names.check("--tenant", tenant), "");
        }
        final FunctionOptions function = new FunctionOptions(tenant, name);
        function.resolve(cell);
        requireServers(cell, function);
        return new ServerList(cell, function.tenant(), function.name());
    }

    @Command(
            name = "release",
            description = {
                "Frees the slots that dead front ends and workers hold, without waiting for the function's timeout. Needs an operator's key.",
                "Use it only if they are really dead, and the servers are done with their requests. Otherwise a server gets too many."
            })
    static final class ReleaseCommand extends ChangeCommand {
        @Override
        Map<String, ?> change(final AdminSession cell, final ServerList list) {
            requireServers(cell, function);
            cell.requireLevel(ServerLimits.POOL_LEVEL, "berth servers release");
            list.readAsOperator();
            require(
                    "release",
                    function.title(),
                    cell.ask(
                            "release slots",
                            client ->
                                    client.servers().release(function.tenant(), function.name())));
            out.println(
                    "front ends and workers whose leases are over hold no slots of "
                            + function.title());
            return Map.of("servers", list.show(out, ""));
        }
    }

    private static void requireServers(final AdminSession cell, final FunctionOptions function) {
        if (!ServerFunctions.hasServers(
                cell.describeFunction(function.tenant(), function.name()).settings())) {
            throw new UserError(
                    "function " + function.title() + " runs in sandboxes, and has no servers");
        }
    }

    /** A command about servers that exist. */
    abstract static class KnownServersCommand extends ChangeCommand {
        @Parameters(
                index = "1..*",
                arity = "1..*",
                paramLabel = "SERVER",
                description = "A server's URL, or its name in 'berth servers list'.")
        private List<String> names;

        /** One of the methods of {@link AdminServers}. */
        interface Action {
            AdminReply send(AdminServers servers, String tenant, String function, String server);
        }

        /** Returns the addresses of the named servers. Throws if one is unknown. */
        final List<String> select(final AdminSession cell, final ServerList list) {
            requireServers(cell, function);
            final List<ServerStatus> known = list.readAsOperator().servers();
            return names.stream()
                    .flatMap(
                            text ->
                                    isKnown(text, known)
                                            ? Stream.of(text)
                                            : Stream.of(text.split(",")))
                    .flatMap(name -> find(name.strip(), known).stream())
                    .distinct()
                    .toList();
        }

        /** Applies the action to the named servers, and returns their addresses. */
        final List<String> apply(
                final AdminSession cell,
                final ServerList list,
                final String verb,
                final Action action) {
            final List<String> addresses = select(cell, list);
            for (final String address : addresses) {
                require(
                        verb,
                        address,
                        cell.ask(
                                verb + " " + address,
                                client ->
                                        action.send(
                                                client.servers(),
                                                function.tenant(),
                                                function.name(),
                                                address)));
            }
            return addresses;
        }

        private static boolean isKnown(final String name, final List<ServerStatus> known) {
            return known.stream().anyMatch(one -> isCalled(one, name));
        }

        private static boolean isCalled(final ServerStatus server, final String name) {
            return server.name().equals(name)
                    || server.address().equals(asUrl(name))
                    || server.settings().name().equals(asUrl(name));
        }

        /** A DNS name stands for all its addresses. */
        private List<String> find(final String name, final List<ServerStatus> known) {
            final List<String> found =
                    known.stream()
                            .filter(one -> isCalled(one, name))
                            .map(ServerStatus::address)
                            .toList();
            if (found.isEmpty()) {
                throw new Failure(
                        "function %s has no server %s: see 'berth servers list'"
                                .formatted(function.title(), PlainText.printable(name)));
            }
            return found;
        }

        private static String asUrl(final String name) {
            try {
                return new ServerAddress(name, "").url();
            } catch (final IllegalArgumentException notAUrl) {
                return name;
            }
        }
    }

    /** A command that takes servers out of service. */
    abstract static class EmptyingCommand extends KnownServersCommand {
        @Option(
                names = "--no-wait",
                description = "Return as soon as the cluster has accepted the command.")
        private boolean noWait;

        /** Waits until the servers are empty. {@code result} is what they are then. */
        final Map<String, ?> awaitEmpty(
                final ServerList list, final List<String> addresses, final String result) {
            addresses.forEach(address -> out.println(address + " gets no new calls"));
            if (!noWait) {
                for (final ServerStatus one :
                        list.await(addresses, LONGEST, EmptyingCommand::hasSettled)) {
                    if (one.state() != State.DRAINED) {
                        throw new Failure(
                                "%s is not %s: it is %s, with %d busy slots"
                                        .formatted(
                                                one.address(),
                                                result,
                                                one.state().word(),
                                                one.busy()));
                    }
                }
                addresses.forEach(address -> out.println(address + " is empty and " + result));
            }
            return Map.of(result, addresses);
        }

        private static boolean hasSettled(final ServerStatus server) {
            return server.state() != State.DRAINING && !server.detached();
        }
    }

    @Command(
            name = "drain",
            description =
                    "Sends servers no new calls, and waits until their calls have ended. They stay drained until 'berth servers undrain'.")
    static final class DrainCommand extends EmptyingCommand {
        @Override
        Map<String, ?> change(final AdminSession cell, final ServerList list) {
            return awaitEmpty(list, apply(cell, list, "drain", AdminServers::drain), "drained");
        }
    }

    @Command(
            name = "undrain",
            description =
                    "Returns drained servers to service. Exits with 1 if a server is not healthy in time.")
    static final class UndrainCommand extends KnownServersCommand {
        @Mixin private HealthWait wait;

        @Override
        Map<String, ?> change(final AdminSession cell, final ServerList list) {
            return awaitHealth(list, apply(cell, list, "undrain", AdminServers::undrain), wait);
        }
    }

    @Command(
            name = "detach",
            description =
                    "Drains servers, waits until their calls have ended, and forgets them. The function remains.")
    static final class DetachCommand extends EmptyingCommand {
        @Override
        Map<String, ?> change(final AdminSession cell, final ServerList list) {
            final List<WorkerInfo> workers = cell.listWorkers();
            final List<ServerStatus> servers = list.read().servers();
            for (final String address : select(cell, list)) {
                Checks.check(
                        servers.stream()
                                .noneMatch(
                                        one ->
                                                one.address().equals(address)
                                                        && !one.settings().name().isEmpty()),
                        address
                                + " is an address of a DNS name, and would come back: remove the name with 'berth apply', or use 'berth servers drain'");
                // A living worker would offer itself again within seconds.
                if (workers.stream()
                        .anyMatch(
                                one ->
                                        one.name().equals(address)
                                                && one.state() != WorkerState.DEAD)) {
                    throw new UserError(
                            address
                                    + " is a worker that offers itself: stop it, or use 'berth servers drain'");
                }
            }
            return awaitEmpty(list, apply(cell, list, "detach", AdminServers::detach), "detached");
        }
    }
}
