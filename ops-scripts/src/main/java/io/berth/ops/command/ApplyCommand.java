package io.berth.ops.command;

import io.berth.aws.FunctionName;
import io.berth.catalog.Change;
import io.berth.catalog.ServerFunctions;
import io.berth.catalog.SiteCatalog;
import io.berth.concurrent.Await;
import io.berth.document.DocumentException;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.HostOptions;
import io.berth.ops.pools.PoolDifference;
import io.berth.ops.pools.PoolFile;
import io.berth.ops.pools.PoolSpec;
import io.berth.ops.pools.StoredPool;
import io.berth.placement.view.ServerStatus;
import io.berth.schemas.protocol.RejectReason;
import io.berth.text.PlainText;
import io.berth.wire.PoolSettings;
import io.berth.wire.ServerLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth apply}. */
@Command(
        name = "apply",
        description = {
            "Makes a pool of servers match a file, as one change: servers, health checks, timeouts, routes and teams. Needs an operator's key.",
            "It prints what changes, and waits until removed servers are empty. Exits with 1 if a new or changed server is not healthy in time; the change is then made nevertheless."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  berth apply llm.yaml --dry-run", "  berth export llm > llm.yaml"})
public final class ApplyCommand extends AdminCommand implements ChangesCluster {
    private static final int ATTEMPTS = 5;

    @Parameters(index = "0", paramLabel = "FILE", description = "The pool's file, in YAML or JSON.")
    private Path path;

    @Option(names = "--dry-run", description = "Print the difference, and change nothing.")
    private boolean isDryRun;

    @Mixin private ServersCommand.HealthWait wait;
    @Mixin private HostOptions hosts;

    private PoolFile file;
    private PoolSpec wanted;

    @Override
    void check() {
        try {
            file = new PoolFile(path);
        } catch (final DocumentException ex) {
            throw new UserError(ex.getMessage(), ex);
        }
        wanted = file.spec();
        hosts.check(connection, output);
    }

    @Override
    Map<String, ?> ask(final AdminSession cell) {
        cell.requireLevel(ServerLimits.POOL_LEVEL, "berth apply");
        final ServerList list = new ServerList(cell, wanted.tenant(), wanted.name());
        try {
            for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
                final StoredPool stored =
                        new StoredPool(
                                catalog(cell),
                                new FunctionName(wanted.tenant(), wanted.name()),
                                list::readAsOperator);
                final PoolSpec before = stored.specWith(wanted.site());
                Optional.ofNullable(before).ifPresent(file::checkAgainst);
                final List<String> changes =
                        PoolDifference.between(before, stored.stage(file, output::tell));
                final List<ServerStatus> attached = list.read().servers();
                refuseChangeOfDns(attached);
                refuseDuplicates(cell, attached);
                if (changes.isEmpty() || isDryRun || commit(cell, stored)) {
                    return report(list, before, changes);
                }
            }
        } catch (final DocumentException ex) {
            throw new UserError(ex.getMessage(), ex);
        } catch (final IOException ex) {
            throw new Failure("cannot apply " + path + ": " + Errors.reason(ex), ex);
        }
        throw new Failure("the routes of tenant " + wanted.tenant() + " keep changing: try again");
    }

    /**
     * The same machine would get new slots while its old ones drain, or else have none meanwhile.
     */
    private void refuseChangeOfDns(final List<ServerStatus> attached) {
        for (final PoolSettings.Server server : wanted.balanced().servers()) {
            if (attached.stream()
                    .anyMatch(one -> server.address().equals(urlOf(one, !server.isName())))) {
                throw file.errorAt(
                        server.address(),
                        "%s is attached with 'dns: %s': keep that setting, or remove the server in one apply and add it in the next"
                                .formatted(server.address(), !server.isName()));
            }
        }
    }

    private static String urlOf(final ServerStatus server, final boolean byName) {
        return byName ? server.settings().name() : server.address();
    }

    private void refuseDuplicates(final AdminSession cell, final List<ServerStatus> attached) {
        if (!file.allowsDuplicates()) {
            // Once a name is attached, the leader leaves out its addresses that others have.
            final List<String> names = attached.stream().map(one -> urlOf(one, true)).toList();
            final List<String> urls =
                    wanted.balanced().servers().stream()
                            .map(PoolSettings.Server::address)
                            .filter(url -> !names.contains(url))
                            .toList();
            new ServerList(cell, "", "")
                    .findDuplicate(wanted.tenant(), wanted.name(), urls)
                    .ifPresent(
                            twin -> {
                                throw file.errorAt(
                                        twin.url(),
                                        twin.problem()
                                                + ": remove that server in a change of its own first, or set 'allow-duplicate: true'");
                            });
        }
    }

    /** Returns false if someone else has changed the tenant's document meanwhile. */
    private boolean commit(final AdminSession cell, final StoredPool stored) throws IOException {
        if (!stored.exists()) {
            catalog(cell)
                    .change(
                            new FunctionName(wanted.tenant(), wanted.name()),
                            read -> {
                                if (read.exists()) {
                                    throw new Failure(
                                            "someone else has just created "
                                                    + wanted.title()
                                                    + ": try again");
                                }
                                return new Change.Deploy(
                                        ServerFunctions.defaults(
                                                wanted.tenant(), wanted.name(), true));
                            });
        }
        final RejectReason reason = stored.commit(cell, wanted.balanced()).reason();
        if (reason != RejectReason.NONE && !stored.exists()) {
            cell.deleteFunction(wanted.tenant(), wanted.name());
        }
        return switch (reason) {
            case NONE -> true;
            case ALREADY_EXISTS -> false;
            case RESERVED_TOO_HIGH ->
                    throw file.errorAt(
                            "limit",
                            "the limit is reserved of the tenant's concurrency, which has too little left: raise that with 'berth tenants set'");
            case TOO_MANY_SANDBOXES ->
                    throw file.errorAt(
                            "servers",
                            "a pool has at most %d servers and names, with those that still drain, and a cluster %d: remove some first"
                                    .formatted(
                                            ServerLimits.PER_FUNCTION, ServerLimits.PER_CLUSTER));
            case TOO_MANY_TENANTS ->
                    throw file.errorAt(
                            "teams",
                            "a cluster has at most " + ServerLimits.TEAMS_PER_CLUSTER + " teams");
            default ->
                    throw new Failure(
                            "cannot apply " + path + ": the cluster responds with " + reason);
        };
    }

    private Map<String, ?> report(
            final ServerList list, final PoolSpec before, final List<String> changes) {
        changes.forEach(line -> out.println(PlainText.printable(line)));

        final boolean isApplied = !changes.isEmpty() && !isDryRun;
        final List<String> urls =
                wanted.routes().keySet().stream()
                        .map(site -> hosts.urlOf(connection, wanted.tenant(), site))
                        .toList();
        final Map<String, Object> report =
                new TreeMap<>(Map.of("changes", changes, "applied", isApplied, "urls", urls));
        report.putAll(Map.of("tenant", wanted.tenant(), "pool", wanted.name()));
        if (!isApplied) {
            out.println(
                    "pool "
                            + wanted.title()
                            + (changes.isEmpty() ? " is unchanged" : " would change as above"));
            return report;
        }
        final long appliedNs = System.nanoTime();
        final List<PoolSettings.Server> changed = new ArrayList<>(wanted.balanced().servers());
        changed.removeAll(before == null ? List.of() : before.balanced().servers());
        final Optional<String> problem =
                wait.noWait ? Optional.empty() : awaitServers(list, changed);
        // A revoked key must be refused, and a new route served, once the command has returned.
        Await.until(SiteCatalog.PROPAGATION.minusNanos(System.nanoTime() - appliedNs), () -> false);
        report.put("servers", list.show(out, ""));
        out.println(
                "pool "
                        + wanted.title()
                        + " is changed"
                        + (urls.isEmpty() ? "" : ", and served at " + String.join(" and ", urls)));
        if (changes.stream().anyMatch(line -> line.startsWith("+ host "))) {
            output.tell(
                    "berth: a custom host is served once an operator assigns it to the tenant, with 'berth domains assign'");
        }
        if (problem.isPresent()) {
            writeJson(report);
            throw new Failure(problem.get());
        }
        return report;
    }

    /** Waits for new servers and for removed ones, and returns why a new one gets no requests. */
    private Optional<String> awaitServers(
            final ServerList list, final List<PoolSettings.Server> changed) {
        final Function<List<ServerStatus>, Optional<String>> problem =
                servers ->
                        changed.stream()
                                .flatMap(one -> problemOf(one, servers).stream())
                                .findFirst();
        final Optional<String> found =
                problem.apply(
                        list.awaitAll(wait.limit, servers -> problem.apply(servers).isEmpty()));
        list.read().servers().stream()
                .filter(ServerStatus::detached)
                .forEach(
                        one ->
                                output.tell(
                                        "berth: waiting until the requests of "
                                                + one.address()
                                                + " have ended"));
        list.awaitAll(
                ServersCommand.LONGEST,
                servers -> servers.stream().noneMatch(ServerStatus::detached));
        return found;
    }

    private static Optional<String> problemOf(
            final PoolSettings.Server server, final List<ServerStatus> all) {
        final List<ServerStatus> own =
                all.stream()
                        .filter(one -> !one.detached())
                        .filter(one -> server.address().equals(urlOf(one, server.isName())))
                        .toList();
        if (own.isEmpty()) {
            return Optional.of(
                    server.address()
                            + " has no server yet: the leader cannot resolve the name, or its addresses are attached already, as the leader's log says; with 'dns: false', front ends resolve it");
        }
        return own.stream()
                .filter(ServersCommand.ChangeCommand::isUnhealthy)
                .findFirst()
                .map(ServersCommand.ChangeCommand::whyNotHealthy);
    }
}
