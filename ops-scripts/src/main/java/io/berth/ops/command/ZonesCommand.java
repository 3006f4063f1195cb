package io.berth.ops.command;

import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.HelpCommand;
import io.berth.ops.cli.Subcommands;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code berth zones …}. */
@Command(
        name = "zones",
        description = "Evacuates and restores zones.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({
    ZonesCommand.EvacuateCommand.class,
    ZonesCommand.RestoreCommand.class,
    HelpCommand.class
})
public final class ZonesCommand {
    /** A command about one zone. */
    abstract static class ZoneCommand extends AdminCommand implements ChangesCluster {
        @Parameters(index = "0", paramLabel = "ZONE", description = "The zone, 0 to 63.")
        int zone;

        @Override
        final void check() {
            Checks.range("ZONE", zone, 0, 63);
        }
    }

    @Command(
            name = "evacuate",
            description = {
                "Drains every worker in a zone and waits until they are empty.",
                "Workers that register in the zone later are drained too, until 'berth zones restore'. Exits with 1 if "
                        + "invocations were still running at the deadline."
            })
    static final class EvacuateCommand extends ZoneCommand {
        @Mixin private DrainOptions drain;

        @Override
        Map<String, ?> ask(final AdminSession cell) {
            cell.evacuateZone(zone, drain.deadline());
            return drain.await(cell, output, "zone " + zone, known -> known.zone() == zone);
        }
    }

    @Command(
            name = "restore",
            description =
                    "Returns an evacuated zone to service; workers that were drained by name stay drained.")
    static final class RestoreCommand extends ZoneCommand {
        @Override
        Map<String, ?> ask(final AdminSession cell) {
            cell.restoreZone(zone);
            out.println("zone " + zone + " is back in service");
            return Map.of("restored", "zone " + zone);
        }
    }
}
