package io.berth.ops.command;

import io.berth.aws.FunctionName;
import io.berth.catalog.ServerFunctions;
import io.berth.client.ExplainedCall;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.client.FunctionVersions;
import io.berth.control.AnyNode;
import io.berth.control.activity.Activity;
import io.berth.control.requests.HttpQuery;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.admin.Reports;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ConnectOptions;
import io.berth.ops.cli.FunctionOptions;
import io.berth.ops.cli.HelpCommand;
import io.berth.ops.cli.Names;
import io.berth.ops.cli.Subcommands;
import io.berth.ops.cli.WritingCommand;
import io.berth.ops.output.TextTable;
import io.berth.ops.routes.DanglingRoutes;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.RejectReason;
import io.berth.text.PlainText;
import io.berth.wire.NameText;
import io.berth.wire.Qualifier;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code berth functions …}. */
@Command(
        name = "functions",
        description =
                "Creates, changes, lists, describes and deletes functions, and manages their URLs, versions and aliases.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({
    FunctionsCommand.CreateCommand.class,
    FunctionsCommand.SetCommand.class,
    FunctionsCommand.UpdateCommand.class,
    FunctionsCommand.ListCommand.class,
    FunctionsCommand.DescribeCommand.class,
    FunctionsCommand.DeleteCommand.class,
    FunctionUrlCommand.class,
    FunctionRecursionCommand.class,
    VersionCommands.PublishCommand.class,
    VersionCommands.ListCommand.class,
    VersionCommands.AliasCommand.class,
    VersionCommands.RollbackCommand.class,
    HelpCommand.class
})
public final class FunctionsCommand {

    @Command(
            name = "create",
            description = {
                "Creates a function, or replaces the settings of an existing one: omitted options return to their defaults. To change only some settings, use 'berth functions set'.",
                "With --handler JAR#CLASS, the class runs inside the worker. The Lambda platform stores that jar in the cluster, and adds --code and --image, whose code runs in a separate process.",
                "Without any of these, an existing function keeps its code, and a new function is synthetic: it has no code, and occupies a sandbox for as many microseconds as its payload says.",
                "A change of code, kind, memory, timeout, start-up time or labels creates a new revision, whose sandboxes replace the old ones."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  berth functions create hello --code ./hello",
                "  berth functions create shop/cart --code cart.zip --memory 512 --timeout 10s --env STAGE=prod",
                "  berth functions create report --image registry.example.com/report:1",
                "  berth functions create greeter --handler greeter.jar#com.example.Greeter",
                "  berth functions create probe --synthetic"
            })
    static final class CreateCommand extends AdminCommand implements ChangesCluster {
        @Mixin private FunctionOptions function;

        @Mixin private FunctionCode code = Platform.INSTALLED.functionCode();

        @Mixin private FunctionSettingsOptions settings;

        @Option(
                names = "--synthetic",
                description = "Replace the code of an existing function with a synthetic function.")
        private boolean synthetic;

        private FunctionCode.Prepared change;

        @Override
        void check() {
            settings.check();
            Checks.check(
                    !synthetic || !code.source().equals(Optional.of("--image")),
                    "--synthetic cannot be combined with --image");
            Checks.check(
                    !synthetic || hasNoCode(),
                    "--synthetic cannot be combined with --code or --handler");
            function.resolve(connection);
            change =
                    code.prepare(
                            FunctionSettings.defaults(function.tenant(), function.name()),
                            settings,
                            null,
                            output);
        }

        private boolean hasNoCode() {
            return code.source().isEmpty() && settings.handler() == null;
        }

        @Override
        Map<String, ?> ask(final AdminSession cell) {
            function.warnOfNewMeaning(cell, output);
            final Map<String, Object> report =
                    new FunctionUpdate(cell, settings, output)
                            .create(change.store(cell), hasNoCode() && !synthetic);
            if (hasNoCode() && Set.of("HANDLER", "PROCESS").contains(report.get("kind"))) {
                output.tell(
                        "berth: the function keeps its code, handler and environment; --code or --synthetic replaces them");
            }
            return report;
        }

        @Override
        void release() {
            change.close();
        }
    }

    @Command(
            name = "set",
            description = {
                "Changes the given settings of a function and keeps all others.",
                "A change of code, kind, memory, timeout, start-up time or labels creates a new revision, whose sandboxes replace the old ones."
            })
    static class SetCommand extends AdminCommand implements ChangesCluster {
        @Mixin private FunctionOptions function;

