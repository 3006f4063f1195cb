package io.berth.ops.command;

import io.berth.client.AdminException;
import io.berth.client.AdminReply;
import io.berth.client.AdminVersions;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.client.FunctionVersions;
import io.berth.client.TenantInfo;
import io.berth.errors.Failure;
import io.berth.ops.cell.AdminSession;
import io.berth.ops.output.TextTable;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.wire.CodeContent;
import io.berth.wire.Qualifier;
import io.berth.wire.Route;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth functions publish}, {@code versions}, {@code alias} and {@code rollback}. */
final class VersionCommands {
    private static final int MAX_PROVISIONED = 1_000_000;

    private VersionCommands() {}

    @Command(
            name = "publish",
            description = {
                "Publishes a function's current code and settings as an immutable version, which is invoked as NAME:NUMBER.",
                "If nothing has changed since the newest version, no new version is created."
            })
    static final class PublishCommand extends CellCommand implements ChangesCell {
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
            if (alias != null) {
                checkRoomForAlias(cell, before, alias);
            }
            final int version =
                    cell.changeVersions("publish " + title(before), it -> it.publish(before));
            if (alias != null) {
                pointAt(cell, version, version == before.nextVersion());
            }
            out.println(
                    title(before)
                            + (version == before.nextVersion()
                                    ? " is published as "
                                    : " has not changed since ")
                            + before.nameOf(version));
            if (cell.describeFunction(before.tenant(), before.name()).settings().kind()
                    == SandboxKind.HANDLER) {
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

        /** Points the alias at the version. If the cluster rejects that, deletes a new version. */
        private void pointAt(final AdminSession cell, final int version, final boolean isNew) {
            final FunctionVersions read = read(cell, function);
            final Runnable step = () -> point(cell, read, alias, Route.to(version));
            if (isNew) {
                finishOrUndo(
                        cell,
                        step,
                        read.nameOf(version) + " was published",
                        it -> it.delete(read, find(read, Qualifier.nameOf(version))));
            } else {
                step.run();
            }
        }
    }

    @Command(
            name = "versions",
            description = "Lists the published versions and the aliases of a function.")
    static final class ListCommand extends CellCommand {
        @Mixin private FunctionOptions function;

        @Override
        Map<String, ?> ask(final AdminSession cell) {
            function.resolve(cell);
            final FunctionVersions read = read(cell, function);
            TextTable.of(Stream.concat(read.versions().stream(), read.aliases().stream()).toList())
                    .column("NAME", one -> read.name() + ':' + one.name())
                    .column("CALLS GO TO", one -> one.isAlias() ? VersionText.of(one.route()) : "-")
                    .column("PROVISIONED", Qualifier::provisioned)
                    .column("SINCE", one -> Objects.toString(VersionText.since(one), "-"))
                    .print(out);
            return VersionText.report(read);
        }
    }

    @Command(
            name = "alias",
            description = {
                "Creates, changes or shows an alias. Calls to NAME:ALIAS go to one version, or are split between two by weight.",
                "Running clients follow the change immediately."
            })
    static final class AliasCommand extends CellCommand implements ChangesCell {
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
            Checks.range("--provisioned", provisioned, 0, MAX_PROVISIONED);
            route = versions == null ? null : VersionText.route(versions);
        }

        @Override
        Map<String, ?> ask(final AdminSession cell) {
            function.resolve(cell);
            if (route != null && provisioned != null) {
                changeBoth(cell, read(cell, function));
            } else if (route != null) {
                point(cell, read(cell, function), alias, route);
            } else if (provisioned != null) {
                provision(cell, read(cell, function));
            }
            final FunctionVersions after = read(cell, function);
            out.println(VersionText.line(after, find(after, alias).name()));
            return VersionText.report(after);
        }

        private void changeBoth(final AdminSession cell, final FunctionVersions before) {
            checkBothSteps(cell, before);
            final Qualifier former = before.find(alias);
            if (provisioned > 0) {
                point(cell, before, alias, route);
                final FunctionVersions read = read(cell, function);
                finishOrUndo(
                        cell,
                        () -> provision(cell, read),
                        "the alias was set",
                        it ->
                                former == null
                                        ? it.delete(read, find(read, alias))
                                        : it.setAlias(read, alias, former.route()));
            } else if (former == null || former.provisioned() == 0) {
                point(cell, before, alias, route);
            } else {
                // Deprovision first: an alias with provisioned sandboxes cannot point at $LATEST.
                provision(cell, before);
                final FunctionVersions read = read(cell, function);
                finishOrUndo(
                        cell,
                        () -> point(cell, read, alias, route),
                        "its provisioned sandboxes were removed",
                        it -> it.provision(read, find(read, alias), former.provisioned()));
            }
        }

        /** Validates both the route and the provisioning before either change is made. */
        private void checkBothSteps(final AdminSession cell, final FunctionVersions read) {
            checkRoute(read, route);
            checkProvisioned(route, provisioned);
            final int more =
                    provisioned - (read.find(alias) == null ? 0 : read.find(alias).provisioned());
            final long all =
                    more + read.qualifiers().stream().mapToLong(Qualifier::provisioned).sum();
            if (more > 0 && all > Math.min(MAX_PROVISIONED, concurrencyLimit(cell, read))) {
                throw new Failure(
                        "cannot provision "
                                + alias
                                + ", which goes to "
                                + VersionText.of(route)
                                + ": "
                                + AdminSession.PROVISIONED_TOO_HIGH);
            }
        }

