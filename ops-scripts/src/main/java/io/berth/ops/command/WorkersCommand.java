package io.berth.ops.command;

import io.berth.ops.admin.AdminSession;
import io.berth.ops.admin.Reports;
import io.berth.ops.admin.WorkerList;
import io.berth.ops.cli.HelpCommand;
import io.berth.ops.cli.Names;
import io.berth.ops.cli.Subcommands;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code berth workers …}. */
@Command(
        name = "workers",
        description = "Lists, drains and forgets workers.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({
    WorkersCommand.ListCommand.class,
    WorkersCommand.DrainCommand.class,
    WorkersCommand.UndrainCommand.class,
    WorkersCommand.ForgetCommand.class,
    HelpCommand.class
})
public final class WorkersCommand {
    /** A command about one worker. */
    abstract static class WorkerCommand extends AdminCommand implements ChangesCluster {
        @Parameters(index = "0", paramLabel = "WORKER", description = "Name of the worker.")
        String worker;

        @Override
        final void check() {
            Names.check("WORKER", worker);
        }
    }

    @Command(
            name = "list",
            description =
                    "Lists the cluster's workers with their state, memory, sandboxes and CPU load.")
    static final class ListCommand extends AdminCommand {
        @Override
        Map<String, ?> ask(final AdminSession cell) {
            final List<Map<String, Object>> workers = WorkerList.of(cell.listWorkers());
            WorkerList.print(workers, out);
            return Map.of("workers", workers);
        }
    }

    @Command(
            name = "drain",
            description = {
                "Drains a worker and waits until it is empty.",
                "The worker gets no new invocations, its provisioned sandboxes are replaced on other workers, its idle "
                        + "sandboxes stop, and running invocations finish. Exits with 1 if invocations were still running at the "
                        + "deadline."
            })
    static final class DrainCommand extends WorkerCommand {
        @Mixin private DrainOptions drain;

        @Override
        Map<String, ?> ask(final AdminSession cell) {
            cell.drainWorker(worker, drain.deadline());
            return drain.await(
                    cell, output, "worker " + worker, known -> known.name().equals(worker));
        }
    }

    @Command(
            name = "undrain",
            description = "Returns a drained worker to service, unless its zone is evacuated.")
    static final class UndrainCommand extends WorkerCommand {
        @Override
        Map<String, ?> ask(final AdminSession cell) {
            cell.undrainWorker(worker);
            final Map<String, Object> report =
                    cell.listWorkers().stream()
                            .filter(known -> known.name().equals(worker))
                            .findFirst()
                            .map(Reports::of)
                            .orElse(Map.of("name", worker, "state", "gone"));
            out.println("worker " + worker + " is " + report.get("state"));
            return report;
        }
    }

    @Command(
            name = "forget",
            description = {
                "Forgets a worker whose machine is gone.",
                "The slots of its invocations are freed immediately instead of after their timeouts. The command fails "
                        + "while the worker is still in contact with the cluster."
            })
    static final class ForgetCommand extends WorkerCommand {
        @Override
        Map<String, ?> ask(final AdminSession cell) {
            cell.forgetWorker(worker);
            out.println("worker " + worker + " is forgotten");
            return Map.of("name", worker, "state", "gone");
        }
    }
}
