package io.berth.ops.secrets;

import io.berth.catalog.StoredSecret;
import io.berth.errors.Failure;
import io.berth.functions.SecretCatalog;
import io.berth.functions.SecretCatalog.Use;
import io.berth.manifest.SecretReference;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ConnectOptions;
import io.berth.ops.cli.HelpCommand;
import io.berth.ops.cli.Names;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.cli.Subcommands;
import io.berth.ops.local.LocalMasterKey;
import io.berth.ops.output.TextTable;
import io.berth.text.PlainText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth secrets …}. */
@Command(
        name = "secrets",
        description =
                "Sets, lists and deletes secrets, which functions get as environment variables. No command shows a value.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({
    SecretsCommand.SetCommand.class,
    SecretsCommand.ListCommand.class,
    SecretsCommand.DeleteCommand.class,
    HelpCommand.class
})
public final class SecretsCommand {
    private static List<String> functionsOf(final List<Use> uses) {
        return uses.stream().map(Use::function).distinct().sorted().toList();
    }

    private static String textOf(final List<String> functions) {
        return functions.isEmpty() ? "-" : PlainText.printable(String.join(", ", functions));
    }

    /** A command that changes one secret. */
    abstract static class ChangeCommand extends ReportingCommand {
        @Mixin ConnectOptions connection;

        @Parameters(
                index = "0",
                paramLabel = "NAME",
                description = "The secret, such as db-password or /shop/prod/token.")
        String name;

        @Option(
                names = "--tenant",
                paramLabel = "TENANT",
                description = "Tenant that owns the secret (default: default).")
        String tenant = "default";

        @Option(
                names = "--force",
                description = "Proceed even if functions can then no longer start.")
        boolean isForced;

        @Override
        protected boolean jsonReplacesText() {
            return true;
        }

        /** Validates and reads the input, before anything connects. */
        void prepare() {
            Names.check("--tenant", tenant);
            Checks.valid(() -> SecretReference.checkName(name));
        }

        /** Makes the change, and returns whether sandboxes may have a previous value. */
        abstract boolean change(SecretCatalog secrets, List<Use> uses);

        @Override
        protected final void execute() {
            prepare();
            nameCell(connection.name());
            try (AdminSession session = connection.connect()) {
                final SecretCatalog secrets =
                        new SecretCatalog(session.catalog(output::warn), tenant);
                final List<Use> uses = secrets.uses().getOrDefault(name, List.of());
                final boolean existed = change(secrets, uses);
                final Map<String, String> unconfirmed = existed ? announce(secrets) : Map.of();
                writeJson(
                        new TreeMap<>(
                                Map.of(
                                        "tenant",
                                        tenant,
                                        "name",
                                        name,
                                        "functions",
                                        functionsOf(uses),
                                        "unconfirmedWorkers",
                                        unconfirmed)));
                if (!unconfirmed.isEmpty()) {
                    throw unconfirmed(
                            unconfirmed.entrySet().stream()
                                    .map(worker -> worker.getKey() + ": " + worker.getValue())
                                    .collect(Collectors.joining("; ")));
                }
                if (existed && !uses.isEmpty()) {
                    out.println(
                            "no new call gets the previous value in " + textOf(functionsOf(uses)));
                }
            }
        }

        private static Map<String, String> announce(final SecretCatalog secrets) {
            try {
                return secrets.announce();
            } catch (final Failure ex) {
                throw unconfirmed(ex.getMessage());
            }
        }

        private static Failure unconfirmed(final String reason) {
            return new Failure(
                    "the change is stored, but not all workers have confirmed it ("
                            + reason
                            + "); each applies it within seconds of reaching a node");
        }
    }

    @Command(
            name = "set",
            description = {
                "Creates or changes a secret, and replaces the sandboxes of the functions that use it.",
                "The value comes from a prompt, standard input or --from-file. Exits with 1 if a worker does not confirm the change."
            })
    static final class SetCommand extends ChangeCommand {
        @Option(
                names = "--from-file",
                paramLabel = "FILE",
                description = "Read the value from this file.")
        private Path file;