        private static long concurrencyLimit(final AdminSession cell, final FunctionVersions read) {
            final long reserved =
                    cell.describeFunction(read.tenant(), read.name())
                            .settings()
                            .reservedConcurrency();
            return reserved != FunctionSettings.NONE_RESERVED
                    ? reserved
                    : cell.listTenants().stream()
                            .filter(tenant -> tenant.name().equals(read.tenant()))
                            .mapToLong(TenantInfo::concurrencyLimit)
                            .findFirst()
                            .orElse(Long.MAX_VALUE);
        }

        private void provision(final AdminSession cell, final FunctionVersions read) {
            final Qualifier found = find(read, alias);
            checkProvisioned(found.route(), provisioned);
            cell.changeVersions(
                    "provision " + alias + ", which goes to " + VersionText.of(found.route()),
                    it -> it.provision(read, found, provisioned));
        }
    }

    @Command(
            name = "rollback",
            description = {
                "Rolls a function back to its previous revision. That restores its code, memory, timeout, calls per sandbox,"
                        + " expected start-up and labels, and keeps its other limits.",
                "Rolls an alias back to the last version that received all its calls."
            })
    static final class RollbackCommand extends CellCommand implements ChangesCell {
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
                cell.handovers().beforeRollback(read, what);
                cell.changeVersions("roll back " + what.name(), it -> it.rollBack(read, what));
            } else {
                point(cell, read, what.name(), Route.to(to));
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
            cell.handovers()
                    .ofFunction(
                            read.tenant(),
                            read.name(),
                            () ->
                                    cell.changeVersions(
                                            "roll back " + title(read),
                                            it -> it.rollBack(read, target)));
            out.println(
                    title(read)
                            + " is rolled back to "
                            + (to == null ? "its previous revision" : "version " + to));
            FunctionText.changes(
                            before,
                            cell.describeFunction(read.tenant(), read.name()),
                            FunctionsCommand.manifests(connection))
                    .forEach(out::println);
        }

        /** Throws if the jar was overwritten, because workers would refuse to load it. */
        private static void checkJar(final String code) {
            final String content = CodeContent.in(code);
            final String jar = code.substring(0, Math.max(0, code.lastIndexOf('#')));
            try {
                if (!content.isEmpty() && !content.equals(CodeContent.of(Path.of(jar)))) {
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

    /**
     * Runs a command's second step, and undoes the first if the second is rejected. If the second
     * times out or the function was changed concurrently, the first stays and the error says so.
     *
     * @param undo must be conditional on the revision that was read after the first step.
     */
    private static void finishOrUndo(
            final AdminSession cell,
            final Runnable second,
            final String firstDone,
            final Function<AdminVersions, AdminReply> undo) {
        try {
            second.run();
        } catch (final Failure ex) {
            if (ex.getCause() instanceof AdminException || !isUndone(cell, undo)) {
                throw new Failure(ex.getMessage() + "; however, " + firstDone, ex);
            }
            throw ex;
        }
    }

    private static boolean isUndone(
            final AdminSession cell, final Function<AdminVersions, AdminReply> undo) {
        try {
            cell.changeVersions("undo the first step", undo);
            return true;
        } catch (final Failure ex) {
            return false;
        }
    }

    private static void point(
            final AdminSession cell,
            final FunctionVersions read,
            final String alias,
            final Route route) {
        checkRoute(read, route);
        checkRoomForAlias(cell, read, alias);
        if (read.find(alias) != null) {
            checkProvisioned(route, read.find(alias).provisioned());
        }
        cell.handovers().beforeAlias(read, alias, route);
        cell.changeVersions("set alias " + alias, it -> it.setAlias(read, alias, route));
    }

    private static void checkRoute(final FunctionVersions read, final Route route) {
        find(read, Qualifier.nameOf(route.version()));
        find(read, Qualifier.nameOf(route.secondVersion()));
    }

    private static void checkRoomForAlias(
            final AdminSession cell, final FunctionVersions read, final String alias) {
        if (read.find(alias) != null) {
            return;
        }
        if (cell.findFunction(read.tenant(), read.name() + ':' + alias) != null) {
            throw new Failure(
                    title(read) + ':' + alias + " is a function: give the alias another name");
        }
        if (read.aliases().size() >= Qualifier.MAX_ALIASES) {
            throw new Failure("cannot set alias " + alias + ": " + AdminSession.TOO_MANY_VERSIONS);
        }
    }

    private static void checkProvisioned(final Route route, final int sandboxes) {
        Checks.check(
                route.version() != 0 || sandboxes == 0,
                "an alias with provisioned concurrency must point at published versions: name one, or give --provisioned 0");
    }

    private static FunctionVersions read(final AdminSession cell, final FunctionOptions function) {
        return cell.versions(function.tenant(), function.name());
    }

    static Qualifier find(final FunctionVersions read, final String qualifier) {
        final Qualifier found = read.find(qualifier);
        if (found == null) {
            throw new Failure(
                    "%s has no %s %s: see 'berth functions versions'"
                            .formatted(
                                    title(read),
                                    Qualifier.isAlias(qualifier) ? "alias" : "published version",
                                    qualifier));
        }
        return found;
    }

    private static String title(final FunctionVersions read) {
        return read.tenant() + '/' + read.name();
    }
}
