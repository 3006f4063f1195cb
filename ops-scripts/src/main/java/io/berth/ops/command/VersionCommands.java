package io.berth.ops.command;

import static io.berth.catalog.AliasEditor.find;

import io.berth.aws.FunctionName;
import io.berth.catalog.AliasEditor;
import io.berth.catalog.Catalog;
import io.berth.catalog.Change;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.client.FunctionVersions;
import io.berth.errors.Failure;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.FunctionOptions;
import io.berth.ops.output.TextTable;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.text.PlainText;
import io.berth.wire.CodeContent;
import io.berth.wire.Qualifier;
import io.berth.wire.Route;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth functions publish}, {@code versions}, {@code alias} and {@code rollback}. */
final class VersionCommands {

    private VersionCommands() {}

    @Command(
            name = "publish",
            description = {
                "Publishes a function's current code and settings as an immutable version, which is invoked as NAME:NUMBER.",
                "If nothing has changed since the newest version, no new version is created."
            })
    static final class PublishCommand extends AdminCommand implements ChangesCluster {
        @Mixin private FunctionOptions function;

        @Option(
                names = "--alias",
                paramLabel = "ALIAS",
                description = "Also point this alias at the version.")
        private String alias;

        @Override
        void check() {
            if (alias != null) {
                VersionText.checkAlias(alias);
            }
        }

        @Override
        Map<String, ?> ask(final AdminSession cell) {
            function.resolve(cell);
            final FunctionVersions before = read(cell, function);
            final int version =
                    alias == null
                            ? catalog(cell).apply(before, Change.PUBLISH)
                            : aliases(catalog(cell), before).publishAs(before, alias);
            out.println(
                    title(before)
                            + (version == before.nextVersion()
                                    ? " is published as "
                                    : " has not changed since ")
                            + before.nameOf(version));
            final FunctionSettings settings =
                    cell.describeFunction(before.tenant(), before.name()).settings();
            if (settings.kind() == SandboxKind.HANDLER
                    && CodeContent.manifestIn(settings.code()).isEmpty()) {
                out.println(
                        "workers load this version's jar from its path: leave that file as it is, or deploy with --isolated");
            }
            if (alias != null) {
                out.println(VersionText.line(read(cell, function), alias));
            }
            final Map<String, Object> report = VersionText.report(read(cell, function));
            report.put("published", version);
            return report;
        }
    }

    @Command(
            name = "versions",
            description = "Lists the published versions and the aliases of a function.")
    static final class ListCommand extends AdminCommand {
        @Mixin private FunctionOptions function;

        @Override
        Map<String, ?> ask(final AdminSession cell) {
            function.resolve(cell);
            final FunctionVersions read = read(cell, function);
            final TextTable<Qualifier> table =
                    TextTable.of(
                                    Stream.concat(read.versions().stream(), read.aliases().stream())
                                            .toList())
                            .column("NAME", one -> read.name() + ':' + one.name())
                            .column(
                                    "CALLS GO TO",
                                    one -> one.isAlias() ? VersionText.of(one.route()) : "-")
                            .column("PROVISIONED", Qualifier::provisioned)
                            .column("SINCE", one -> Objects.toString(VersionText.since(one), "-"));
            final Map<String, Object> report = VersionText.report(read);
            final Map<String, String> images =
                    Platform.INSTALLED.codeReports().imagesOf(cell, read, output);
            if (images != null) {
                table.column(
                        "IMAGE", one -> PlainText.printable(images.getOrDefault(one.name(), "-")));
                report.put("images", images);
            }
            table.print(out);
            return report;
        }
    }

    @Command(
            name = "alias",
            description = {
                "Creates, changes or shows an alias. Calls to NAME:ALIAS go to one version, or are split between two by weight.",
                "Running clients follow the change immediately."
            })
    static final class AliasCommand extends AdminCommand implements ChangesCluster {
        @Mixin private FunctionOptions function;

        @Parameters(
                index = "1",
                paramLabel = "ALIAS",
                description =
                        "Name of the alias: letters, digits, '-' and '_', but not only digits.")
        private String alias;

        @Parameters(
                index = "2..*",
                paramLabel = "VERSION[=PERCENT]",
                description =
                        "A published version or 'latest', or two versions with a weight for one of them: 1 2=10%%.")
        private List<String> versions;

        @Option(
                names = "--provisioned",
                paramLabel = "N",
                description =
                        "Provisioned concurrency: sandboxes kept warm, divided between the alias's versions by weight.")
        private Integer provisioned;

        private Route route;

