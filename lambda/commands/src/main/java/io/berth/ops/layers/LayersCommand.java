package io.berth.ops.layers;

import io.berth.catalog.Catalog;
import io.berth.code.BadCode;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.functions.LambdaCatalog;
import io.berth.functions.LayerVersion;
import io.berth.functions.LayerVersion.Details;
import io.berth.manifest.Layer;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.ConnectOptions;
import io.berth.ops.cli.HelpCommand;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.cli.Subcommands;
import io.berth.ops.output.ReportText;
import io.berth.ops.output.TextTable;
import io.berth.text.PlainText;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth layers …}. */
@Command(
        name = "layers",
        description =
                "Publishes, lists, describes and deletes layers: files that functions share and find in /opt.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({
    LayersCommand.PublishCommand.class,
    LayersCommand.ListCommand.class,
    LayersCommand.DescribeCommand.class,
    LayersCommand.DeleteCommand.class,
    BuildDefaultCommand.class,
    HelpCommand.class
})
public final class LayersCommand {
    /** A command that reads or changes the layers of a cluster. */
    abstract static class CatalogCommand extends ReportingCommand {
        @Mixin ConnectOptions connection;

        @Override
        protected boolean jsonReplacesText() {
            return true;
        }

        <T> T use(final LambdaCatalog.LayerUse<T> use) {
            try (AdminSession cell = connection.connect()) {
                return LambdaCatalog.of(cell.catalog(output::warn)).layers(use);
            }
        }

        /** Prints a report, whose texts come from other users, and writes it as JSON. */
        void show(final Map<String, Object> report) {
            final Map<String, Object> printable = new LinkedHashMap<>(report);
            printable.replaceAll((key, value) -> textOf(value));
            ReportText.print(printable, out);
            writeJson(report);
        }
    }

    @Command(
            name = "publish",
            description = {
                "Publishes a directory or zip as the next version of a layer.",
                "Functions find its files in /opt. Libraries belong in python/, nodejs/node_modules/, java/lib/, ruby/ or lib/, and programs in bin/ or extensions/."
            })
    static final class PublishCommand extends CatalogCommand {
        @Parameters(
                index = "0",
                paramLabel = "NAME",
                description = "The layer, as NAME or TENANT/NAME.")
        private String name;

        @Option(
                names = "--code",
                required = true,
                paramLabel = "PATH",
                description = "The files: a directory or zip, at most 250 MB unpacked.")
        private Path code;

        @Option(names = "--tenant", paramLabel = "TENANT", description = LayerArgument.TENANT_HELP)
        private String tenant;

        @Option(
                names = "--description",
                paramLabel = "TEXT",
                description = "A description of the version.")
        private String description = "";

        @Option(
                names = "--license",
                paramLabel = "TEXT",
                description = "The name or URL of its licence.")
        private String license;

        @Option(
                names = "--runtime",
                split = ",",
                paramLabel = "NAME",
                description =
                        "A runtime that it is meant for, such as python3.12; repeatable. It is shown in listings, but not enforced.")
        private List<String> runtimes;

        @Option(
                names = "--architecture",
                split = ",",
                paramLabel = "NAME",
                description =
                        "x86_64 or arm64; repeatable. It is shown in listings, but not enforced.")
        private List<String> architectures;

        @Override
        protected void execute() {
            final LayerArgument wanted = LayerArgument.parse(name, tenant);
            if (wanted.layer().version() != null) {
                throw new UserError(
                        "the cluster numbers the versions: name the layer without ':"
                                + wanted.layer().version()
                                + "'");
            }
            final Details details = details();
            try (LayerFiles files = new LayerFiles(code, output::warn)) {
                LayerFiles.warning(files.archive())
                        .ifPresent(line -> output.tell("warning: " + line));
                nameCell(connection.name());
                final LayerVersion published =
                        use(
                                layers ->
                                        layers.publish(
                                                wanted.tenant(),
                                                wanted.layer().name(),
                                                files.archive(),
                                                details));
                out.printf(
                        "layer %s/%s is published; use it with --layer %<s%n",
                        wanted.tenant(), published.layer().title());
                writeJson(reportOf(wanted.tenant(), published));
            }
        }

        private Details details() {
            try {
                return new Details(description, license, tidy(runtimes), tidy(architectures));
            } catch (final BadCode ex) {
                throw new UserError(ex.getMessage(), ex);
            }
        }

        private static List<String> tidy(final List<String> names) {
            return names == null
                    ? null
                    : names.stream()
                            .map(one -> one.strip().toLowerCase(Locale.ROOT))
                            .distinct()
                            .toList();
        }
    }