        @Mixin private FunctionCode code = Platform.INSTALLED.functionCode();

        @Mixin private FunctionSettingsOptions settings;

        @Override
        void check() {
            Checks.check(settings.isGiven() || code.isGiven(), "nothing to set: give an option");
            settings.check();
        }

        @Override
        Map<String, ?> ask(final AdminSession cell) {
            function.resolve(cell);
            final Map<String, ?> report =
                    new FunctionUpdate(cell, settings, output)
                            .set(function.tenant(), function.name(), before -> store(cell, before));
            final FunctionName name = new FunctionName(function.tenant(), function.name());
            code.confirm(catalog(cell), name).ifPresent(output::warn);
            return report;
        }

        private FunctionSettings store(final AdminSession cell, final FunctionInfo before) {
            try (FunctionCode.Prepared change =
                    code.prepare(before.settings(), settings, () -> catalog(cell), output)) {
                return change.store(cell);
            }
        }
    }

    @Command(
            name = "update",
            description =
                    "Changes the given settings of a function; the same as 'berth functions set'.")
    static final class UpdateCommand extends SetCommand {}

    @Command(
            name = "list",
            description = "Lists all functions with their sandboxes and calls in flight.")
    static final class ListCommand extends AdminCommand {
        @Option(
                names = "--tenant",
                paramLabel = "TENANT",
                description = "List only the functions of this tenant.")
        private String tenant;

        @Override
        Map<String, ?> ask(final AdminSession cell) {
            final List<FunctionInfo> functions =
                    cell.listFunctions().stream()
                            .filter(one -> tenant == null || tenant.equals(one.settings().tenant()))
                            .toList();
            if (functions.isEmpty()) {
                out.println("no functions");
            } else {
                print(functions);

                functions.stream()
                        .map(function -> function.settings().tenant())
                        .distinct()
                        .forEach(name -> Names.warnOfTenant(output, name));
                functions.stream()
                        .map(function -> function.settings().name())
                        .forEach(
                                name ->
                                        Names.warn(
                                                output,
                                                "function",
                                                name,
                                                NameText.fault(
                                                        name.replaceFirst("(?<=.):[0-9]+$", ""))));
            }
            return Map.of("functions", functions.stream().map(Reports::of).toList());
        }

        private void print(final List<FunctionInfo> functions) {
            TextTable.of(functions)
                    .column("TENANT", function -> function.settings().tenant())
                    .column("FUNCTION", function -> function.settings().name())
                    .column("REVISION", FunctionInfo::version)
                    .column(
                            "KIND",
                            function ->
                                    Platform.INSTALLED.codeReports().kindOf(function.settings()))
                    .column("MEMORY MB", function -> function.settings().memoryMb())
                    .column(
                            "TIMEOUT",
                            function ->
                                    PlainText.duration(
                                            Duration.ofNanos(function.settings().timeoutNs())))
                    .column("IN FLIGHT", FunctionInfo::inFlight)
                    .column("QUEUED", FunctionInfo::queued)
                    .column("IDLE", FunctionInfo::idle)
                    .column("BUSY", FunctionInfo::busy)
                    .column("STARTING", FunctionInfo::starting)
                    .column("PROVISIONED", ListCommand::provisioned)
                    .column("LABELS", function -> orDash(function.settings().labels()))
                    .print(out);
        }

        private static String provisioned(final FunctionInfo function) {
            final int wanted = function.settings().provisionedConcurrency();
            return wanted == 0 ? "-" : function.provisionedAvailable() + " of " + wanted;
        }

        private static String orDash(final String text) {
            return text.isEmpty() ? "-" : text;
        }
    }

    @Command(
            name = "describe",
            description =
                    "Shows a function's code, limits, state, versions, aliases, URLs, application and routes.")
    static final class DescribeCommand extends AdminCommand {
        @Mixin private FunctionOptions function;

        @Option(
                names = "--show-env",
                description =
                        "Also show the values of environment variables, which may be secrets.")
        private boolean showsValues;

