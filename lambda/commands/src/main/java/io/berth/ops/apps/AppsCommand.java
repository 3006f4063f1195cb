package io.berth.ops.apps;

import io.berth.deploy.AppCluster;
import io.berth.deploy.AppRecord;
import io.berth.deploy.KeptQueues;
import io.berth.deploy.Plan;
import io.berth.deploy.Release;
import io.berth.deploy.Step;
import io.berth.deploy.Transition;
import io.berth.errors.Failure;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.HelpCommand;
import io.berth.ops.cli.HostOptions;
import io.berth.ops.cli.Subcommands;
import io.berth.ops.output.ReportText;
import io.berth.ops.output.TextTable;
import io.berth.templates.FunctionSpec;
import io.berth.text.PlainText;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth apps …}. */
@Command(
        name = "apps",
        description =
                "Lists, describes, rolls back and deletes the applications that 'berth deploy' has created.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({
    AppsCommand.ListCommand.class,
    AppsCommand.DescribeCommand.class,
    AppsCommand.RollbackCommand.class,
    AppsCommand.DeleteCommand.class,
    AppsCommand.DeleteQueueCommand.class,
    HelpCommand.class
})
public final class AppsCommand {
    private static Map<String, Object> summaryOf(
            final String name, final AppRecord record, final Release release) {
        final AppRecord.Entry current = record.current();
        return AppReport.object(
                "application",
                name,
                "state",
                record.state(),
                "release",
                current == null ? null : current.number(),
                "previousRelease",
                record.previous() == null ? null : record.previous().number(),
                "deployedAt",
                current == null
                        ? null
                        : Instant.ofEpochSecond(current.deployedAtMs() / 1_000).toString(),
                "functions",
                release.functions().stream().map(FunctionSpec::name).toList());
    }

    private static String cell(final Object value) {
        return PlainText.printable(ReportText.of(value));
    }

    /** A subcommand, which needs a running cluster. */
    abstract static class Subcommand extends AppCommand {
        @Mixin private HostOptions hosts;

        /** Prints the result and returns the report. */
        abstract Map<String, ?> ask(AppCluster cluster) throws IOException;

        @Override
        protected final boolean jsonReplacesText() {
            return true;
        }

        @Override
        protected final void execute() {
            Step.run(
                    () -> {
                        try (AdminSession session = connection.connect()) {
                            final AppCluster cluster = clusterOf(session);
                            writeJson(ask(cluster));
                        }
                    });
        }

        final String urlOfHost(final String label) {
            return hosts.urlOf(connection, tenant(), label);
        }
    }

    /** A subcommand that acts on one application. */
    abstract static class NamedCommand extends Subcommand {
        @Parameters(paramLabel = "NAME", description = "The application.")
        String name;

        abstract void act(AppCluster cluster, AppRecord record, AppReport report)
                throws IOException;

        @Override
        final Map<String, ?> ask(final AppCluster cluster) throws IOException {
            name = name.strip();
            final AppRecord record = cluster.apps.read(name);
            if (record.equals(AppRecord.NONE)) {
                throw new Failure(
                        "tenant %s has no application %s; see 'berth apps list'"
                                .formatted(tenant(), name));
            }
            final AppReport report = new AppReport(out, tenant(), name, this::urlOfHost);
            act(cluster, record, report);
            return report.json;
        }

        boolean deletesQueues() {
            return false;
        }

        /** Prints and carries out the plan that leads to a release, or to nothing for null. */
        final AppRecord change(
                final String action,
                final AppCluster cluster,
                final AppRecord record,
                final AppRecord.Entry next,
                final AppReport report)
                throws IOException {
            nameCell(connection.name());
            final Release release =
                    next == null
                            ? Release.EMPTY
                            : cluster.apps
                                    .load(next)
                                    .orElseThrow(
                                            () ->
                                                    new Failure(
                                                            "the file of release "
                                                                    + next.number()
                                                                    + " is damaged: deploy its template again"));
            final Plan plan = new Plan(name, release, record, cluster);
            if (deletesQueues()) {
                plan.queues.deleteKept();
            }
            report.line(
                    "Plan for the %s of application %s of tenant %s"
                            .formatted(action, name, tenant()));
            report.changes(plan);
            report.routes(release);
            Transition.requireNoObstacle(plan);
            return new Transition(cluster, name, record).run(action, plan, next);
        }
    }

