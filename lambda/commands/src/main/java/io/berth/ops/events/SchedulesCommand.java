package io.berth.ops.events;

import io.berth.errors.Failure;
import io.berth.events.Outcome;
import io.berth.events.Page;
import io.berth.events.Schedule;
import io.berth.events.ScheduleInfo;
import io.berth.events.Target;
import io.berth.functions.EventSettings;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.HelpCommand;
import io.berth.ops.cli.Subcommands;
import io.berth.ops.output.TextTable;
import io.berth.text.PlainText;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth schedules …}. */
@Command(
        name = "schedules",
        description = "Invokes functions, or changes their provisioned concurrency, at set times.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({
    SchedulesCommand.CreateCommand.class,
    SchedulesCommand.UpdateCommand.class,
    SchedulesCommand.ListSchedulesCommand.class,
    SchedulesCommand.ShowCommand.class,
    SchedulesCommand.DeleteCommand.class,
    HelpCommand.class
})
public final class SchedulesCommand {
    private static final String TARGET_HELP =
            "The function, as [TENANT/]NAME[:QUALIFIER]. The schedule belongs to its tenant.";
    private static final String EXPRESSION_HELP =
            "When it fires: 'rate(5 minutes)', 'cron(0 3 * * ? *)' or 'at(2030-01-31T12:00:00)'.";

    /** A command that acts on one schedule. */
    abstract static class NamedCommand extends TenantCommand {
        @Parameters(paramLabel = "SCHEDULE", description = "The schedule, as NAME or GROUP/NAME.")
        String title;

        final String group() {
            return title.contains("/")
                    ? title.substring(0, title.indexOf('/'))
                    : Schedule.DEFAULT_GROUP;
        }

        final String name() {
            return title.substring(title.indexOf('/') + 1);
        }

        final String notFound(final String tenant) {
            return "tenant %s has no schedule %s; see 'berth schedules list'"
                    .formatted(tenant, PlainText.printable(title));
        }

        final ScheduleInfo find(final String tenant) {
            return store().schedule(tenant, group(), name())
                    .orElseThrow(() -> new Failure(notFound(tenant)));
        }

        final Map<String, ?> showStored(final Schedule schedule, final Outcome outcome) {
            final Target target = schedule.target();
            EventSettings.require(outcome, notFound(target.tenant()));
            warnIfMissing(target);
            // It may already have fired and deleted itself.
            return show(
                    store().schedule(target.tenant(), group(), name())
                            .map(EventReports::of)
                            .orElse(Map.of("name", name(), "deleted", true)));
        }

        private void warnIfMissing(final Target target) {
            try (AdminSession cell = connection.connect()) {
                cell.describeFunction(target.tenant(), target.function());
            } catch (final Failure ex) {
                output.tell(
                        "warning: the schedule is stored, but it may fail:  " + ex.getMessage());
            }
        }
    }

    @Command(
            name = "create",
            description =
                    "Creates a schedule that invokes a function asynchronously, or sets its provisioned concurrency.")
    static final class CreateCommand extends NamedCommand {
        @Option(
                names = "--function",
                required = true,
                paramLabel = "NAME",
                description = TARGET_HELP)
        private String function;

        @Option(
                names = "--expression",
                required = true,
                paramLabel = "TEXT",
                description = EXPRESSION_HELP)
        private String expression;

        @Mixin private ScheduleOptions options;

        @Override
        Map<String, ?> ask() {
            final Schedule defaults =
                    new Schedule(
                            group(),
                            name(),
                            target(function),
                            expression,
                            "UTC",
                            0,
                            0,
                            true,
                            "",
                            false,
                            UUID.randomUUID().toString(),
                            "");
            final Schedule schedule = options.applyTo(defaults, null, expression);
            final Outcome outcome = storeToChange().createSchedule(schedule);
            if (outcome == Outcome.CONFLICT) {
                throw new Failure(
                        "schedule "
                                + title
                                + " already exists; 'berth schedules update' changes it");
            }
            return showStored(schedule, outcome);
        }
    }

    @Command(
            name = "update",
            description = "Changes a schedule. Omitted settings keep their values.")
    static final class UpdateCommand extends NamedCommand {
        @Option(names = "--function", paramLabel = "NAME", description = TARGET_HELP)
        private String function;

        @Option(names = "--expression", paramLabel = "TEXT", description = EXPRESSION_HELP)
        private String expression;

        @Mixin private ScheduleOptions options;

        @Override
        Map<String, ?> ask() {
            final Target named = function == null ? null : target(function);
            final Schedule stored = find(named == null ? tenant() : named.tenant()).schedule();
            // The region is part of the schedule's ARN.
            final Target target =
                    named == null
                            ? null
                            : new Target(
                                    named.tenant(),
                                    named.function(),
                                    named.qualifier(),
                                    stored.target().region());
            final Schedule schedule = options.applyTo(stored, target, expression);
            return showStored(schedule, storeToChange().updateSchedule(schedule));
        }
    }

    @Command(name = "list", description = "Lists a tenant's schedules and their next times.")
    static final class ListSchedulesCommand extends TenantCommand {
        @Override
        Map<String, ?> ask() {
            final List<Map<String, Object>> schedules =
                    read(
                                    cursor ->
                                            store().schedules(tenant(), "", cursor, Page.MAX_ITEMS),
                                    Long.MAX_VALUE)
                            .stream()
                            .map(EventReports::of)
                            .toList();
            if (schedules.isEmpty()) {
                out.println("tenant " + tenant() + " has no schedules");
            } else {
                TextTable.of(schedules)
                        .column("SCHEDULE", row -> row.get("group") + "/" + row.get("name"))
                        .column("FUNCTION", row -> EventReports.text(row.get("function")))
                        .column("EXPRESSION", row -> EventReports.text(row.get("expression")))
                        .column("TIME ZONE", row -> row.get("timeZone"))
                        .column("ENABLED", row -> row.get("enabled"))
                        .column("NEXT", row -> EventReports.text(row.get("next")))
                        .column("FIRED", row -> row.get("fired"))
                        .column(
                                "ACTION",
                                row ->
                                        row.get("provisioned") == null
                                                ? "invoke"
                                                : "provision " + row.get("provisioned"))
                        .print(out);
                schedules.stream()
                        .filter(row -> row.get("problem") != null)
                        .forEach(
                                row ->
                                        output.warn(
                                                "%s/%s has not set the provisioned concurrency yet: %s"
                                                        .formatted(
                                                                row.get("group"),
                                                                row.get("name"),
                                                                EventReports.text(
                                                                        row.get("problem")))));
            }
            return Map.of("schedules", schedules);
        }
    }

    @Command(name = "show", description = "Shows a schedule's settings and progress.")
    static final class ShowCommand extends NamedCommand {
        @Override
        Map<String, ?> ask() {
            return show(EventReports.of(find(tenant())));
        }
    }

    @Command(
            name = "delete",
            description = "Deletes a schedule. Events that it has already created still run.")
    static final class DeleteCommand extends NamedCommand {
        @Override
        Map<String, ?> ask() {
            EventSettings.require(
                    storeToChange().deleteSchedule(tenant(), group(), name()), notFound(tenant()));
            out.println("schedule " + title + " is deleted");
            return Map.of("name", name(), "deleted", true);
        }
    }
}
