package io.berth.ops.runtimes;

import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.manifest.FunctionRuntime;
import io.berth.ops.cli.HelpCommand;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.cli.Subcommands;
import io.berth.ops.cli.WritingCommand;
import io.berth.ops.output.TextTable;
import io.berth.worker.runtime.InstalledRuntimes;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth runtimes …}. */
@Command(
        name = "runtimes",
        description =
                "Installs, lists and removes versions of Python, Node and Java for this host's workers.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({
    RuntimesCommand.InstallCommand.class,
    RuntimesCommand.ListCommand.class,
    RuntimesCommand.RemoveCommand.class,
    HelpCommand.class
})
public final class RuntimesCommand {
    /** The option that names the root of the installations. */
    static final class Place {
        @Option(
                names = "--runtimes-dir",
                paramLabel = "DIR",
                description =
                        "The directory of berth.worker.installed.runtimes (default: /usr/local/share/berth/runtimes for root, otherwise ~/.local/share/berth/runtimes).")
        private Path given;

        Path toChange() {
            final boolean isRoot = System.getProperty("user.name").equals("root");
            return given != null
                    ? given
                    : isRoot ? InstalledRuntimes.SYSTEM : InstalledRuntimes.ofUser();
        }

        InstalledRuntimes toRead() {
            return given == null
                    ? InstalledRuntimes.usual()
                    : new InstalledRuntimes(List.of(given.toAbsolutePath()));
        }
    }

    /** A command that changes the installations. */
    abstract static class ChangeCommand extends WritingCommand {
        @Mixin Place place;

        @Parameters(
                paramLabel = "RUNTIME",
                arity = "1..*",
                description =
                        "A version as Lambda names it, such as python3.13, nodejs22.x or java21.")
        private List<String> names;

        @Override
        public final void run() {
            final List<Recipe> recipes =
                    names.stream()
                            .map(name -> Recipe.parse(name, output::tell))
                            .distinct()
                            .toList();
            check(recipes);
            try (RuntimeStore store = new RuntimeStore(place.toChange(), output::tell)) {
                try {
                    change(store, recipes);
                } finally {
                    store.sweep()
                            .forEach(
                                    home ->
                                            output.tell(
                                                    "sandboxes still use "
                                                            + home
                                                            + ", so a later install or remove deletes it"));
                }
            } catch (final IOException failed) {
                throw new Failure(
                        "cannot change %s: %s%s"
                                .formatted(
                                        place.toChange(),
                                        Errors.reason(failed),
                                        failed instanceof AccessDeniedException
                                                ? "; use sudo"
                                                : ""));
            }
        }

        /** Refuses wrong arguments before anything is written. */
        void check(final List<Recipe> recipes) {}

        abstract void change(RuntimeStore store, List<Recipe> recipes) throws IOException;
    }

    @Command(
            name = "install",
            description = {
                "Installs a version of Python, Node or Java from conda-forge, with the AWS SDK if Lambda includes it.",
                "Run it on each worker's host. It needs micromamba, mamba or conda. Running workers use the version without a restart. Installing it again updates it."
            })
    static final class InstallCommand extends ChangeCommand {
        @Option(
                names = "--package",
                paramLabel = "NAME",
                description =
                        "Also install this package or version: from npm for Node, otherwise from conda-forge; repeatable. Needs one RUNTIME.")
        private List<String> packages = List.of();

        @Option(
                names = "--conda",
                paramLabel = "PROGRAM",
                description =
                        "The path of micromamba, mamba or conda (default: the first of these on PATH).")
        private Path program;

        private Conda conda;

        @Override
        void check(final List<Recipe> recipes) {
            if (!packages.isEmpty() && recipes.size() > 1) {
                throw new UserError("--package needs one RUNTIME");
            }
            if (packages.stream().anyMatch(name -> name.isBlank() || name.startsWith("-"))) {
                throw new UserError("--package needs the name of a package");
            }
            conda = program == null ? Conda.find(System.getenv()) : Conda.named(program);
        }

        @Override
        void change(final RuntimeStore store, final List<Recipe> recipes) {
            final List<String> failures = new ArrayList<>();
            for (final Recipe recipe : recipes) {
                try {
                    out.println(
                            recipe.name()
                                    + ": "
                                    + store.install(
                                            recipe.name(),
                                            home ->
                                                    recipe.install(
                                                            conda, home, packages, output::tell)));
                } catch (final IOException failed) {
                    failures.add(recipe.name() + ": " + Errors.reason(failed));
                }
            }
            if (!failures.isEmpty()) {
                throw new Failure("cannot install " + String.join("; nor ", failures));
            }
        }
    }

    @Command(
            name = "remove",
            description =
                    "Removes an installed version. Sandboxes that already run on it continue.")
    static final class RemoveCommand extends ChangeCommand {
        @Override
        void change(final RuntimeStore store, final List<Recipe> recipes) throws IOException {
            final List<String> missing = new ArrayList<>();
            for (final Recipe recipe : recipes) {
                if (store.remove(recipe.name())) {
                    out.println("removed " + recipe.name());
                } else {
                    missing.add(recipe.name());
                }
            }
            if (!missing.isEmpty()) {
                throw new UserError(
                        "%s has no %s: 'berth runtimes list' shows what is installed, and where"
                                .formatted(place.toChange(), String.join(" or ", missing)));
            }
        }
    }

    @Command(
            name = "list",
            description =
                    "Lists the installed versions. 'berth doctor' also lists the host's own interpreters.")
    static final class ListCommand extends ReportingCommand {
        @Mixin private Place place;

        /** One installation, as the JSON report has it. */
        record Row(String runtime, String contents, String directory) {}

        @Override
        protected boolean jsonReplacesText() {
            return true;
        }

        @Override
        protected void execute() {
            final List<Row> rows = new ArrayList<>();
            for (final FunctionRuntime runtime :
                    Stream.of(FunctionRuntime.values())
                            .filter(FunctionRuntime::isInstallable)
                            .toList()) {
                place.toRead()
                        .find(runtime)
                        .forEach(
                                (version, home) ->
                                        rows.add(
                                                new Row(
                                                        runtime.nameOf(version),
                                                        contentsOf(home),
                                                        home.toString())));
            }
            if (rows.isEmpty()) {
                out.println(
                        "No runtime is installed. Install one with 'berth runtimes install python3.13'.");
            } else {
                TextTable.of(rows)
                        .column("RUNTIME", Row::runtime)
                        .column("CONTENTS", Row::contents)
                        .column("DIRECTORY", Row::directory)
                        .print(out);
            }
            writeJson(Map.of("runtimes", rows));
        }

        private static String contentsOf(final Path home) {
            try {
                return Files.readString(home.resolve(InstalledRuntimes.DESCRIPTION)).strip();
            } catch (final IOException unreadable) {
                return Errors.reason(unreadable);
            }
        }
    }
}
