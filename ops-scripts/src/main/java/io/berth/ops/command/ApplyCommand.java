package io.berth.ops.command;

import io.berth.catalog.SiteCatalog;
import io.berth.concurrent.Await;
import io.berth.errors.Failure;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.HostOptions;
import io.berth.ops.pools.PoolFile;
import io.berth.ops.pools.PoolSpec;
import io.berth.placement.view.ServerStatus;
import io.berth.text.PlainText;
import io.berth.wire.PoolSettings;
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
        file = PoolChange.read(path);
        wanted = file.spec();
        hosts.check(connection, output);
    }

    @Override
    Map<String, ?> ask(final AdminSession cell) {
        final PoolChange.Result result = new PoolChange(cell, file, output).apply(isDryRun);
        return report(
                new ServerList(cell, wanted.tenant(), wanted.name()),
                result.before(),
                result.changes());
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
                        .filter(
                                one ->
                                        server.address()
                                                .equals(PoolChange.urlOf(one, server.isName())))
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