        @Override
        void check() {
            VersionText.checkAlias(alias);
            Checks.range("--provisioned", provisioned, 0, AliasEditor.MAX_PROVISIONED);
            route = versions == null ? null : VersionText.route(versions);
        }

        @Override
        Map<String, ?> ask(final AdminSession cell) {
            function.resolve(cell);
            if (route != null || provisioned != null) {
                aliases(catalog(cell), read(cell, function)).set(alias, route, provisioned);
            }
            final FunctionVersions after = read(cell, function);
            out.println(VersionText.line(after, find(after, alias).name()));
            return VersionText.report(after);
        }
    }

    @Command(
            name = "rollback",
            description = {
                "Rolls a function back to its previous revision. That restores its code, memory, timeout, calls per sandbox,"
                        + " expected start-up and labels, and keeps its other limits.",
                "Rolls an alias back to the last version that received all its calls."
            })
    static final class RollbackCommand extends AdminCommand implements ChangesCluster {
        @Mixin private FunctionOptions function;

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "ALIAS",
                description =
                        "Roll back this alias instead of the function; the same as NAME:ALIAS.")
        private String alias;

        @Option(
                names = "--to",
                paramLabel = "VERSION",
                description = "Roll back to this published version.")
        private Integer to;

        @Override
        void check() {
            Checks.range("--to", to, 1, Integer.MAX_VALUE);
            if (alias != null) {
                VersionText.checkAlias(alias);
            }
        }

        @Override
        Map<String, ?> ask(final AdminSession cell) {
            function.resolve(cell);
            final FunctionVersions owner =
                    alias == null ? cell.ownerOf(function.tenant(), function.name()) : null;
            final FunctionVersions read = owner == null ? read(cell, function) : owner;
            final Qualifier what =
                    owner == null
                            ? find(read, alias == null ? Qualifier.LATEST : alias)
                            : owner.findQualified(function.name());
            Checks.check(
                    what.isAlias() || what.route().version() == 0,
                    "a published version cannot be changed: to roll back to it, use '"
                            + read.name()
                            + " --to "
                            + what.name()
                            + "'");
            if (to == null && !what.hasFormer()) {
                throw new Failure(
                        title(read)
                                + (what.isAlias() ? ':' + what.name() : "")
                                + " has nothing to go back to: name a version with --to");
            }
            if (!what.isAlias()) {
                redeploy(cell, read, to == null ? what : find(read, to.toString()));
            } else if (to == null) {
                catalog(cell).apply(read, new Change.RollBack(what));
            } else {
                aliases(catalog(cell), read).set(what.name(), Route.to(to), null);
            }
            final FunctionVersions after = cell.versions(read.tenant(), read.name());
            if (what.isAlias()) {
                out.println(VersionText.line(after, what.name()));
            }
            return VersionText.report(after);
        }

        private void redeploy(
                final AdminSession cell, final FunctionVersions read, final Qualifier target) {
            checkJar(
                    to == null
                            ? read.formerCode()
                            : cell.describeFunction(read.tenant(), read.nameOf(to))
                                    .settings()
                                    .code());
            final FunctionInfo before = cell.describeFunction(read.tenant(), read.name());
            catalog(cell).apply(read, new Change.RollBack(target));
            out.println(
                    title(read)
                            + " is rolled back to "
                            + (to == null ? "its previous revision" : "version " + to));
            FunctionText.changes(
                            before,
                            cell.describeFunction(read.tenant(), read.name()),
                            catalog(cell))
                    .forEach(out::println);
        }

        /** Throws if the jar was overwritten, because workers would refuse to load it. */
        private static void checkJar(final String code) {
            final String content = CodeContent.in(code);
            final String jar = code.substring(0, Math.max(0, code.lastIndexOf('#')));
            try {
                if (!content.isEmpty()
                        && CodeContent.manifestIn(code).isEmpty()
                        && !content.equals(CodeContent.of(Path.of(jar)))) {
                    throw new Failure(
                            "cannot roll back: "
                                    + jar
                                    + " was overwritten; restore the previous jar first");
                }
            } catch (final IOException | InvalidPathException ignored) {
                // The jar may exist only on the workers.
            }
        }
    }

    private static FunctionVersions read(final AdminSession cell, final FunctionOptions function) {
        return cell.versions(function.tenant(), function.name());
    }

    private static String title(final FunctionVersions read) {
        return read.tenant() + '/' + read.name();
    }

    private static AliasEditor aliases(final Catalog catalog, final FunctionVersions read) {
        return new AliasEditor(catalog, new FunctionName(read.tenant(), read.name()));
    }
}
