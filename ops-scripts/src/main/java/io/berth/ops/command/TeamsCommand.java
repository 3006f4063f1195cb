package io.berth.ops.command;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.HelpCommand;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.cli.Subcommands;
import io.berth.ops.output.PoolTables;
import io.berth.placement.view.PoolStatus;
import io.berth.storage.Sha256;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth teams …}. */
@Command(
        name = "teams",
        description =
                "Creates keys for the teams of pools, and shows who waits for what. 'berth apply' gives a pool its teams.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({
    TeamsCommand.ListCommand.class,
    TeamsCommand.CreateKeyCommand.class,
    HelpCommand.class
})
public final class TeamsCommand {
    @Command(
            name = "list",
            description = "Lists the teams of pools with their limits, slots and waiting requests.")
    static final class ListCommand extends AdminCommand {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "POOL",
                description = "The pool, as NAME or TENANT/NAME (default: all pools).")
        private String name;

        @Option(
                names = "--tenant",
                paramLabel = "TENANT",
                description =
                        "The pool's tenant, or the only tenant to list. An owner must name it.")
        private String tenant;

        @Override
        Map<String, ?> ask(final AdminSession cell) {
            final List<PoolStatus> pools = ServersCommand.select(cell, tenant, name).read().pools();
            final List<String> teams = PoolTables.teams(pools);
            out.println(
                    teams.isEmpty()
                            ? "no teams; 'berth apply' gives a pool some"
                            : String.join(System.lineSeparator(), teams));
            PoolTables.printQueues(pools, out);
            return Map.of("pools", PoolTables.reports(pools));
        }
    }

    @Command(
            name = "create-key",
            description =
                    "Prints a new key for a team's clients, and its digest for the pool's file. It stores nothing.")
    static final class CreateKeyCommand extends ReportingCommand {
        private static final int BYTES = 24;

        @Override
        protected boolean jsonReplacesText() {
            return true;
        }

        @Override
        protected void execute() {
            final byte[] secret = new byte[BYTES];
            new SecureRandom().nextBytes(secret);
            final String key = "bk-" + HexFormat.of().formatHex(secret);
            final String digest = "sha256:" + Sha256.of(key.getBytes(US_ASCII));
            out.printf("key     %s%ndigest  %s%n", key, digest);
            Checks.resultWritten(out);
            writeJson(Map.of("key", key, "digest", digest));
        }
    }
}