        @Override
        Map<String, ?> ask(final AdminSession cell) {
            function.resolve(cell);
            final FunctionInfo found = cell.describeFunction(function.tenant(), function.name());
            final Map<String, Object> report = Reports.of(found);
            Platform.INSTALLED
                    .codeReports()
                    .addCode(cell, found.settings(), showsValues, report, output);
            final RejectReason cause = waitCause(cell, found);
            if (cause != RejectReason.NONE) {
                report.put("queuedFor", cause.name());
            }
            FunctionText.print(report, out);
            if (Reports.meaning(cause) != null) {
                out.println(Reports.meaning(cause));
            }

            if (found.bookings() != null && found.bookings().held() > 0) {
                out.println(Reports.AS_LAST_TOLD);
            }
            try {
                if (ServerFunctions.hasServers(found.settings())) {
                    out.printf("%nServers%n");
                    report.put(
                            "servers",
                            new ServerList(cell, function.tenant(), function.name())
                                    .show(out, "  "));
                }
                printVersionsAndUrls(cell);
                FunctionUses.add(cell, function.tenant(), function.name(), report, output);
            } catch (final Failure ex) {
                output.tell("berth: " + ex.getMessage());
            }
            DemandText.add(connection.anyNode(), function.tenant(), function.name(), report, out);
            addActivity(report);
            return report;
        }

        private void addActivity(final Map<String, Object> report) {
            try {
                final AnyNode nodes = connection.anyNode();
                final String name = function.name().replaceFirst(":[^:]*$", "");
                final Activity activity = new HttpQuery(function.tenant(), name).askForCalls(nodes);
                report.put("lastHour", ActivityText.print(activity, out));
                ActivityText.throttles(nodes, function.tenant(), name)
                        .ifPresent(
                                count -> {
                                    report.put("throttles", count);
                                    out.println(
                                            "  throttles of all versions under the current leader: "
                                                    + count);
                                });
                report.put(
                        "httpLastHour",
                        ActivityText.printRequests(
                                new HttpQuery(function.tenant(), name).ask(nodes), out));
            } catch (final IOException unavailable) {
                out.printf(
                        "%nLast hour%n  not available: %s%n",
                        PlainText.printable(Errors.reason(unavailable)));
            }
        }

        private void printVersionsAndUrls(final AdminSession cell) {
            if (cell.ownerOf(function.tenant(), function.name()) != null) {
                return;
            }
            final FunctionVersions read = cell.versions(function.tenant(), function.name());
            out.printf("%nVersions and aliases%n");
            FunctionText.row(
                    "versions",
                    read.versions().stream().map(Qualifier::name).collect(Collectors.joining(", ")),
                    out);
            read.aliases()
                    .forEach(
                            alias ->
                                    FunctionText.row(
                                            "alias " + alias.name(),
                                            "version " + VersionText.of(alias.route()),
                                            out));
            final Map<String, String> urls =
                    new FunctionUrls(
                                    connection,
                                    catalog(cell),
                                    new FunctionName(read.tenant(), read.name()),
                                    null)
                            .describe();
            out.printf("%nFunction URLs%n");
            urls.forEach((name, url) -> FunctionText.row(name, url, out));
            if (urls.isEmpty()) {
                out.println("  none; 'berth functions url' creates one");
            }
        }

        /** Returns why calls are queued. */
        private static RejectReason waitCause(final AdminSession cell, final FunctionInfo found) {
            final List<ExplainedCall> calls =
                    found.queued() == 0
                            ? null
                            : cell.explain(found.settings().tenant(), found.settings().name());
            return Stream.ofNullable(calls)
                    .flatMap(List::stream)
                    .filter(call -> call.state() == InvocationState.QUEUED)
                    .map(call -> call.obstacle().cause())
                    .findFirst()
                    .orElse(RejectReason.NONE);
        }
    }

    @Command(
            name = "delete",
            description =
                    "Deletes a function with its versions, or only NAME:VERSION or NAME:ALIAS. Idle sandboxes stop, queued calls are rejected, and running calls finish.")
    static final class DeleteCommand extends WritingCommand {
        @Mixin private FunctionOptions function;

        @Option(
                names = "--force",
                description =
                        "Delete it even while the event store is down, which leaves its event configuration to a successor with this name.")
        private boolean force;

        @Mixin private ConnectOptions connection;

        @Override
        public void run() {
            function.title(); // Rejects an invalid name before connecting.
            nameCell(connection.name());
            try (AdminSession cell = connection.connect()) {
                function.resolve(cell);
                final FunctionName name = cell.nameOf(function.tenant(), function.name());
                if (force) {
                    cell.catalog(output::warn).deleteRegardless(name);
                } else {
                    cell.catalog(output::warn).delete(name);
                }
                out.println("function " + function.title() + " is deleted");
                DanglingRoutes.warn(cell.sites(), function.tenant(), function.name(), output);
            }
        }
    }
}