    @Command(name = "list", description = "Lists a tenant's applications.")
    static final class ListCommand extends Subcommand {
        @Override
        Map<String, ?> ask(final AppCluster cluster) throws IOException {
            final List<Map<String, Object>> rows = new ArrayList<>();
            for (final Map.Entry<String, AppRecord> app : cluster.apps.list().entrySet()) {
                final Release release =
                        cluster.apps.load(app.getValue().current()).orElse(Release.EMPTY);
                final Map<String, Object> row = summaryOf(app.getKey(), app.getValue(), release);
                row.put("urls", release.urls(this::urlOfHost));
                rows.add(row);
            }
            if (rows.isEmpty()) {
                out.println("tenant " + tenant() + " has no applications");
            } else {
                TextTable.of(rows)
                        .column("APPLICATION", row -> cell(row.get("application")))
                        .column("STATE", row -> cell(row.get("state")))
                        .column("RELEASE", row -> cell(row.get("release")))
                        .column("DEPLOYED", row -> cell(row.get("deployedAt")))
                        .column("FUNCTIONS", row -> ((List<?>) row.get("functions")).size())
                        .column(
                                "URL",
                                row ->
                                        cell(
                                                ((Map<?, ?>) row.get("urls"))
                                                        .values().stream()
                                                                .findFirst()
                                                                .orElse(null)))
                        .print(out);
            }
            return Map.of("applications", rows);
        }
    }

    @Command(
            name = "describe",
            description =
                    "Shows an application's resources, routes, URLs and outputs, and what was changed by hand.")
    static final class DescribeCommand extends NamedCommand {
        @Override
        void act(final AppCluster cluster, final AppRecord record, final AppReport report)
                throws IOException {
            final Release release = cluster.apps.load(record.current()).orElse(Release.EMPTY);
            report.json.putAll(summaryOf(name, record, release));
            report.json.put("parameters", new TreeSet<>(release.parameters().keySet()));
            report.json.forEach(
                    (key, value) ->
                            report.line(
                                    "%-16s %s"
                                            .formatted(
                                                    key,
                                                    value instanceof Collection<?> all
                                                            ? all.stream()
                                                                    .map(String::valueOf)
                                                                    .collect(
                                                                            Collectors.joining(
                                                                                    ", "))
                                                            : cell(value))
                                            .strip()));
            final Plan plan = new Plan(name, release, record, cluster);
            report.changes(plan);
            if (!plan.due().isEmpty()) {
                report.line(
                        "  The cluster differs from the release. The next deployment makes these changes.");
            }
            report.obstacles(plan.obstacles());
            report.routes(release);
            report.results(release);
        }
    }

    @Command(
            name = "rollback",
            description = {
                "Returns an application to its previous release, with that release's code and settings.",
                "It needs no local files. A second rollback undoes the first. During a rollout, or after an interrupted command, it restores the last complete release.",
                "All traffic moves at once, and the functions are not started first."
            })
    static final class RollbackCommand extends NamedCommand {
        @Override
        void act(final AppCluster cluster, final AppRecord record, final AppReport report)
                throws IOException {
            if (!record.isRollingOut()) {
                Transition.requireFree(name, record);
            }
            final AppRecord.Entry next =
                    record.holder() == null ? record.previous() : record.current();
            if (next == null) {
                throw new Failure(
                        "application %s has no earlier release: deploy it again, or remove it with 'berth apps delete %1$s'"
                                .formatted(name));
            }
            report.outcome(
                    change("rollback", cluster, record, next, report),
                    true,
                    "Application %s is back at release %s.".formatted(name, next.number()));
            report.results(cluster.apps.load(next).orElse(Release.EMPTY));
        }
    }

    @Command(
            name = "delete",
            description =
                    "Deletes an application with its routes, triggers, functions and layers. Running calls finish, and its queues are kept.")
    static final class DeleteCommand extends NamedCommand {
        @Option(
                names = "--delete-queues",
                description =
                        "Also delete the queues that it has created and still has, with their messages.")
        private boolean deletesQueues;

        @Override
        boolean deletesQueues() {
            return deletesQueues;
        }

        @Override
        void act(final AppCluster cluster, final AppRecord record, final AppReport report)
                throws IOException {
            Transition.requireFree(name, record);
            change("deletion", cluster, record, null, report);
            out.println();
            report.line("Application " + name + " is deleted.");
            report.json.put("deleted", true);
        }
    }

    /** {@code berth apps delete-queue}. */
    @Command(
            name = "delete-queue",
            description =
                    "Deletes an SQS queue that an application created and no longer has, with its messages.")
    static final class DeleteQueueCommand extends AppsCommand.Subcommand {
        @Parameters(paramLabel = "QUEUE", description = "The queue's name on its broker.")
        private String name;

        @Option(
                names = "--region",
                paramLabel = "REGION",
                description =
                        "The broker's region, if several of the tenant's brokers have such a queue.")
        private String region;

        @Override
        Map<String, ?> ask(final AppCluster cluster) throws IOException {
            final String queue = name.strip();
            nameCell(connection.name());
            KeptQueues.delete(cluster, queue, region == null ? null : region.strip());
            out.println(PlainText.printable("Queue " + queue + " is deleted."));
            return AppReport.object("tenant", tenant(), "queue", queue, "deleted", true);
        }
    }
}