    @Command(name = "list", description = "Lists the versions of all layers, or of one layer.")
    static final class ListCommand extends CatalogCommand {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "NAME",
                description = "List only this layer, as NAME or TENANT/NAME.")
        private String name;

        @Option(
                names = "--tenant",
                paramLabel = "TENANT",
                description = "List only the layers of this tenant.")
        private String tenant;

        @Override
        protected void execute() {
            final LayerArgument only = name == null ? null : LayerArgument.parse(name, tenant);
            final List<Map<String, Object>> reports = new ArrayList<>();
            try (AdminSession cell = connection.connect()) {
                final Catalog catalog = cell.catalog(output::warn);
                for (final String owner : cell.tenantsOr(only == null ? tenant : only.tenant())) {
                    LambdaCatalog.of(catalog).layers(layers -> layers.list(owner)).stream()
                            .filter(one -> only == null || only.layer().matches(one.layer()))
                            .forEach(one -> reports.add(reportOf(owner, one)));
                }
            }
            print(reports);
            writeJson(Map.of("layers", reports));
        }

        private void print(final List<Map<String, Object>> reports) {
            if (reports.isEmpty()) {
                out.println("no layers");
                return;
            }
            TextTable.of(reports)
                    .column("TENANT", one -> one.get("tenant"))
                    .column("LAYER", one -> one.get("name"))
                    .column("VERSION", one -> one.get("version"))
                    .column("ZIP BYTES", one -> one.get("archiveBytes"))
                    .column("CREATED", one -> one.get("created"))
                    .column("RUNTIMES", one -> textOf(one.get("runtimes")))
                    .column("DESCRIPTION", one -> textOf(one.get("description")))
                    .print(out);
        }
    }

    @Command(name = "describe", description = "Shows a version of a layer, by default the newest.")
    static final class DescribeCommand extends CatalogCommand {
        @Parameters(
                index = "0",
                paramLabel = "NAME",
                description = "The layer, as [TENANT/]NAME[:VERSION] or an ARN.")
        private String name;

        @Option(names = "--tenant", paramLabel = "TENANT", description = LayerArgument.TENANT_HELP)
        private String tenant;

        @Override
        protected void execute() {
            final LayerArgument wanted = LayerArgument.parse(name, tenant);
            final LayerVersion found =
                    use(layers -> layers.find(wanted.tenant(), wanted.layer()))
                            .orElseThrow(() -> unknown(wanted));
            show(reportOf(wanted.tenant(), found));
        }
    }

    @Command(
            name = "delete",
            description =
                    "Deletes a version of a layer. Functions that use it keep running with it.")
    static final class DeleteCommand extends CatalogCommand {
        @Parameters(
                index = "0",
                paramLabel = "NAME:VERSION",
                description = "The version, as [TENANT/]NAME:VERSION or an ARN.")
        private String name;

        @Option(names = "--tenant", paramLabel = "TENANT", description = LayerArgument.TENANT_HELP)
        private String tenant;

        @Override
        protected void execute() {
            final LayerArgument wanted = LayerArgument.parse(name, tenant);
            final String layer = wanted.layer().name();
            final Long version = wanted.layer().version();
            if (version == null) {
                throw new UserError(
                        "name the version to delete, as in %s:1; 'berth layers list' shows them"
                                .formatted(wanted.title()));
            }
            nameCell(connection.name());
            if (!use(layers -> layers.delete(wanted.tenant(), layer, version))) {
                throw unknown(wanted);
            }
            out.println("layer " + wanted.title() + " is deleted");
            writeJson(Map.of("tenant", wanted.tenant(), "name", layer, "version", version));
        }
    }

    private static Failure unknown(final LayerArgument wanted) {
        return new Failure("no layer " + wanted.title() + ": see 'berth layers list'");
    }

    private static Map<String, Object> reportOf(final String tenant, final LayerVersion version) {
        final Layer layer = version.layer();
        final Details details = version.details();
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("tenant", tenant);
        report.put("name", layer.name());
        report.put("version", layer.version());
        report.put("created", version.created().truncatedTo(ChronoUnit.SECONDS).toString());
        report.put("description", details.description());
        report.put("license", Objects.toString(details.license(), ""));
        report.put("runtimes", Objects.requireNonNullElse(details.runtimes(), List.of()));
        report.put("architectures", Objects.requireNonNullElse(details.architectures(), List.of()));
        report.put("archive", layer.archive());
        report.put("archiveBytes", layer.archiveBytes());
        report.put("unpackedBytes", layer.unpackedBytes());
        return report;
    }

    private static String textOf(final Object value) {
        final String text =
                value instanceof List<?> list
                        ? String.join(",", list.stream().map(Object::toString).toList())
                        : value.toString();
        return text.isEmpty() ? "-" : PlainText.printable(text);
    }
}
