package io.berth.ops.join;

import io.berth.catalog.TenantDocuments;
import io.berth.control.Fields;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ConnectOptions;
import io.berth.ops.cli.DurationConverter;
import io.berth.ops.cli.HelpCommand;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.cli.Subcommands;
import io.berth.ops.output.TextTable;
import io.berth.registry.join.HostRole;
import io.berth.registry.join.JoinMessages;
import io.berth.registry.join.JoinToken;
import io.berth.registry.join.StoredToken;
import io.berth.registry.join.TokenLedger;
import io.berth.text.Amounts;
import io.berth.wire.NameText;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth token …}. */
@Command(
        name = "token",
        description = "Creates, lists and deletes the tokens with which hosts join.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({
    TokenCommand.Create.class,
    TokenCommand.ListAll.class,
    TokenCommand.Delete.class,
    HelpCommand.class
})
public final class TokenCommand {
    private static Map<String, Object> report(final StoredToken token) {
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("id", token.id());
        report.put("role", token.role().toString());
        report.put("expires", token.expiry().toString());
        report.put("uses", token.uses());
        report.put("used", token.usedBy().size());
        return report;
    }

    /** A command that reads or changes the cluster's tokens. */
    abstract static class LedgerCommand extends ReportingCommand {
        @Mixin ConnectOptions connection;

        abstract Object use(TenantDocuments documents) throws IOException;

        @Override
        protected final boolean jsonReplacesText() {
            return true;
        }

        @Override
        protected final void execute() {
            try (AdminSession cluster = connection.connect()) {
                writeJson(use(new TenantDocuments(cluster.catalog(output::warn).storage)));
            } catch (final IOException ex) {
                throw new Failure(Errors.reason(ex), ex);
            }
        }
    }

    @Command(
            name = "create",
            description = {
                "Creates a token for 'berth join', and prints it.",
                "The cluster stores only its hash, so it cannot show the token again."
            })
    static final class Create extends LedgerCommand {
        private static final Duration LONGEST = Duration.ofDays(365);
        private static final int MAX_KEY_DAYS = 3_650;

        @Option(
                names = "--role",
                required = true,
                paramLabel = "ROLE",
                description =
                        "What may join: worker, front-end, operator, or node, which includes the others and can replace a host.")
        private String role;

        @Option(
                names = "--valid",
                paramLabel = "DURATION",
                defaultValue = "1h",
                converter = DurationConverter.OfDelay.class,
                description =
                        "How long the token is valid, up to 365d (default: ${DEFAULT-VALUE}).")
        private Duration valid;

        @Option(
                names = "--uses",
                paramLabel = "N",
                defaultValue = "1",
                description =
                        "How many hosts may join with it, up to 1000 (default: ${DEFAULT-VALUE}).")
        private int uses;

        @Option(
                names = "--key-valid",
                converter = DurationConverter.OfDelay.class,
                paramLabel = "DURATION",
                description =
                        "For the role operator: the cluster revokes each key this long after it has joined (default: never).")
        private Duration keyValid;

        @Override
        Object use(final TenantDocuments documents) throws IOException {
            Checks.range("--uses", uses, 1, StoredToken.MAX_USES);
            Checks.check(
                    valid.toSeconds() > 0 && valid.compareTo(LONGEST) <= 0,
                    "--valid is 1s to 365d");
            Checks.check(
                    keyValid == null
                            || keyValid.toSeconds() > 0
                                    && keyValid.toDays() <= MAX_KEY_DAYS
                                    && HostCommand.role("--role", role) == HostRole.OPERATOR,
                    "--key-valid is 1s to 3650d, and applies only to --role operator");
            Checks.check(
                    !connection.isLocal(),
                    "no host can join a local cluster: create a cluster with 'berth init'");
            final Fields cluster =
                    connection
                            .anyNode()
                            .ask(
                                    JoinMessages.CLUSTER,
                                    null,
                                    (int) connection.timeout().toMillis(),
                                    Fields::read);
            final JoinToken token =
                    JoinToken.create(
                            HostCommand.role("--role", role),
                            cluster.text("fingerprint"),
                            cluster.text("ingress"));
            final StoredToken stored =
                    token.stored(Instant.now().plus(valid), uses)
                            .withKeysValidFor(keyValid == null ? Duration.ZERO : keyValid);
            nameCell(connection.name());
            documents.change(
                    NameText.CLUSTER_TENANT,
                    TokenLedger.SECTION,
                    section -> {
                        new TokenLedger(section, Instant.now()).add(stored);
                        return "create-token:" + stored.id() + ':' + stored.role();
                    });
            output.tell(
                    "Run 'berth join' with this token on up to %s host(s) before %s:"
                            .formatted(uses, stored.expiry()));
            out.println(token.text());
            if (keyValid != null) {
                output.tell(
                        "The key of each operator expires "
                                + Amounts.duration(keyValid.toNanos())
                                + " after it has joined.");
            }
            final Map<String, Object> report = report(stored);
            report.put("token", token.text());
            return report;
        }
    }

    @Command(name = "list", description = "Lists the tokens, without their secrets.")
    static final class ListAll extends LedgerCommand {
        @Override
        Object use(final TenantDocuments documents) throws IOException {
            final List<StoredToken> tokens =
                    new TokenLedger(
                                    documents.read(NameText.CLUSTER_TENANT, TokenLedger.SECTION),
                                    Instant.now())
                            .all();
            TextTable.of(tokens)
                    .column("ID", StoredToken::id)
                    .column("ROLE", token -> token.role().toString())
                    .column("EXPIRES", StoredToken::expiry)
                    .column("USED", token -> token.usedBy().size() + " of " + token.uses())
                    .print(out);
            return Map.of("tokens", tokens.stream().map(TokenCommand::report).toList());
        }
    }

    @Command(
            name = "delete",
            description = {"Deletes a token.", "Hosts that have joined with it keep their keys."})
    static final class Delete extends LedgerCommand {
        @Parameters(
                paramLabel = "ID",
                description = "The token's ID from 'berth token list', or the token itself.")
        private String given;

        @Override
        Object use(final TenantDocuments documents) throws IOException {
            final String id =
                    given.contains(JoinToken.PREFIX)
                            ? Checks.valid(() -> JoinToken.parse(given))
                                    .stored(Instant.EPOCH, 0)
                                    .id()
                            : given.strip();
            nameCell(connection.name());
            documents.change(
                    NameText.CLUSTER_TENANT,
                    TokenLedger.SECTION,
                    section -> {
                        if (!new TokenLedger(section, Instant.now()).delete(id)) {
                            throw new IOException("no token has that ID: see 'berth token list'");
                        }
                        return "delete-token:" + id;
                    });
            out.println("deleted the token " + id);
            return Map.of("id", id);
        }
    }
}