        @Option(
                names = "--exact",
                description =
                        "Keep a byte order mark, CRLF, and the line ending after a single line.")
        private boolean isExact;

        /** Takes a value that was given as an argument, which the parser's error would quote. */
        @Parameters(index = "1..*", hidden = true, paramLabel = "VALUE", description = "Refused.")
        private List<String> surplus;

        private String value;

        @Override
        void prepare() {
            Checks.check(
                    surplus == null,
                    "other users can read a command line: type the value at the prompt, pipe it in, or use --from-file");
            super.prepare();
            connection.handle(); // Nobody should type a value for a cluster that is not there.

            value = SecretInput.read(name, file, isExact);
        }

        @Override
        boolean change(final SecretCatalog secrets, final List<Use> uses) {
            for (final Use use : uses) {
                if (!isForced && use.reference().partOf(value).isEmpty()) {
                    throw new Failure(
                            "function %s needs a JSON object with a text or number under the key %s: correct the value, or give --force"
                                    .formatted(use.function(), use.reference().key()));
                }
            }
            if (connection.isLocal()) {
                LocalMasterKey.ensure(connection.localCluster());
            }
            final boolean existed = secrets.set(name, value);
            out.printf(
                    "secret %s of tenant %s is %s%n",
                    name, tenant, existed ? "changed" : "created");
            return existed;
        }
    }

    @Command(
            name = "delete",
            description = "Deletes a secret that no function or published version uses.")
    static final class DeleteCommand extends ChangeCommand {
        @Override
        boolean change(final SecretCatalog secrets, final List<Use> uses) {
            if (!isForced && !uses.isEmpty() && secrets.list().containsKey(name)) {
                throw new Failure(
                        "secret %s is used by %s: remove the variable or the version, or give --force to let their calls fail"
                                .formatted(name, textOf(functionsOf(uses))));
            }
            if (!secrets.delete(name)) {
                throw new Failure(
                        "tenant %s has no secret %s: see 'berth secrets list'"
                                .formatted(tenant, name));
            }
            out.printf("secret %s of tenant %s is deleted%n", name, tenant);
            return true;
        }
    }

    @Command(
            name = "list",
            description = "Lists the secrets, and the functions and versions that use them.")
    static final class ListCommand extends ReportingCommand {
        @Mixin private ConnectOptions connection;

        @Option(
                names = "--tenant",
                paramLabel = "TENANT",
                description = "List only the secrets of this tenant.")
        private String tenant;

        private record Row(String tenant, String name, String changed, List<String> functions) {}

        @Override
        protected boolean jsonReplacesText() {
            return true;
        }

        @Override
        protected void execute() {
            final List<Row> rows = new ArrayList<>();
            try (AdminSession session = connection.connect()) {
                for (final String owner : session.tenantsOr(tenant)) {
                    final SecretCatalog secrets =
                            new SecretCatalog(session.catalog(output::warn), owner);
                    final Map<String, StoredSecret> all = secrets.list();
                    final Map<String, List<Use>> uses = all.isEmpty() ? Map.of() : secrets.uses();
                    all.forEach(
                            (name, secret) ->
                                    rows.add(
                                            new Row(
                                                    owner,
                                                    name,
                                                    secret.changed(),
                                                    functionsOf(
                                                            uses.getOrDefault(name, List.of())))));
                }
            }
            if (rows.isEmpty()) {
                out.println("there are no secrets; 'berth secrets set' creates one");
            } else {
                TextTable.of(rows)
                        .column("TENANT", Row::tenant)
                        .column("SECRET", Row::name)
                        .column("CHANGED", row -> PlainText.printable(row.changed))
                        .column("USED BY", row -> textOf(row.functions))
                        .print(out);
            }
            writeJson(Map.of("secrets", rows));
        }
    }
}
